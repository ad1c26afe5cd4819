package dev.quorate.core.driver;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/** Begins each task when the one before has ended. A task may consist of several jobs. Thread-safe. */
final class TaskQueue {
    @FunctionalInterface
    interface Task {
        /** Gives the host the first job. The last one runs {@code ended}, unless the replica fails before. */
        void begin(Runnable ended);
    }

    private final Deque<Task> waiting = new ArrayDeque<>();
    private boolean isBusy;

    void add(Task task) {
        begin(addOrTake(task));
    }

    /** Drops the tasks that have not begun. */
    synchronized void dropWaiting() {
        waiting.clear();
    }

    private synchronized Optional<Task> addOrTake(Task task) {
        waiting.add(task);
        return isBusy ? Optional.empty() : next();
    }

    private synchronized Optional<Task> next() {
        isBusy = !waiting.isEmpty();
        return Optional.ofNullable(waiting.poll());
    }

    /** Without the lock, because a host may perform a job at once. */
    private void begin(Optional<Task> task) {
        task.ifPresent(next -> next.begin(() -> begin(next())));
    }
}
