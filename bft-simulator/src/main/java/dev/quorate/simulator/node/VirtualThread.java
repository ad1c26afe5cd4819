package dev.quorate.simulator.node;

import java.util.ArrayDeque;
import java.util.Deque;

/** A thread in virtual time: it begins each task when the one before has ended. */
final class VirtualThread {
    /** Work that takes virtual time. */
    @FunctionalInterface
    interface Task {
        /** Begins the work. It runs {@code ended} when it is done, unless the process ends first. */
        void begin(Runnable ended);
    }

    private final Deque<Task> waiting = new ArrayDeque<>();
    private boolean isBusy;

    void add(Task task) {
        waiting.add(task);
        if (!isBusy) {
            next();
        }
    }

    /** Drops the tasks that have not begun. */
    void dropWaiting() {
        waiting.clear();
    }

    private void next() {
        Task task = waiting.poll();
        isBusy = task != null;
        if (isBusy) {
            task.begin(this::next);
        }
    }
}
