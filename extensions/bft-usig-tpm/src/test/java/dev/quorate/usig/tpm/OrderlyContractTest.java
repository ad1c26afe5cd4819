package dev.quorate.usig.tpm;

import dev.quorate.testing.Swtpm;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigProvider;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@SuppressWarnings("JUnitMethodInvoked") // It overrides inherited tests, to tag or wrap them.
class OrderlyContractTest extends SwtpmContract {
    @TempDir
    private Path machines;

    private Optional<UsigProvider> spread = Optional.empty();

    @Override
    Mode mode() {
        return Mode.ORDERLY;
    }

    @Override
    protected UsigProvider provider() {
        return spread.orElseGet(super::provider);
    }

    /** The RAM of swtpm holds the indices of only two orderly USIGs, so here each USIG gets a TPM of its own. */
    @Test
    @Override
    public void everyReplicaCanVerifyWhatAUsigGivesOut() throws Exception {
        List<Swtpm> tpms = new ArrayList<>();
        Map<String, String> nowhere =
                Map.of(DeviceFile.VARIABLE, machines.resolve("none").toString());
        UsigProvider real = new TpmUsigProvider(new Tpms(ChannelConnection::open, nowhere, Duration.ofMinutes(1)));
        spread = Optional.of((UsigProvider) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {UsigProvider.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("initAll")) {
                        for (Object context : (List<?>) arguments[0]) {
                            Swtpm tpm = Swtpm.start(machines.resolve("tpm-" + tpms.size()));
                            tpms.add(tpm);
                            tpm.nameIn(((UsigContext) context).directory());
                        }
                    }
                    return method.invoke(real, arguments);
                }));
        try {
            super.everyReplicaCanVerifyWhatAUsigGivesOut();
        } finally {
            for (Swtpm tpm : tpms) {
                tpm.close();
            }
        }
    }
}
