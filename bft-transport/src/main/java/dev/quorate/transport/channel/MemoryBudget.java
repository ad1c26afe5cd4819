package dev.quorate.transport.channel;

/** Limits the memory that a connection's frames may occupy. Thread-safe. */
public interface MemoryBudget {
    /** An unlimited budget, for connections whose own limits suffice. */
    MemoryBudget BOUNDLESS = new MemoryBudget() {
        @Override
        public boolean tryAcquire(long bytes) {
            return true;
        }

        @Override
        public void release(long bytes) {
            // Usage is not tracked.
        }
    };

    boolean tryAcquire(long bytes);

    void release(long bytes);
}
