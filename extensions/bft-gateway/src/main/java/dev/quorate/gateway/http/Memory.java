package dev.quorate.gateway.http;

import dev.quorate.gateway.api.Body;
import dev.quorate.gateway.api.Problem;
import dev.quorate.operator.inspect.ProblemKind;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Bounds the bodies and answers that all connections hold together. Bytes are counted before they are allocated. Thread-safe. */
final class Memory {
    /** A message up to this size is always admitted, so that large ones cannot block small ones. */
    static final int SMALL_BYTES = 16 << 10;

    private final long maxBytes;
    private final Duration longestWait;
    private long usedBytes;
    private int waiting;

    /** @param longestWait how long one answer may wait for memory */
    Memory(long maxBytes, Duration longestWait) {
        this.maxBytes = maxBytes;
        this.longestWait = longestWait;
    }

    long maxBytes() {
        return maxBytes;
    }

    synchronized long usedBytes() {
        return usedBytes;
    }

    /** Whether an answer waits for memory. */
    synchronized boolean isShort() {
        return waiting > 0;
    }

    /** What one connection holds. */
    final class Account {
        private long bytes;
        private long waitNanos;
        private boolean isClosed;

        /** Counts a part of a request's body. Bodies get only half of the memory, so that their answers have space. */
        boolean tryTake(int more) {
            return tryTake(more, maxBytes / 2);
        }

        private boolean tryTake(int more, long limit) {
            synchronized (Memory.this) {
                boolean fits = !isClosed && (bytes + more <= SMALL_BYTES || usedBytes + more <= limit);
                if (fits) {
                    bytes += more;
                    usedBytes += more;
                }
                return fits;
            }
        }

        /** An empty answer, which takes the place of the request's body. Writing more than {@link #SMALL_BYTES} to it may wait, so only workers do that. */
        Body newAnswer() {
            synchronized (Memory.this) {
                keep(0);
                waitNanos = longestWait.toNanos();
                return new Body(this::take);
            }
        }

        private void take(int more) {
            synchronized (Memory.this) {
                while (!tryTake(more, maxBytes)) {
                    if (bytes + more > maxBytes) {
                        throw new Problem(
                                ProblemKind.NO_RESULT,
                                "The result exceeds " + maxBytes
                                        + " bytes as JSON. Ask for less, or give the gateway a larger heap");
                    } else if (isClosed || waitNanos <= 0) {
                        throw Problem.resultDropped();
                    }
                    long start = System.nanoTime();
                    waiting++;
                    try {
                        TimeUnit.NANOSECONDS.timedWait(Memory.this, waitNanos);
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                        waitNanos = 0;
                    } finally {
                        waiting--;
                        waitNanos -= System.nanoTime() - start;
                    }
                }
            }
        }

        /** Releases all but this many bytes. */
        void keep(long most) {
            synchronized (Memory.this) {
                long released = Math.max(0, bytes - most);
                bytes -= released;
                usedBytes -= released;
                if (waiting > 0) {
                    Memory.this.notifyAll();
                }
            }
        }

        boolean isLarge() {
            synchronized (Memory.this) {
                return bytes > SMALL_BYTES;
            }
        }

        /** Also stops a worker that still writes an answer. */
        void close() {
            synchronized (Memory.this) {
                isClosed = true;
                keep(0);
            }
        }
    }
}
