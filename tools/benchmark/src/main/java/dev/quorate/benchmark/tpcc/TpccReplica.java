package dev.quorate.benchmark.tpcc;

import dev.quorate.operator.OperatorCommand;

/** A replica's process for {@link ClusterCommand}, which ends when its input does. */
public final class TpccReplica {
    private TpccReplica() {}

    public static void main(String[] args) {
        System.exit(OperatorCommand.execute("tpcc", () -> Wholesaler.service(0), args));
    }
}
