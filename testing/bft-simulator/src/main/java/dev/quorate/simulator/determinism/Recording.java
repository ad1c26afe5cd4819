package dev.quorate.simulator.determinism;

import dev.quorate.core.CallRules;
import dev.quorate.core.Operation;
import dev.quorate.core.SequenceNumber;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.observation.Observation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** The calls of one run: the ordered ones as the replicas executed them, and each read where its client issued it. */
public final class Recording {
    /** A fast read has no agreed values, so it must be replayed as a read rather than executed. */
    record Call(Operation operation, boolean isFastRead) {}

    private final Predicate<Bytes> isRead;
    private final List<Call> calls = new ArrayList<>();
    private SequenceNumber position = SequenceNumber.ZERO;
    private CallRules rules = CallRules.newest();

    public Recording(Predicate<Bytes> isRead) {
        this.isRead = isRead;
    }

    public void observe(Observation observation) {
        if (observation instanceof Observation.Executed batch
                && batch.sequenceNumber().isAfter(position)) {
            position = batch.sequenceNumber();
            for (Operation operation : batch.given()) {
                calls.add(new Call(operation, false));
                rules = operation.rules();
            }
        } else if (observation instanceof Observation.Invoked call && isRead.test(call.operation())) {
            calls.add(new Call(
                    Operation.ofFastRead(call.client(), position, call.operation())
                            .withRules(rules),
                    true));
        }
    }

    List<Call> calls() {
        return calls;
    }
}
