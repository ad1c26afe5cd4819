package dev.quorate.core.smr.policy.admission;

import dev.quorate.core.message.Request;
import dev.quorate.core.wire.Verified;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The waiting requests of one session, in a {@link RequestPool}. */
final class PendingSession {
    final NavigableMap<Long, Verified<Request>> requests = new TreeMap<>();
    /** The number that executes next. */
    long next;

    long nextToPropose;
    /** The tick at which the session's next request began to wait, or since which it is missing. */
    long since;
    /** The request that is passed on to the primary, and when it is due again. */
    long passedOn;

    long passOnAt;
    long passOnGap;

    PendingSession(long next, long since) {
        this.since = since;
        this.next = next;
        this.nextToPropose = next;
    }

    /** Whether the session's next request is missing, so that none of its requests can be ordered. */
    boolean isBlocked() {
        return !requests.containsKey(next);
    }

    /** For how many ticks the session's next request has waited. The session must not be blocked. */
    long waited(long now) {
        return now - since;
    }

    /** The tick from which the next request is due to be forwarded. */
    long dueAt() {
        return next == passedOn ? passOnAt : since;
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
