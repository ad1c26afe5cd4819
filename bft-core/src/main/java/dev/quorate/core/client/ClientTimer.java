package dev.quorate.core.client;

/**
 * Identifies a client's timer by its purpose.
 *
 * @param number the call, request, read or watch, depending on the kind
 */
public record ClientTimer(Kind kind, long number) {
    public enum Kind {
        /** Time to check whether the outstanding requests have to be sent again; number 0. */
        RETRY,
        /** The call of that number has timed out. */
        DEADLINE,
        /** The replicas did not agree in time about the read of that number. */
        READ,
        /** Time to repeat or give up the local read of that call. */
        LOCAL,
        /** Time to ask the next replica for the whole result of the request of that number. */
        WHOLE,
        /** Time to review the downloads; number 0. */
        DOWNLOADS,
        /** Time to check whether the session's calls are slow; number 0. */
        COMPLAIN,
        /** Time to repeat a reservation for new requests; number 0. */
        ADMISSION,
        /** Time to repeat the watch with that ticket where it is needed. */
        WATCH,
        /** The wait for stragglers has ended for the watch with that ticket. */
        WATCH_HEDGE,
        /** The watch with that ticket has waited as long as its caller wants. Number 0 expires the recent changes. */
        WATCH_END,
        /** Time for the driver to ask whether the epoch has ended; number 0. */
        EPOCH
    }
}
