package dev.quorate.benchmark.compare;

import dev.quorate.core.ReplicatedService;
import dev.quorate.crypto.threads.Schedulers;
import dev.quorate.operator.OperatorCommand;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.local.ReplicaProcess;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The replica processes of a benchmark's own service. */
public record ReplicaServers(LocalCluster cluster) implements Servers {
    /** The main method of such a process. A replica that a {@link LocalCluster} has started ends when its input does. */
    public static void runAndExit(
            String name, Supplier<ReplicatedService> service, List<Object> commands, String[] args) {
        if (List.of(args).contains(ReplicaProcess.UNTIL_END_OF_INPUT)) {
            Schedulers.runAtEndOf(
                    System.in, "end-of-input", () -> Runtime.getRuntime().halt(0));
        }
        String[] others = Stream.of(args)
                .filter(word -> !word.equals(ReplicaProcess.UNTIL_END_OF_INPUT))
                .toArray(String[]::new);
        System.exit(OperatorCommand.execute(name, service, commands, others));
    }

    @Override
    public String name() {
        return "Quorate";
    }

    @Override
    public List<Member> members() throws IOException {
        cluster.requireAlive();
        return cluster.all().stream().map(replica -> Member.of(replica.pid())).toList();
    }

    @Override
    public Member.Usage usageOf(Member member) throws IOException {
        return member.usage();
    }
}
