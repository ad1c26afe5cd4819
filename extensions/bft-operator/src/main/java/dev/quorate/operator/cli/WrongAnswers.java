package dev.quorate.operator.cli;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.ReplicaId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Model.CommandSpec;

/** Warns of replicas that have given clients wrong answers, once of each. Not thread-safe. */
public final class WrongAnswers {
    private final Set<ReplicaId> named = new HashSet<>();

    /** Warns on standard error of those that this client has noticed so far. */
    public void warn(CommandSpec command, BftClient client) {
        warn(command, client, client.cluster());
    }

    /** Warns of wrong answers after a change of the cluster, which may have given a replica's id to another one. */
    public void warn(CommandSpec command, BftClient client, ClusterConfig before) {
        List<ReplicaId> faulty = client.contradicted();
        for (ReplicaInfo replica : before.replicas()) {
            if (faulty.contains(replica.id()) && named.add(replica.id())) {
                Program.warn(
                        command,
                        "replica " + replica.number()
                                + " gave a wrong answer, which was ignored. Check its machine, or replace it: "
                                + Program.of(command).startedAs() + " members replace --help");
            }
        }
    }
}
