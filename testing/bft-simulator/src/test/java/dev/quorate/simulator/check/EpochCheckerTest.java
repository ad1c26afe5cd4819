package dev.quorate.simulator.check;

import static dev.quorate.simulator.check.Observations.executed;
import static dev.quorate.simulator.check.Observations.request;
import static dev.quorate.simulator.check.Observations.restarted;
import static dev.quorate.simulator.check.Observations.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Renewal;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.simulator.crypto.SimulatedSignatures;
import dev.quorate.simulator.kernel.Seed;
import dev.quorate.simulator.node.Members;
import dev.quorate.simulator.observation.Checker;
import dev.quorate.simulator.observation.Observation;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class EpochCheckerTest {
    private final ClusterConfig first = Members.create(
                    new Seed(1), Protocol.PBFT, SimulatedSignatures.NAME, 4, 1, Limits.defaults())
            .config();
    private final Checker checker = new EpochChecker();

    private Observation began(int replica, int pipelineDepth, long at) {
        String next = ClusterChange.of(first)
                .limit(Limit.PIPELINE_DEPTH, pipelineDepth)
                .next()
                .toYaml();
        ClusterConfig config = first.followedBy(
                Bytes.wrap(next.getBytes(StandardCharsets.UTF_8)), new SequenceNumber(at), Digest.sha256(Bytes.EMPTY));
        return new Observation.InEpoch(0, new ReplicaId(replica), config);
    }

    @Test
    void everybodyGoesOnInOneWay() {
        assertThat(run(checker, executed(0, 8, request(1, 1)), began(0, 3, 8), executed(0, 9), began(1, 3, 8)))
                .isEmpty();
    }

    @Test
    void anEpochWithTwoBeginningsIsNoticed() {
        assertThat(run(checker, began(0, 3, 8), began(1, 4, 8)))
                .hasValueSatisfying(v -> assertThat(v.explanation()).contains("replica 1 begins epoch 1 with another"));
        assertThat(run(new EpochChecker(), began(0, 3, 8), began(1, 3, 16))).isPresent();
    }

    @Test
    void whatExecutesBeyondTheEndIsNoticedWheneverItDid() {
        assertThat(run(checker, executed(1, 9), began(0, 3, 8)))
                .hasValueSatisfying(v -> assertThat(v.explanation())
                        .contains("replica 1 executes s=9 before epoch 1, which began at s=8"));
        assertThat(run(new EpochChecker(), began(0, 3, 8), restarted(0), executed(0, 9)))
                .isPresent();
    }

    @Test
    void whatExecutesBeyondTheEndIsNoticedAroundARenewalToo() {
        Bytes renewal = Renewal.of(first)
                .with(new ReplicaId(3), Digest.sha256(Bytes.EMPTY).toBytes(), Bytes.EMPTY)
                .encode();
        Observation renewed = new Observation.InEpoch(
                0, new ReplicaId(0), first.followedBy(renewal, new SequenceNumber(8), Digest.sha256(Bytes.EMPTY)));

        assertThat(run(checker, executed(1, 9), renewed)).isPresent();
        assertThat(run(new EpochChecker(), renewed, executed(0, 17), began(1, 3, 16)))
                .isPresent();
        assertThat(run(new EpochChecker(), renewed, executed(0, 16), began(1, 3, 16)))
                .isEmpty();
    }
}
