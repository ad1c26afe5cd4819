package dev.quorate.core.smr.view;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.pbft.LoopbackCluster;
import dev.quorate.core.smr.Notice;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** In which view the replicas of a whole cluster are, where one is faulty at most. */
class SynchronizerTest {
    private static final int PATIENCE = Limit.VIEW_TIMEOUT.defaultValue() / Limit.STATUS_INTERVAL.defaultValue();

    private int n;
    private ConfigAndKeys keys;
    private LoopbackCluster cluster;

    private void start(Protocol protocol) {
        n = protocol == Protocol.PBFT ? 4 : 3;
        keys = ConfigAndKeys.of(
                protocol,
                n,
                4,
                Limits.defaults().with(Limit.CHECKPOINT_INTERVAL, 4).with(Limit.WINDOW, 8));
        cluster = new LoopbackCluster(keys);
    }

    /**
     * The last replica had left alone for view 5 when it lost its memory, and rejoined in view 0. What the others knew of its
     * old view counted for ever: one faulty replica needed nobody else to have the view changed, five times.
     */
    @ParameterizedTest
    @EnumSource
    @DisplayName("V2 the view that a replica was in before it lost its memory helps no faulty one")
    void v2AForgottenViewHelpsNobody(Protocol protocol) {
        start(protocol);
        int forgets = n - 1;
        int faulty = 0; // A backup in the next epoch.
        for (int asks = 0; asks < 2; asks++) {
            wish(asks, 5, forgets);
        }
        cluster.run();
        assertThat(cluster.status(forgets).view()).isEqualTo(new View(5));
        cluster.restartAmnesic(forgets);
        cluster.tick(40);
        assertThat(cluster.epoch(0).renewals()).isEqualTo(1);

        for (long view = 1; view <= 5; view++) {
            for (int replica = 0; replica < n; replica++) {
                if (replica != faulty) {
                    wish(faulty, view, replica);
                }
            }
            cluster.tick(2);
            assertThat(cluster.status(1).view()).isEqualTo(cluster.epoch(1).firstView(n));
        }
    }

    private void wish(int from, long view, int to) {
        cluster.deliver(to, cluster.sealer(from, to).seal(new ReqViewChange(new ReplicaId(from), new View(view))));
    }

    /**
     * In a quiet night the connections to one primary after the other broke, and each time the view changed. Nobody had waited
     * for anything; yet in the morning it took a minute until a primary that hung was replaced.
     */
    @ParameterizedTest
    @EnumSource
    @DisplayName("V9 links that break while there is nothing to do make nobody more patient")
    void v9BrokenLinksInQuietTimes(Protocol protocol) {
        start(protocol);
        cluster.request(0, "a", IntStream.range(0, n).toArray());
        cluster.run();
        for (int view = 0; view < 8; view++) {
            int primary = view % n;
            cluster.disconnect(primary);
            cluster.run();
            reconnect(primary);
            cluster.tick(20);
        }
        View before = cluster.status(0).view();
        assertThat(before).isEqualTo(new View(8));

        int primary = (int) (before.number() % n);
        int backup = (primary + 1) % n;
        cluster.cutOff(primary);
        cluster.request(1, "b", IntStream.range(0, n).filter(i -> i != primary).toArray());
        cluster.tick(PATIENCE + 1);
        assertThat(cluster.executed(backup)).contains("b");
    }

    private void reconnect(int replica) {
        cluster.heal(replica);
        for (int other = 0; other < n; other++) {
            if (other != replica) {
                cluster.deliverConnect(other, replica);
                cluster.deliverConnect(replica, other);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("N2 a dead primary is replaced although its backups notice one long after the other that it is gone")
    void n2ADeadPrimaryIsNoticedAtDifferentTimes(Protocol protocol) {
        start(protocol);
        cluster.cutOff(0);
        for (int backup = 1; backup < n; backup++) {
            cluster.deliverDisconnect(backup, 0);
            cluster.tick(3 * PATIENCE);
        }
        assertThat(cluster.status(1).view()).isEqualTo(new View(1));
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("a suspicion is reported once, however long the others do not share it")
    void aSuspicionIsReportedOnce(Protocol protocol) {
        start(protocol);
        cluster.lose((from, to, message) -> message.type() == MessageType.REQUEST);
        cluster.request(0, "a", 1);
        cluster.tick(20 * PATIENCE);
        assertThat(cluster.notices(Notice.PrimarySuspected.class)).hasSize(1);
        assertThat(cluster.status(1).view()).isEqualTo(View.ZERO);
    }
}
