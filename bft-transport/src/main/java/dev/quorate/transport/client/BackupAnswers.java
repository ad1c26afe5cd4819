package dev.quorate.transport.client;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.BackupPart;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Hands BACKUP-PARTs from a client's event loop to the thread that takes a backup. Thread-safe.
 *
 * <p>Bound: nothing is kept unless a backup is running, and then no more of one replica than a correct one can owe.
 */
final class BackupAnswers {
    private static final int MAX_ANSWERS = 32;
    private static final int MAX_BYTES = 4 << 20;

    private final Deque<BackupPart> waiting = new ArrayDeque<>();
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
            waiting.add(answer);
            notifyAll();
        }
    }

    private boolean hasRoomFor(ReplicaId replica) {
        int answers = 0;
        long bytes = 0;
        for (BackupPart answer : waiting) {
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
    synchronized Optional<BackupPart> take(long timeoutMillis) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        for (long left = end - System.nanoTime(); waiting.isEmpty() && left > 0; left = end - System.nanoTime()) {
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        return Optional.ofNullable(waiting.poll());
    }
}
