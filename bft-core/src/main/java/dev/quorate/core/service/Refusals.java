package dev.quorate.core.service;

import dev.quorate.core.ClientId;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;

/** The calls and timers that end without running, because administrators have decided so. Only a recovery's replay has any. */
public interface Refusals {
    Refusals NONE = (client, at) -> false;

    /** Whether this client's calls and timers at this position are refused. */
    boolean covers(ClientId client, SequenceNumber at);

    /** Whether refused calls go to {@link ReplicatedService#answerRefused}. */
    default boolean tellsService() {
        return true;
    }
}
