package dev.quorate.transport.client;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.BackupPart;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Hands BACKUP-PARTs from a client's event loop to the thread that takes a backup. Thread-safe.
 *
 * <p>Bound: nothing is kept unless a backup is running, and then no more of one replica than a correct one can owe.
 */
final class BackupAnswers {
    private static final int MAX_ANSWERS = 32;
    private static final int MAX_BYTES = 4 << 20;

    /** An empty element only wakes the thread. */
    private final BlockingQueue<Optional<BackupPart>> waiting = new LinkedBlockingQueue<>();

    private boolean isOpen;

    /** A backup begins. Throws {@link IllegalStateException} if another one is running. */
    synchronized void open() {
        if (isOpen) {
            throw new IllegalStateException("this client is already taking a backup: wait for it to finish");
        }
        isOpen = true;
    }

    synchronized void close() {
        isOpen = false;
        waiting.clear();
    }

    synchronized void offer(BackupPart answer) {
        if (isOpen && hasRoomFor(answer.replica())) {
            waiting.add(Optional.of(answer));
        }
    }

    /** Ends the wait in {@link #take}. */
    void wake() {
        waiting.add(Optional.empty());
    }

    private boolean hasRoomFor(ReplicaId replica) {
        int answers = 0;
        long bytes = 0;
        for (BackupPart answer : waiting.stream().flatMap(Optional::stream).toList()) {
            if (answer.replica().equals(replica)) {
                answers++;
                bytes += answer.content().length()
                        + answer.handovers().stream()
                                .mapToLong(frame -> frame.length())
                                .sum();
            }
        }
        return answers < MAX_ANSWERS && bytes < MAX_BYTES;
    }

    /** The oldest answer; empty if none arrives in that time. */
    Optional<BackupPart> take(long timeoutMillis) throws InterruptedException {
        return Objects.requireNonNullElse(waiting.poll(timeoutMillis, TimeUnit.MILLISECONDS), Optional.empty());
    }
}
