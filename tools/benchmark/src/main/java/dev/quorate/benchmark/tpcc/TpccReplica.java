package dev.quorate.benchmark.tpcc;

import dev.quorate.crypto.threads.Schedulers;
import dev.quorate.operator.OperatorCommand;
import dev.quorate.sample.kv.cli.local.ReplicaProcess;
import java.util.List;
import java.util.stream.Stream;

/** A replica's process for {@link ClusterCommand}, which ends when its input does. */
public final class TpccReplica {
    private TpccReplica() {}

    public static void main(String[] args) {
        Schedulers.runAtEndOf(
                System.in, "end-of-input", () -> Runtime.getRuntime().halt(0));
        String[] others = Stream.of(args)
                .filter(word -> !word.equals(ReplicaProcess.UNTIL_END_OF_INPUT))
                .toArray(String[]::new);
        System.exit(OperatorCommand.execute("tpcc", () -> Wholesaler.service(0), List.of(), others));
    }
}
