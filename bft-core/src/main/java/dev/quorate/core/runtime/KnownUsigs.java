package dev.quorate.core.runtime;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.UsigConfig;
import dev.quorate.core.wire.UiVerifier;
import dev.quorate.crypto.Digest;
import dev.quorate.usig.UniqueIdentifier;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigIdentity;
import dev.quorate.usig.UsigProvider;
import dev.quorate.usig.UsigVerifier;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.slf4j.Logger;

/** The USIGs of all replicas in one epoch of the cluster: those of its configuration, and perhaps older ones. Thread-safe. */
final class KnownUsigs implements UiVerifier {

    /**
     * How far one REJOIN may raise a USIG's generation. Generations are finite, so a replica that jumped to the last
     * one while compromised could never rejoin. A correct replica skips one or two for each failed start.
     */
    static final int LONGEST_STEP = 1 << 16;

    /** The verifiers for each replica, keyed by USIG generation. */
    private final List<Map<Long, UsigVerifier>> verifiers = new ArrayList<>();

    private final UsigProvider provider;
    private final UsigContext context;
    private final UsigConfig usigs;

    /**
     * Creates verifiers for the configuration's USIGs.
     *
     * @param context the context of the verifying replica
     * @param earlier returns a replica's earlier USIGs that are still accepted
     * @throws IllegalArgumentException if a USIG of generation 0 is not a valid identity for the provider
     */
    KnownUsigs(
            UsigProvider provider,
            UsigContext context,
            UsigConfig usigs,
            Function<ReplicaId, List<UsigIdentity>> earlier,
            Logger log)
            throws IOException {
        this.provider = provider;
        this.context = context;
        this.usigs = usigs;
        for (int id = 0; id < usigs.identities().size(); id++) {
            Map<Long, UsigVerifier> ofOne = new TreeMap<>();
            for (UsigIdentity identity : earlier.apply(new ReplicaId(id))) {
                ofOne.put(identity.epoch(), verifier(identity, log));
            }
            UsigIdentity own = usigs.identities().get(id);
            ofOne.put(own.epoch(), verifier(own, log));
            verifiers.add(ofOne);
        }
    }

    /** A faulty replica may have rejoined with an invalid USIG. Then all its UIs are rejected. */
    private UsigVerifier verifier(UsigIdentity identity, Logger log) throws IOException {
        try {
            return provider.verifier(context, identity);
        } catch (IllegalArgumentException e) {
            if (identity.epoch() == 0) {
                throw e; // A new cluster's USIG: the configuration is wrong.
            }
            log.warn(
                    "One of the cluster's USIGs is not valid here: {}. Its replica's votes cannot be verified: check that replica's USIG and release, or replace it",
                    e.getMessage());
            return (message, ui) -> false;
        }
    }

    @Override
    public boolean verify(ReplicaId replica, Digest message, UniqueIdentifier ui) {
        UsigVerifier verifier = verifiers.get(replica.value()).get(ui.epoch());
        return verifier != null && verifier.verify(message, ui);
    }

    /**
     * Accepts a USIG that is not newer, because stores of earlier releases hold such USIGs without any attestation. It
     * is refused later, when its REJOIN executes.
     */
    @Override
    public boolean mayRejoinWith(ReplicaId replica, UsigIdentity usig) {
        UsigIdentity before = usigs.identity(replica);
        long step = usig.epoch() - before.epoch();
        return step <= 0 || (step <= LONGEST_STEP && provider.mayFollow(context, before, usig));
    }
}
