package dev.quorate.benchmark.compare;

import dev.quorate.sample.kv.cli.local.LocalCluster;
import java.io.IOException;
import java.util.List;

/** The replica processes of a benchmark's own service. */
public record ReplicaServers(LocalCluster cluster) implements Servers {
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
