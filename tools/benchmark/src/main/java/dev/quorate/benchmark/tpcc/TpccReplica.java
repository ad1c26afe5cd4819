package dev.quorate.benchmark.tpcc;

import dev.quorate.benchmark.compare.ReplicaServers;
import java.util.List;

/** A replica's process for {@link ClusterCommand}, which ends when its input does. */
public final class TpccReplica {
    private TpccReplica() {}

    public static void main(String[] args) {
        ReplicaServers.runAndExit("tpcc", () -> Wholesaler.service(0), List.of(), args);
    }
}
