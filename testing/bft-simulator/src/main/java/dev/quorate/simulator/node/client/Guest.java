package dev.quorate.simulator.node.client;

/** A process that shares the key and the machine of a {@link SimClient}. */
public interface Guest {
    SessionRun session();

    /** A measure of its remaining work. After the fault phase it has to fall, and reach 0. */
    int left();
}
