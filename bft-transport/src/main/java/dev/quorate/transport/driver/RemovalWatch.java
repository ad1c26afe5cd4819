package dev.quorate.transport.driver;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Epoch;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.transport.channel.ChannelSetup;
import dev.quorate.transport.channel.Dialers;
import dev.quorate.transport.channel.Hello;
import dev.quorate.transport.channel.Verdict;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/**
 * Finds out whether the cluster went on without this replica while it was away. A replica that has missed more than f peers for a
 * while asks all of them. It believes f+1 that are in a later epoch and refuse its key: one of them is correct. Thread-safe.
 */
final class RemovalWatch {
    /** What f+1 peers say. */
    enum Finding {
        /** They remember that this replica was removed. */
        REMOVED,
        /** They do not know its key. Perhaps they have restarted since it was removed, or it has got another key. */
        UNKNOWN
    }

    private static final int INTERVALS_OF_A_ROUND = 10;

    /** Longer than the farewell of a replica that has seen its own removal. */
    private static final int ROUNDS_BEFORE_ASKING = 7;

    private final ClusterConfig config;
    private final ReplicaId self;
    private final ReplicaChannels channels;
    private final ChannelSetup asking;
    private final IntSupplier connectedPeers;
    private final Consumer<Finding> found;

    private Dialers questions = Dialers.NONE;
    private int roundsCutOff;
    private boolean closed;

    RemovalWatch(
            ClusterConfig config,
            ReplicaId self,
            ReplicaChannels channels,
            ChannelSetup setup,
            IntSupplier connectedPeers,
            Consumer<Finding> found) {
        this.config = config;
        this.self = self;
        this.channels = channels;
        this.asking = setup.asking();
        this.connectedPeers = connectedPeers;
        this.found = found;
    }

    void start() {
        channels.after(config.limits().period(Limit.STATUS_INTERVAL).multipliedBy(INTERVALS_OF_A_ROUND), this::round);
    }

    private void round() {
        List<Verdict> verdicts = ask();
        if (verdicts.stream().filter(Verdict.REMOVED::equals).count() > config.f()) {
            found.accept(Finding.REMOVED);
        } else if (verdicts.size() > config.f()) {
            found.accept(Finding.UNKNOWN);
        }
    }

    /** Returns the refusals of this replica's key by peers in later epochs. */
    private synchronized List<Verdict> ask() {
        if (closed) {
            return List.of();
        }
        if (config.n() - 1 - connectedPeers.getAsInt() <= config.f() || channels.isIsolated()) {
            roundsCutOff = 0;
            endQuestions();
        } else if (roundsCutOff < ROUNDS_BEFORE_ASKING && ++roundsCutOff == ROUNDS_BEFORE_ASKING) {
            questions = Dialers.NONE.goOn(
                    asking,
                    config.replicas().stream()
                            .filter(peer -> !peer.id().equals(self))
                            .toList(),
                    peer -> channels.dialer(asking, peer));
        }
        start();
        return questions.all().stream()
                .flatMap(question -> question.answer().stream())
                .filter(answer -> Epoch.isBefore(config.epoch().code(), answer.session()))
                .map(Hello::verdict)
                .filter(verdict -> verdict == Verdict.REMOVED || verdict == Verdict.UNKNOWN_KEY)
                .toList();
    }

    private void endQuestions() {
        questions.close();
        questions = Dialers.NONE;
    }

    synchronized void close() {
        closed = true;
        endQuestions();
    }
}
