package dev.quorate.core.service;

import dev.quorate.core.CallKey;
import dev.quorate.core.KeyedCalls;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.Versions;
import dev.quorate.core.wrapper.ServiceWrapper;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** Keeps idempotency keys from a service that would take them for a part of the operation, or ignore them. */
public final class KeySupport {
    /** Bound while a call with a hidden key runs. */
    private static final ScopedValue<AtomicBoolean> HAS_KEY_ARRIVED = ScopedValue.newInstance();

    // This text is a replicated result, so it must not change.
    private static final String KEY_LOST =
            "The service's wrapper has passed on an operation without this call's idempotency key, so this attempt has not run. Let it forward the original operation, before any of its own";

    private KeySupport() {}

    /** Executes a call, unless it has a key that the service does not support. */
    public static byte[] execute(ReplicatedService service, Operation operation) throws Exception {
        if (!CallKey.isKeyed(operation.asSent())) {
            return service.execute(operation);
        }
        Optional<MapService> onMap = ServiceWrapper.find(service, MapService.class);
        ReplicatedService keeper = onMap.isPresent() ? onMap.get() : service;
        boolean isHidden = operation.rules().has(Versions.Feature.HIDDEN_BOOKKEEPING);
        // Below level 9, MapService.execute refuses the key, unless KeyedCalls has removed it.
        boolean needsProbe = isHidden || (onMap.isEmpty() && operation.rules().has(Versions.Feature.CHECKED_KEYS));
        if (needsProbe && !answersProbe(keeper, operation)) {
            KeyedCalls.requireNoKey(operation);
        }
        if (!isHidden) {
            return service.execute(operation);
        }
        // The lookup of an outcome has no bytes that a wrapper could judge, so KeyedCalls asks its mayWatch instead.
        ReplicatedService first = KeyedCalls.hasKey(operation) ? service : keeper;
        return ScopedValue.where(HAS_KEY_ARRIVED, new AtomicBoolean()).call(() -> first.execute(operation));
    }

    /** Refuses an operation that a wrapper has built in place of a keyed one, because each retry would run it again. */
    public static void requireKeyKept(Operation arriving) throws OperationRefusedException {
        if (!HAS_KEY_ARRIVED.isBound()) {
            return;
        }
        if (CallKey.isKeyed(arriving.asSent())) {
            HAS_KEY_ARRIVED.get().set(true);
        } else if (!HAS_KEY_ARRIVED.get().get()) {
            throw new OperationRefusedException(KEY_LOST);
        }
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
