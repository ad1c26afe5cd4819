package dev.quorate.core.backup;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.InvocationException;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.FetchBackup;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Ends the holds of a backup. A replica that executes the next backup's request before it has got this one's END holds nothing for
 * the next one, which may then wait for {@code clientTimeoutMillis}. So the client repeats END until {@code n-f} replicas confirm it,
 * for up to a quarter of that timeout. The next backup then finds at least {@code n-2f} correct replicas free.
 */
final class HoldRelease {
    /** The file is complete, so the client waits only for this fraction of its timeout. */
    private static final int TIMEOUT_DIVISOR = 4;

    private final BackupChannel channel;
    private final ClusterConfig config;
    private final SequenceNumber at;
    private final Set<ReplicaId> confirmed = new TreeSet<>();

    /** The number of the first END. Answers with lower numbers are late parts. */
    private long firstNumber = Long.MAX_VALUE;

    private long nextRoundMillis;

    HoldRelease(BackupChannel channel, ClusterConfig config, SequenceNumber at) {
        this.channel = channel;
        this.config = config;
        this.at = at;
    }

    /** Sends END to each replica that has not confirmed one. */
    void ask() {
        nextRoundMillis = channel.nowMillis() + config.limits().get(Limit.STATUS_INTERVAL);
        for (ClusterConfig.ReplicaInfo replica : config.replicas()) {
            if (!confirmed.contains(replica.id())) {
                FetchBackup end = new FetchBackup(channel.nextId(), FetchBackup.Kind.END, at, 0, List.of());
                firstNumber = Math.min(firstNumber, end.id().number());
                channel.send(config.epoch(), replica.id(), end);
            }
        }
    }

    /** After {@link #ask}: waits for the confirmations. The end of the epoch ends all holds, too. */
    void await() throws InterruptedException {
        try {
            repeatUntilConfirmed();
        } catch (InvocationException e) {
            // The client is closed. That costs no complete backup, and the holds run out by themselves.
        }
    }

    private void repeatUntilConfirmed() throws InterruptedException {
        long deadline = channel.nowMillis() + config.limits().get(Limit.CLIENT_TIMEOUT) / TIMEOUT_DIVISOR;
        while (confirmed.size() < config.n() - config.f()
                && channel.nowMillis() < deadline
                && channel.cluster().epoch().equals(config.epoch())) {
            long untilNextRound = nextRoundMillis - channel.nowMillis();
            if (untilNextRound <= 0) {
                ask();
            } else {
                channel.receive(Math.min(untilNextRound, deadline - channel.nowMillis()))
                        .filter(answer -> answer.fetch().number() >= firstNumber)
                        .ifPresent(answer -> confirmed.add(answer.replica()));
            }
        }
    }
}
