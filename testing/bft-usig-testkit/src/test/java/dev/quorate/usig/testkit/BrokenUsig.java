package dev.quorate.usig.testkit;

import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigProvider;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;

/** The contract, run on a USIG that breaks it. Not a test by itself, hence its name. */
class BrokenUsig extends UsigContract {
    /** Set before it is run. */
    static volatile UsigProvider provider = new BrokenUsigProvider();

    static volatile Map<String, String> settings = Map.of();
    static volatile int maxUisInALoop = Integer.MAX_VALUE;
    static volatile boolean survivesPowerLoss = true;

    private final Device device = new Device();

    @BeforeEach
    void plugIn() {
        BrokenUsigProvider.device = device;
    }

    @Override
    protected Map<String, String> settings() {
        return settings;
    }

    @Override
    protected int maxUisInALoop() {
        return maxUisInALoop;
    }

    @Override
    protected boolean survivesPowerLoss() {
        return survivesPowerLoss;
    }

    @Override
    protected void start(UsigContext context) {
        device.connect();
    }

    @Override
    protected boolean cutOffAfter(UsigContext context, int steps) {
        device.cutOffAfter(steps);
        return true;
    }

    @Override
    protected UsigContext crash(UsigContext context) throws Exception {
        device.connect();
        return super.crash(context);
    }

    @Override
    protected Optional<UsigContext> losePower(UsigContext context) throws Exception {
        device.lostPower = true;
        return Optional.of(crash(context));
    }

    @Override
    protected boolean removeDevice(UsigContext context) {
        return cutOffAfter(context, 0);
    }

    @Override
    protected boolean clearDevice(UsigContext context) {
        device.cleared = true;
        return true;
    }

    @Override
    protected UsigProvider provider() {
        return provider;
    }

    @Override
    protected int damagedPlaces() {
        return 16;
    }
}
