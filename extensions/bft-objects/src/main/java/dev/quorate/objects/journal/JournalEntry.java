package dev.quorate.objects.journal;

import dev.quorate.core.CallKey;
import dev.quorate.core.ClientId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.crypto.Bytes;
import java.time.Instant;
import java.util.Optional;

/**
 * One call or timer in a {@link Journal}. Its bytes describe their own types, so {@link dev.quorate.objects.DecodedCall} needs none of the service's
 * classes. {@link dev.quorate.objects.ObjectClient#argumentsOf(Class, JournalEntry)} and {@code resultOf} convert it to them.
 *
 * @param number counts from 0, without gaps
 * @param client the caller, or the client that set the timer
 * @param method such as {@code Accounts.transfer}, or the field of a timer; empty if the service had no such method
 * @param operation the call in the service's own types, even if the client used others. A timer's key is its one argument. The
 *     arguments of a refused call may be malformed
 * @param unread in place of {@code operation}: bytes that the service has refused without converting them to its own types. From
 *     feature level 5 on, more than 1,024 such bytes are truncated to that length, and followed by the SHA-256 of all of them
 * @param value the reply of a call that has returned or {@linkplain #hasThrown thrown}, or the reason for a refusal
 */
public record JournalEntry(
        long number,
        SequenceNumber position,
        Instant time,
        ClientId client,
        Optional<String> clientName,
        int serviceVersion,
        boolean isTimer,
        String method,
        Bytes operation,
        Bytes unread,
        CallKey.Outcome.Kind outcome,
        Bytes value) {
    /** Returns whether the reply holds a declared exception, meaning that the call was rolled back. */
    public boolean hasThrown() {
        return outcome == CallKey.Outcome.Kind.RETURNED && value.at(0) != 0;
    }
}
