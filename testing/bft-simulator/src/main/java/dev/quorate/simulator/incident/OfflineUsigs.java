package dev.quorate.simulator.incident;

import dev.quorate.core.ReplicaId;
import dev.quorate.simulator.crypto.SimulatedUsigs;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.usig.KnownCounter;
import dev.quorate.usig.Usig;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigIdentity;
import dev.quorate.usig.UsigProvider;
import dev.quorate.usig.UsigVerifier;
import java.io.IOException;
import java.util.Optional;

/** Lets code outside of a simulation verify simulated counters. */
public final class OfflineUsigs implements UsigProvider {
    private final UsigProvider simulated =
            new SimulatedUsigs(1, new Randomness(0)).providerAt(new ReplicaId(0), message -> {});

    @Override
    public String name() {
        return SimulatedUsigs.PROVIDER;
    }

    @Override
    public UsigVerifier verifier(UsigContext context, UsigIdentity identity) throws IOException {
        return simulated.verifier(context, identity);
    }

    @Override
    public UsigIdentity init(UsigContext context, long epoch) {
        throw new UnsupportedOperationException("only verifies");
    }

    @Override
    public boolean mayFollow(UsigContext context, UsigIdentity before, UsigIdentity now) {
        return true;
    }

    @Override
    public UsigIdentity renew(UsigContext context, long epoch) {
        throw new UnsupportedOperationException("only verifies");
    }

    @Override
    public Usig open(UsigContext context, Optional<KnownCounter> known) {
        throw new UnsupportedOperationException("only verifies");
    }
}
