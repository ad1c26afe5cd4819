package dev.quorate.gateway.http;

/** Runs whatever may call code of the service, such as a record's constructor. That code never runs on a thread that serves sockets. */
@FunctionalInterface
interface Workers {
    /**
     * Runs a task soon. Returns an action that withdraws the task if it still waits.
     *
     * @param inputBytes the size of the body or the result that the task reads
     */
    Runnable submit(long inputBytes, Runnable task);
}
