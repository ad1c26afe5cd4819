package dev.quorate.operator.change;

import dev.quorate.core.Address;
import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.ReplicaId;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.StatusProbe;
import dev.quorate.operator.cli.Waiting;
import dev.quorate.usig.UsigIdentity;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Whether a change that is in effect has succeeded. It has when these replicas answer in the new epoch: all that answered
 * before it, and all whose key, address or USIG it replaces. New replicas do not count, because they are started later.
 *
 * @param answered the replicas that answered before the change, by their ids then
 */
record ChangeOutcome(ClusterConfig before, ClusterConfig next, Set<ReplicaId> answered) {
    /** Throws a failure that says what to do if one of the replicas does not answer in time. */
    void await(BftClient client, Waiting waiting) throws InterruptedException {
        try {
            for (List<ReplicaInfo> silent = silent(client); !silent.isEmpty(); silent = silent(client)) {
                String who = silent.stream()
                        .map(replica -> "replica " + replica.number() + " at " + Address.of(replica))
                        .collect(Collectors.joining(", "));
                if (!waiting.pause("no answer in the new epoch from " + who)) {
                    throw CliException.failure("the reconfiguration is in effect, but there is no answer from " + who
                            + "; read the log there, correct the cause, and start the replica"
                            + " with the new cluster.yaml before the next reconfiguration");
                }
            }
            waiting.succeeded("the awaited replicas answer in the new epoch");
        } finally {
            waiting.end();
        }
    }

    private List<ReplicaInfo> silent(BftClient client) throws InterruptedException {
        Set<ReplicaId> answers =
                StatusProbe.askUntil(client, Duration.ZERO, health -> true).keySet();
        ClusterConfig now = client.cluster(); // A replica that rejoins, or another change, may have ended the epoch.
        return now.replicas().stream()
                .filter(replica -> hasToAnswer(replica.number()) && !answers.contains(replica.id()))
                .toList();
    }

    private boolean hasToAnswer(int number) {
        Optional<ReplicaInfo> was = before.replicaNumbered(number);
        Optional<ReplicaInfo> is = next.replicaNumbered(number);
        return was.isPresent()
                && is.isPresent()
                && (answered.contains(was.get().id())
                        || !was.get().key().equals(is.get().key())
                        || !Address.of(was.get()).equals(Address.of(is.get()))
                        || !usig(before, was.get()).equals(usig(next, is.get())));
    }

    private static Optional<UsigIdentity> usig(ClusterConfig config, ReplicaInfo replica) {
        return config.usig().map(usigs -> usigs.identity(replica.id()));
    }
}
