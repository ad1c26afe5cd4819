package dev.quorate.core.wire;

import static dev.quorate.core.wire.WireFixture.MINBFT;
import static dev.quorate.core.wire.WireFixture.accepted;
import static dev.quorate.core.wire.WireFixture.fromReplica;
import static dev.quorate.core.wire.WireFixture.replica;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.TestUsigs;
import dev.quorate.core.Versions;
import dev.quorate.core.View;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.MinNewView;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StreamPosition;
import dev.quorate.core.minbft.MinBftRules;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Stores outlive releases: what an earlier one wrote is read, even if nothing is written like that any more. */
class StoredRecordsTest {
    private static final List<Long> COUNTERS = List.of(1L, 18L, 19L, 20L);

    private static Bytes stored(String name) {
        Properties records = new Properties();
        try (InputStream in = StoredRecordsTest.class.getResourceAsStream("stored-4e7a5d6.properties")) {
            records.load(in);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        return Bytes.fromHex(records.getProperty(name));
    }

    @ParameterizedTest
    @EnumSource(
            names = {
                "PRE_PREPARE",
                "CHECKPOINT",
                "STABLE",
                "VIEW_CHANGE",
                "NEW_VIEW",
                "MIN_PREPARE",
                "MIN_COMMIT",
                "MIN_VIEW_CHANGE"
            })
    void recordsSayWhatTheySaid(MessageType type) {
        Message same = WireFixture.messages().stream()
                .filter(message -> message.type() == type)
                .findFirst()
                .orElseThrow();

        assertThat(accepted(WireLevel.FIRST.validate(stored(type.name()), fromReplica(2))))
                .isEqualTo(same);
    }

    /** It named each VIEW-CHANGE by its counter, too. */
    @Test
    void aNewViewNamesItsQuorum() {
        assertThat(accepted(WireLevel.FIRST.validate(stored("MIN_NEW_VIEW"), fromReplica(1))))
                .isEqualTo(new MinNewView(
                        replica(1), new View(5), new SequenceNumber(256), List.of(replica(0), replica(1), replica(3))));
    }

    @Test
    void aBatchMayHoldARejoin() {
        PrePrepare proposal =
                (PrePrepare) accepted(WireLevel.FIRST.validate(stored("PRE_PREPARE_WITH_REJOIN"), fromReplica(0)));

        assertThat(proposal.batch().orElseThrow().rejoin().map(Rejoin::replica)).contains(replica(1));
    }

    @Test
    void certificatesOfMinBftSayWhereStreamsBegin() {
        Checkpoint own = (Checkpoint) ofMinBft("CHECKPOINT_OF_MINBFT");
        Stable stable = (Stable) ofMinBft("STABLE_OF_MINBFT");

        assertThat(counters(own)).isEqualTo(COUNTERS);
        assertThat(stable.certificate().checkpoints())
                .hasSize(3)
                .allSatisfy(signed -> assertThat(counters(signed.message())).isEqualTo(COUNTERS));
    }

    private static List<Long> counters(Checkpoint checkpoint) {
        return checkpoint.streams().stream().map(StreamPosition::counter).toList();
    }

    private static Message ofMinBft(String name) {
        ClusterConfig first = MINBFT.withVersions(Versions.FIRST);
        Validation validation = new MessageValidator(first, new MinBftRules(first), TestUsigs.VERIFIER)
                .validate(stored(name), fromReplica(2));
        assertThat(validation).isInstanceOf(Validation.Accepted.class);
        return ((Validation.Accepted) validation).message().message();
    }
}
