package dev.quorate.core;

import dev.quorate.crypto.Bytes;

/** Operations under the rules of a new cluster. The constructors of {@link Operation} mean feature level 1. */
public final class TestOperations {
    private TestOperations() {}

    public static Operation of(ClientId client, SequenceNumber position, Bytes bytes) {
        return Operation.of(client, position, bytes, CallRules.newest());
    }
}
