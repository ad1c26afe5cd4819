package dev.quorate.core.service;

import dev.quorate.core.Operation;
import dev.quorate.core.ReplicatedService;
import java.util.Optional;

/** An operation that the service is working on. */
record RunningCall(Operation operation, boolean isFastRead) {
    private static final int LONGEST_NAME = 200;

    /** Names its position, its client and its method. On any thread. */
    String inWords(ReplicatedService service) {
        return (isFastRead ? "a fast read" : "a call")
                + method(service).map(name -> " of " + name).orElse("")
                + " by " + operation.client()
                + (isFastRead ? " after" : " at") + " position "
                + operation.sequenceNumber().value();
    }

    /** The name may be a client's text. */
    private Optional<String> method(ReplicatedService service) {
        try {
            return service.methodOf(operation)
                    .map(name -> name.substring(0, Math.min(name.length(), LONGEST_NAME)))
                    .map(name -> name.replaceAll("[\\p{C}\\p{Zl}\\p{Zp}]", "?"));
        } catch (RuntimeException | Error e) {
            return Optional.empty(); // The position and the client still identify the call.
        }
    }
}
