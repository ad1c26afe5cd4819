package dev.quorate.simulator.check;

import dev.quorate.core.ClientId;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.Operation;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.receipt.ClusterHistory;
import dev.quorate.core.receipt.ExecutedCall;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.observation.Checker;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Judgements;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Violation;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Each receipt that a correct client gets verifies, and names the place and the time at which a correct replica has executed that call.
 * {@link ReplayChecker} judges its result, like any other.
 */
public final class ReceiptsChecker implements Checker {
    private record Execution(
            SequenceNumber position,
            int index,
            Instant time,
            ClientId client,
            Optional<String> clientName,
            Bytes call,
            int serviceVersion) {}

    /** The service version of the epoch in which each replica is. */
    private final Map<ReplicaId, Integer> versions = new TreeMap<>();

    /** Looked up only, never iterated over. */
    private final Set<Execution> executed = new HashSet<>();

    /** Looked up only, never iterated over. */
    private final Map<RequestId, Bytes> submitted = new HashMap<>();

    /** A replica answers the first calls of a large batch before the whole batch is shown, so these are judged in the end. */
    private final List<Execution> claimed = new ArrayList<>();

    @Override
    public Optional<Violation> observe(Observation observation) {
        if (observation instanceof Observation.Began began) {
            versions.put(began.replica(), began.config().versions().service());
        } else if (observation instanceof Observation.Submitted call) {
            submitted.put(call.request(), call.operation());
        } else if (observation instanceof Observation.Executed batch) {
            for (int i = 0; i < batch.given().size(); i++) {
                Operation call = batch.given().get(i);
                if (call.needsReceipt()) {
                    executed.add(new Execution(
                            batch.sequenceNumber(),
                            i,
                            call.time(),
                            call.client(),
                            call.clientName(),
                            call.asSent(),
                            versions.getOrDefault(batch.replica(), 0)));
                }
            }
        } else if (observation instanceof Observation.ClientHandled step) {
            try {
                for (ClientEffect effect : step.effects()) {
                    if (effect instanceof ClientEffect.Receipted done) {
                        ExecutedCall call = Receipt.decode(done.receipt().encode())
                                .check(ClusterHistory.of(step.config()).reportingTo(doubt -> {}));
                        if (!call.client().equals(step.client())
                                || !done.receipt().call().equals(submitted.get(done.request()))) {
                            return Optional.of(Invariant.TRUE_RECEIPTS.violated(
                                    done.request() + " gets the receipt of another call: " + call));
                        }
                        claimed.add(new Execution(
                                call.position(),
                                call.index(),
                                call.time(),
                                call.client(),
                                call.clientName(),
                                done.receipt().call(),
                                call.serviceVersion()));
                    }
                }
            } catch (InvalidProofException e) {
                return Optional.of(Invariant.TRUE_RECEIPTS.violated(
                        step.client() + " accepts an invalid receipt: " + e.getMessage()));
            }
        }
        return Optional.empty();
    }

    @Override
    public Optional<Violation> finish() {
        return claimed.stream()
                .filter(claim -> !executed.contains(claim))
                .findFirst()
                .map(claim -> Invariant.TRUE_RECEIPTS.violated(
                        "A receipt verifies for what no correct replica has done: " + claim));
    }

    @Override
    public void report(Judgements judgements) {
        if (!claimed.isEmpty()) {
            judgements.judged(Invariant.TRUE_RECEIPTS);
        }
    }
}
