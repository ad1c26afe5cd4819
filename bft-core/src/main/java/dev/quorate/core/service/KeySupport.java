package dev.quorate.core.service;

import dev.quorate.core.KeyedCalls;
import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.ReplicatedService;
import dev.quorate.crypto.Bytes;

/**
 * Keeps idempotency keys from a service that would take them for a part of the operation. A service supports keys if
 * {@link ReplicatedService#answerRefused} leads to a {@link KeyedCalls}. Every wrapper forwards that method, so the answer is
 * right even where a wrapper hides the service that it wraps.
 */
public final class KeySupport {
    /** A refusal of no call, which only {@link KeyedCalls} answers with a result. */
    public static final class Probe extends OperationRefusedException {
        private static final long serialVersionUID = 1;

        private Probe() {
            super("This only asks whether the service supports idempotency keys");
        }
    }

    private final ReplicatedService service;

    /** Only a yes is remembered, because a service may gain support when it moves its state to the map. */
    private boolean isKnown;

    public KeySupport(ReplicatedService service) {
        this.service = service;
    }

    /** Refuses an operation with a key, unless the service supports keys. */
    public void requireFor(Operation operation) throws OperationRefusedException {
        if (isKnown) {
            return;
        }
        try {
            KeyedCalls.requireNoKey(operation);
        } catch (OperationRefusedException refusal) {
            isKnown = answersProbe(operation);
            if (!isKnown) {
                throw refusal;
            }
        }
    }

    private boolean answersProbe(Operation call) {
        try {
            service.answerRefused(
                    Operation.of(call.client(), call.sequenceNumber(), Bytes.EMPTY, call.rules()), new Probe());
            return true;
        } catch (Exception e) {
            return false;
        }
    }
}
