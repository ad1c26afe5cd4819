package dev.quorate.transport.driver;

import dev.quorate.core.driver.Host;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Shields a thread from interrupts while it uses the store, because they would close the store's files. Thread-safe.
 */
final class StoreUse {
    private final Set<Thread> users = new HashSet<>();
    private boolean ended;

    /**
     * Performs a step that uses the store, without being interrupted.
     *
     * @throws InterruptedException if this thread has been interrupted, or nobody may use the store any more
     */
    Runnable run(Host.Step step) throws IOException, InterruptedException {
        begin();
        try {
            return step.perform();
        } finally {
            leave();
        }
    }

    private synchronized void begin() throws InterruptedException {
        if (ended || Thread.interrupted()) {
            throw new InterruptedException();
        }
        users.add(Thread.currentThread());
    }

    private synchronized void leave() {
        users.remove(Thread.currentThread());
        notifyAll();
    }

    /** Interrupts a thread, unless it uses the store: then it will find out by itself that it has to end. */
    synchronized void interrupt(Thread thread) {
        if (!users.contains(thread)) {
            thread.interrupt();
        }
    }

    /** Refuses new users of the store. Returns whether the store is now unused. */
    synchronized boolean end(long timeoutMillis) throws InterruptedException {
        ended = true;
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        while (!users.isEmpty()) {
            long left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
            if (left <= 0) {
                return false;
            }
            wait(left);
        }
        return true;
    }
}
