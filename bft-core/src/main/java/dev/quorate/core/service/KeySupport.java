package dev.quorate.core.service;

import dev.quorate.core.CallKey;
import dev.quorate.core.KeyedCalls;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.wrapper.ServiceWrapper;

/** Keeps idempotency keys from a service that would take them for a part of the operation. */
public final class KeySupport {
    private KeySupport() {}

    /** Refuses an operation with a key, unless the service supports keys. */
    public static void requireFor(Operation operation, ReplicatedService service) throws OperationRefusedException {
        if (!CallKey.isKeyed(operation.bytes())
                || ServiceWrapper.find(service, MapService.class).isPresent()) {
            return; // MapService.execute refuses the key, unless KeyedCalls has removed it.
        }
        try {
            KeyedCalls.requireNoKey(operation);
        } catch (OperationRefusedException refusal) {
            if (!hidesKeyedCalls(service, operation)) {
                throw refusal;
            }
        }
    }

    /**
     * A wrapper that implements {@link ReplicatedService} itself shows nothing of what it wraps, but must forward
     * {@link ReplicatedService#answerRefused}. The answer is not remembered, so that all replicas ask equally often.
     */
    private static boolean hidesKeyedCalls(ReplicatedService service, Operation operation) {
        try {
            service.answerRefused(operation, new KeyProbe());
            return true;
        } catch (Exception e) {
            return false;
        }
    }
}
