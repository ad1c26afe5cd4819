package dev.quorate.core.smr.request;

import dev.quorate.core.message.Request;
import dev.quorate.core.wire.Verified;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The waiting requests of one session, in a {@link RequestPool}. */
final class PendingSession {
    final NavigableMap<Long, Verified<Request>> requests = new TreeMap<>();
    /**
     * When each request arrived, by the replica's clock, or when a predecessor arrived, if that was later. A primary
     * could not have ordered it sooner.
     */
    final NavigableMap<Long, Long> arrivedMillis = new TreeMap<>();
    /** The number that executes next. */
    long next;

    long nextToPropose;
    /** The tick at which the session's next request began to wait. */
    long since;
    /** The request that is passed on to the primary, and when it is due again. */
    long passedOn;

    long passOnAt;
    long passOnGap;

    PendingSession(long next) {
        this.next = next;
        this.nextToPropose = next;
    }

    void arrived(long number, long nowMillis) {
        arrivedMillis.put(number, nowMillis);
        arrivedMillis.tailMap(number, false).replaceAll((later, before) -> Math.max(before, nowMillis));
    }

    /** Whether the session's next request is missing, so that none of its requests can be ordered. */
    boolean isBlocked() {
        return !requests.containsKey(next);
    }

    /** For how many ticks the session's next request has waited; 0 if it has not arrived. */
    long waited(long now) {
        return isBlocked() ? 0 : now - since;
    }

    /** Whether it is time to forward the next request. Repeats of the same request back off. */
    boolean takesTurn(long now, long longest) {
        if (next != passedOn) {
            passedOn = next;
            passOnGap = 1;
        } else if (now < passOnAt) {
            return false;
        }
        passOnAt = now + passOnGap;
        passOnGap = Math.min(2 * passOnGap, longest);
        return true;
    }
}
