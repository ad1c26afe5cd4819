package dev.quorate.operator.cli;

import dev.quorate.core.Protocol;

/** The value of {@code --protocol}. */
public final class ProtocolName implements ParsedArgument<Protocol> {
    public static final String DESCRIPTION = "The consensus protocol: pbft (default; 3f+1 replicas tolerate f faults)"
            + " or minbft (2f+1 replicas, each with a trusted counter, its USIG).";

    @Override
    public Protocol parse(String name) {
        return Protocol.named(name);
    }

    /** The smallest cluster that tolerates one fault. */
    public static int smallestCluster(Protocol protocol) {
        int replicas = 1;
        while (protocol.maxFaulty(replicas) < 1) {
            replicas++;
        }
        return replicas;
    }
}
