package dev.quorate.usig.tpm;

import dev.quorate.testing.Swtpm;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigProvider;
import dev.quorate.usig.testkit.UsigContract;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** The contract on swtpm. All USIGs of a test share one TPM. */
abstract class SwtpmContract extends UsigContract {
    private Swtpm swtpm;
    private Wiring wiring;

    abstract Mode mode();

    @BeforeEach
    void startTpm(@TempDir Path folder) throws IOException {
        swtpm = Swtpm.start(folder);
        wiring = new Wiring(swtpm.socket());
    }

    @AfterEach
    void stopTpm() throws IOException {
        if (swtpm != null) {
            swtpm.close();
        }
    }

    @Override
    protected UsigProvider provider() {
        return wiring.provider();
    }

    @Override
    protected Map<String, String> settings() {
        return Map.of("counter", mode().setting(), "maxUisPerSecond", "1000000");
    }

    @Override
    protected void start(UsigContext context) throws IOException {
        swtpm.powerOn();
    }

    @Override
    protected UsigContext crash(UsigContext context) throws Exception {
        wiring.mend();
        return super.crash(context);
    }

    @Override
    protected boolean cutOffAfter(UsigContext context, int steps) {
        wiring.cutOffAfter(steps);
        return true;
    }

    @Override
    protected Optional<UsigContext> losePower(UsigContext context) throws Exception {
        swtpm.powerCycle();
        return Optional.of(crash(context));
    }

    @Override
    protected boolean survivesPowerLoss() {
        return mode() == Mode.DURABLE;
    }

    @Override
    protected boolean removeDevice(UsigContext context) throws IOException {

        swtpm.shutDown(); // An orderly counter stays intact only after a shutdown.
        return true;
    }

    @Override
    protected boolean clearDevice(UsigContext context) throws IOException {
        swtpm.clear();
        return true;
    }

    @Override
    protected int maxUisInALoop() {
        return 16;
    }

    @Override
    protected int damagedPlaces() {
        return 8;
    }
}
