package dev.quorate.usig;

import dev.quorate.crypto.Digest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A trusted counter, opened by one replica: the <em>Unique Sequential Identifier Generator</em> of Veronese et al. 2013, section
 * 4. Even a compromised replica cannot make it give two messages the same counter, skip a counter, or go back, provided that the
 * implementation is out of the replica's reach.
 *
 * <p><b>Restarts.</b> A counter whose message nobody has would block the replica's stream for ever. So a replica with a
 * {@link UsigDurability#DURABLE} USIG
 *
 * <ol>
 *   <li>writes the message to its log, and syncs it;
 *   <li>calls {@link #createUi}, writes the message with its identifier to its log, syncs it, and sends it;
 *   <li>calls {@link #confirm} for what is synced, so that the USIG may discard it.
 * </ol>
 *
 * After a crash it opens the USIG and looks at {@link #lastCounter}. For messages that its log has only without their
 * identifiers, it takes these from {@link #certificatesAfter}. An identifier for a message that its log does not have means that
 * somebody else used the USIG, or that the log was lost: then it needs a new generation.
 *
 * <p>With {@link UsigDurability#LOG} it writes message and identifier together and sends neither before both are synced; before
 * its first identifier of a generation it syncs {@code (epoch, lastCounter)}.
 *
 * <p>Only one thread may call at a time, because the order of the counters is protocol state. A concurrent caller gets
 * {@link IllegalStateException}, or waits; no counter is repeated or skipped as a result.
 */
public interface Usig extends AutoCloseable {
    /** Returns this USIG's identity, which does not change while it is open. */
    UsigIdentity identity();

    UsigDurability durability();

    /** Returns the counter of the newest identifier of this generation; 0 before the first. */
    long lastCounter();

    /**
     * Assigns the next counter to {@code message}. After any exception but the one for too many unconfirmed identifiers, this
     * object issues no more identifiers. After reopening, {@link #lastCounter} tells whether the counter moved.
     *
     * @param message the digest of everything that the identifier has to bind, cluster, message type, view and sender
     *     included
     * @throws IllegalStateException if {@link #maxUnconfirmed} identifiers are unconfirmed: the counter has not moved
     * @throws IOException if the device does not answer or cannot store the counter, possibly because the calling
     *     thread was interrupted: the replica stops
     */
    UniqueIdentifier createUi(Digest message) throws IOException;

    /**
     * Reissues every identifier of this generation above {@code counter}, in order: the same counters for the same messages, with
     * certificates that verify.
     *
     * @throws IllegalArgumentException if {@code counter} is above {@link #lastCounter} or below {@link #lastConfirmed}
     */
    List<IssuedUi> certificatesAfter(long counter) throws IOException;

    /**
     * Confirms that the caller has all identifiers up to {@code counter} on its disk. A lower counter than before
     * changes nothing. A crash may lose the confirmation.
     *
     * @throws IllegalArgumentException if there is no such counter yet
     */
    void confirm(long counter) throws IOException;

    /** Returns the highest counter known to be confirmed; later identifiers can be reissued. At most {@link #lastCounter}. */
    long lastConfirmed();

    /** Returns how many identifiers may be unconfirmed at once; at least 1. */
    int maxUnconfirmed();

    /**
     * Returns whether {@link #createUi} or {@link #confirm} may wait for a device, a disk or another process. A replica calls
     * such a USIG from a dedicated thread, one call at a time, and keeps working meanwhile. Return false only if both take
     * microseconds.
     */
    default boolean mayBlock() {
        return true;
    }

    /**
     * Returns how long {@link #createUi} may take at any replica with this provider and these settings; zero if that is not
     * known. A replica extends its timeouts by a multiple of this time, or of the time that it measures if that is longer. So
     * declare what a replica cannot measure on its own USIG, such as a rate limit. The value stays the same until
     * {@link #reconfigure}.
     */
    default Duration expectedUiTime() {
        return Duration.ZERO;
    }

    /**
     * Returns how often the device has written to memory that wears out, as far as this USIG knows; empty if it has no such
     * memory. The count never decreases while the USIG is open, and is returned without querying the device.
     */
    default OptionalLong writes() {
        return OptionalLong.empty();
    }

    /**
     * Returns the remaining write budget, which limits the device's wear, or empty if it has no budget. Any thread may call this
     * at any time, and it does not block.
     */
    default Optional<UsigBudget> budget() {
        return Optional.empty();
    }

    /**
     * Applies {@linkplain UsigProvider#changeableSettings settings} that the administrators have changed. No identifier is being
     * created during this call.
     *
     * @throws IllegalArgumentException if the new settings are invalid
     */
    default void reconfigure(UsigContext context) throws IOException {}

    /**
     * Throws if the files of this USIG were deleted or replaced while it is open, or if its process or device is gone. The replica then
     * stops. It calls this every few seconds from another thread, even during {@link #createUi}. If the call hangs, the replica
     * is not ready, and interrupts the call when it closes.
     */
    default void inspect() throws IOException {}

    /**
     * Releases the USIG so that others can open it. Unconfirmed identifiers stay available. Further calls do nothing.
     */
    @Override
    void close() throws IOException;
}
