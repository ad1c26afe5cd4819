package dev.quorate.simulator.incident;

import dev.quorate.core.CallKey;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Versions;
import dev.quorate.core.message.Result;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.observation.Checker;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Quorums;
import dev.quorate.simulator.observation.Violation;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * A poison request that splits the replicas returns the same result everywhere, but writes other data in each process, as code that
 * depends on hash order does. So no client may be told that it has succeeded, not even by a retry with its key. This looks at no digest.
 */
public final class SplitWritesChecker implements Checker {
    private static final Bytes BAD_CALL = Bytes.wrap(FlawedCode.BAD_CALL.getBytes(StandardCharsets.US_ASCII));

    private record Ticket(ClientId client, long session, long ticket) {}

    private final BooleanSupplier isRemedied;

    /** Looked up only. */
    private final Set<Ticket> poisoned = new HashSet<>();

    public SplitWritesChecker(BooleanSupplier isRemedied) {
        this.isRemedied = isRemedied;
    }

    /** Whether replies cover writes, and every quorum has two correct replicas. Otherwise liars can make one side a quorum. */
    public static boolean appliesTo(ClusterConfig config, long liars) {
        return config.versions().has(Versions.Feature.WRITES_IN_REPLIES)
                && Quorums.of(config).q() - liars >= 2;
    }

    @Override
    public Optional<Violation> observe(Observation observation) {
        if (observation instanceof Observation.Invoked call
                && call.client().equals(Incident.CULPRIT)
                && CallKey.callIn(call.operation()).equals(BAD_CALL)) {
            poisoned.add(new Ticket(call.client(), call.session(), call.ticket()));
        } else if (observation instanceof Observation.Completed done
                && done.result().outcome() == Result.Outcome.OK
                && poisoned.contains(new Ticket(done.client(), done.session(), done.ticket()))
                && !isRemedied.getAsBoolean()) {
            return Optional.of(Invariant.REPLY_QUORUM.violated(done.client()
                    + " accepts the result of a call for which no two replicas have written the same data."));
        }
        return Optional.empty();
    }
}
