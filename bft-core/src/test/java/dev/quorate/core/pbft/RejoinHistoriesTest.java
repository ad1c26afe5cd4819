package dev.quorate.core.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.message.Message;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.smr.Notice;
import dev.quorate.crypto.Digest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Drawn histories in which one replica after the other loses its disk, all of them restart now and then, and a third of all
 * messages is lost. K = 4, L = 8.
 */
class RejoinHistoriesTest extends FourReplicas {
    private static final int STEPS = 60;

    /** What each replica voted for: by its epoch, its view, and the position. */
    private final Map<List<Object>, Digest> votes = new HashMap<>();

    private Random random;
    /** The last one that lost its disk; nobody else may before it takes part again. */
    private int forgetful;

    /** How many operations its one client has begun: it asks for one at a time, and repeats it in a new epoch. */
    private int begun;

    private void ask() {
        if (begun == 0 || isDone()) {
            cluster.request(0, "op" + ++begun, 0, 1, 2, 3);
        } else {
            cluster.requestAgain(0, "op" + begun, 0, 1, 2, 3);
        }
        cluster.run();
    }

    private boolean isDone() {
        return IntStream.range(0, 4)
                .anyMatch(replica -> cluster.executed(replica).contains("op" + begun));
    }

    private boolean isRejoining() {
        return cluster.status(forgetful).rejoining().isPresent();
    }

    private void note(int from, Message message) {
        if (message instanceof PrePrepare proposal) {
            vote(List.of(from, cluster.epoch(from), proposal.view(), proposal.sequenceNumber()), proposal.digest());
        } else if (message instanceof Prepare vote) {
            vote(List.of(from, cluster.epoch(from), vote.view(), vote.sequenceNumber()), vote.digest());
        }
    }

    private void vote(List<Object> where, Digest what) {
        assertThat(votes.merge(where, what, (first, second) -> first))
                .as("what was voted for: %s", where)
                .isEqualTo(what);
    }

    private void play(long seed) {
        random = new Random(seed);
        cluster.listen(this::note);
        cluster.lose((from, to, message) -> random.nextInt(3) == 0);
        for (int step = 0; step < STEPS; step++) {
            int replica = random.nextInt(4);
            switch (random.nextInt(8)) {
                case 0 -> {
                    if (!isRejoining()) {
                        forgetful = replica;
                        cluster.restartAmnesic(replica);
                    }
                }
                case 1 -> cluster.restart(replica);
                case 2, 3, 4 -> ask();
                default -> cluster.tick(random.nextInt(4));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    @DisplayName("C6 whoever rejoins, and whoever restarts meanwhile, says nothing twice, and is needed afterwards")
    @Tag("slow")
    void c6ReplicasRejoinAndRestart(long seed) {
        play(seed);

        cluster.lose((from, to, message) -> false);
        cluster.tick(60);
        // A replica that has rejoined again and again has to wait.
        for (int ticks = 0; ticks < 800 && isRejoining(); ticks++) {
            cluster.tick(1);
        }
        for (int away = 0; away < 4; away++) {
            ask();
            cluster.tick(1);
            cluster.disconnect(away);
            ask();
            cluster.tick(60);
            assertThat(isDone()).as("without replica %d", away).isTrue();
            cluster.reconnect(away);
            cluster.tick(60);
        }
        for (int replica = 0; replica < 4; replica++) {
            assertThat(cluster.status(replica).rejoining()).isEmpty();
            assertThat(cluster.epoch(replica)).isEqualTo(cluster.epoch(0));
            assertThat(cluster.executed(replica)).isEqualTo(cluster.executed(0)).hasSize(begun);
        }
        assertThat(cluster.notices(Notice.Equivocation.class)).isEmpty();
        assertThat(cluster.notices(Notice.Diverged.class)).isEmpty();
    }
}
