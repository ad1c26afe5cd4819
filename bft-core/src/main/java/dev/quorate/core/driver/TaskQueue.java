package dev.quorate.core.driver;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/** Runs tasks one after another. A task may consist of several jobs. Thread-safe. */
final class TaskQueue {
    @FunctionalInterface
    interface Task {
        /** Submits the first job to the host. The last job runs {@code ended}, unless the replica fails first. */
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

    /** Must be called without holding the lock, because a host may perform a job immediately. */
    private void begin(Optional<Task> task) {
        task.ifPresent(next -> next.begin(() -> begin(next())));
    }
}
