package dev.quorate.core.service;

import dev.quorate.core.CallKey;
import dev.quorate.core.KeyedCalls;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.Versions;
import dev.quorate.core.wrapper.ServiceWrapper;
import java.util.Optional;

/** Keeps idempotency keys from a service that would take them for a part of the operation, or ignore them. */
public final class KeySupport {
    private KeySupport() {}

    /** Executes a call, unless it has a key that the service does not support. */
    public static byte[] execute(ReplicatedService service, Operation operation) throws Exception {
        if (!CallKey.isKeyed(operation.asSent())) {
            return service.execute(operation);
        }
        Optional<ReplicatedService> onMap =
                ServiceWrapper.find(service, MapService.class).map(found -> found);
        ReplicatedService keeper = onMap.orElse(service);
        boolean isHidden = operation.rules().has(Versions.Feature.HIDDEN_BOOKKEEPING);
        // Below level 9, MapService.execute refuses the key, unless KeyedCalls has removed it.
        boolean needsProbe = isHidden || (onMap.isEmpty() && operation.rules().has(Versions.Feature.CHECKED_KEYS));
        if (needsProbe && !answersProbe(keeper, operation)) {
            KeyedCalls.requireNoKey(operation);
        }
        // The lookup of an outcome has no bytes that a wrapper could judge.
        return (isHidden && !KeyedCalls.hasKey(operation) ? keeper : service).execute(operation);
    }

    /**
     * A wrapper that implements {@link ReplicatedService} itself shows nothing of what it wraps, but must forward
     * {@link ReplicatedService#answerRefused}. The answer is not remembered, so that all replicas ask equally often.
     */
    private static boolean answersProbe(ReplicatedService service, Operation operation) {
        try {
            service.answerRefused(operation, new KeyProbe());
            return true;
        } catch (Exception e) {
            return false;
        }
    }
}
