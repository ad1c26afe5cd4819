package dev.quorate.core.wire;

import dev.quorate.crypto.Digest;
import dev.quorate.usig.UniqueIdentifier;
import dev.quorate.usig.Usig;
import dev.quorate.usig.UsigDurability;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;

/**
 * A replica's own USIG, as its protocol sees it in one epoch. The protocol calls only a USIG that answers at once. Any other one
 * belongs to the driver, and the protocol knows only the UIs that it has got from it. For one thread.
 */
public final class OwnCounter {
    private static final Duration LONGEST_UI_TIME = Duration.ofHours(1);

    private final Usig usig;
    private final boolean mayBlock;
    private final boolean isDurable;
    private final Duration expectedUiTime;
    private final long firstPlace;
    private long lastSealed;

    /** No UI may be in progress. */
    OwnCounter(Usig usig) {
        this.usig = usig;
        mayBlock = usig.mayBlock();
        isDurable = usig.durability() == UsigDurability.DURABLE;
        Duration declared = usig.expectedUiTime();
        expectedUiTime = declared.compareTo(LONGEST_UI_TIME) < 0 ? declared : LONGEST_UI_TIME;
        firstPlace = UniqueIdentifier.firstPlace(usig.identity().epoch());
        lastSealed = usig.lastCounter();
    }

    /** Whether the USIG may wait for a device, and so needs another thread than the protocol's. */
    public boolean mayBlock() {
        return mayBlock;
    }

    /** Whether the counter survives a crash, so that a message needs a durable {@linkplain Drafts draft} before its UI. */
    public boolean needsDrafts() {
        return isDurable;
    }

    /** Whether the next message can get its UI without waiting for the store or the USIG. */
    public boolean certifiesAtOnce() {
        return !mayBlock && !isDurable && usig.lastCounter() - usig.lastConfirmed() < usig.maxUnconfirmed();
    }

    /** What the USIG declares. */
    public Duration expectedUiTime() {
        return expectedUiTime;
    }

    /** The counter of the last message that was sealed. The USIG is one ahead while its answer is on the way. */
    public long lastSealed() {
        return lastSealed;
    }

    /** Whether a message has been sealed at this place of the replica's stream, in this run or an earlier one. Does not call the USIG. */
    public boolean hasSealed(long place) {
        return place < firstPlace + lastSealed;
    }

    /** The place that the next message with a UI gets in this replica's stream. */
    public long nextPlace() {
        return firstPlace + (mayBlock ? lastSealed : usig.lastCounter());
    }

    UniqueIdentifier createUi(Digest message) {
        try {
            return usig.createUi(message);
        } catch (IOException e) {
            throw new UncheckedIOException("the USIG does not work", e);
        }
    }

    void onSealed(UniqueIdentifier ui) {
        lastSealed = ui.counter();
    }
}
