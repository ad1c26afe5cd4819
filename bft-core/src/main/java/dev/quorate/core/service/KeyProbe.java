package dev.quorate.core.service;

import dev.quorate.core.KeyedCalls;
import dev.quorate.core.OperationRefusedException;

/** Not a real refusal, but the question of {@link KeySupport}. Only {@link KeyedCalls} answers it with a result. */
public final class KeyProbe extends OperationRefusedException {
    private static final long serialVersionUID = 1;

    KeyProbe() {
        super("This only asks whether the service supports idempotency keys");
    }
}
