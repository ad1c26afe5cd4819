package dev.quorate.core.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.Renewal;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.TestCluster;
import dev.quorate.core.TestUsigs;
import dev.quorate.core.client.ClientRules;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.StreamPosition;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The last replica is a faulty backup. It ends the epoch, and sends a HANDOVER in which its own CHECKPOINT names a stream. Replica
 * 1 gets that while its service is still busy, and is killed before it has written the last state.
 */
final class HandoverWithStreamsTest {
    private TestCluster keys;
    private LoopbackCluster cluster;

    @ParameterizedTest
    @CsvSource({"PBFT, 4", "MINBFT, 3"})
    void replicasAndClientsRefuseIt(Protocol protocol, int n) {
        Verified<Handover> plain = endEpoch(protocol, n, List.of());
        assertThat(cluster.accepts(1, plain)).isTrue();
        assertThat(new ClientRules(keys.config()).violation(plain.message())).isEmpty();

        Verified<Handover> withStream = endEpoch(protocol, n, List.of(StreamPosition.FIRST));

        assertThat(cluster.accepts(1, withStream)).isFalse();
        assertThat(new ClientRules(keys.config()).violation(withStream.message()))
                .isPresent();
    }

    @ParameterizedTest
    @CsvSource({"PBFT, 4", "MINBFT, 3"})
    void aStoreOpensInWhichAnEarlierReleaseHasKeptIt(Protocol protocol, int n) {
        Verified<Handover> withStream = endEpoch(protocol, n, List.of(StreamPosition.FIRST));
        cluster.deliverUnchecked(1, withStream);

        cluster.keepBusy(1, false);
        cluster.restart(1);

        assertThat(cluster.stable(1))
                .isEqualTo(withStream.message().certificate().sequenceNumber());
    }

    private Verified<Handover> endEpoch(Protocol protocol, int n, List<StreamPosition> streams) {
        keys = TestCluster.of(
                protocol,
                n,
                1,
                Limits.defaults().with(Limit.CHECKPOINT_INTERVAL, 4).with(Limit.WINDOW, 8));
        cluster = new LoopbackCluster(keys);
        ReplicaId faulty = new ReplicaId(n - 1);
        Sealer itsKey = keys.replicaSealer(n - 1);
        Map<Integer, Signed<Checkpoint>> votes = new TreeMap<>();
        cluster.listen((from, message) -> {
            if (message instanceof Checkpoint vote) {
                votes.put(from, keys.replicaSealer(from).seal(vote).signed());
            }
        });
        cluster.cutOff(n - 1);
        cluster.keepBusy(1, true);

        Bytes nonce = Bytes.wrap(new byte[Rejoin.NONCE_BYTES]);
        Bytes usig = protocol == Protocol.PBFT
                ? Bytes.EMPTY
                : TestUsigs.of(n - 1, 1).identity().encode();
        cluster.deliver(0, itsKey.seal(new Rejoin(faulty, 1, 0, nonce, usig)));
        cluster.run();
        Checkpoint last = votes.get(0).message();
        Checkpoint own = new Checkpoint(faulty, last.sequenceNumber(), last.root(), streams, last.next());
        votes.put(n - 1, itsKey.seal(own).signed());
        return itsKey.seal(new Handover(
                faulty,
                new StableCertificate(List.copyOf(votes.values())),
                Renewal.of(keys.config()).with(faulty, nonce, usig).encode()));
    }
}
