package dev.quorate.core.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.quorate.core.ReplicaHealth;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.SupportedVersions;
import dev.quorate.core.message.Inspection;
import dev.quorate.core.wire.proto.Wire;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StatusFiguresTest {
    private static final String KNOWN = "1 7  2 6  3 0  3 3  4 1  5 2  6 3  7 4  8 1";

    private static ReplicaStatus decode(String numbers) {
        return StatusFigures.decode(
                WireFixture.status(2),
                Arrays.stream(numbers.split(" +")).map(Long::valueOf).toList());
    }

    @Test
    void keysKeepTheirMeaning() {
        ReplicaStatus status = decode(KNOWN);
        assertThat(status.epoch()).isEqualTo(7);
        assertThat(status.health()).isEqualTo(ReplicaHealth.CATCHING_UP);
        assertThat(status.workingPeers()).containsExactly(new ReplicaId(0), new ReplicaId(3));
        assertThat(status.supported()).isEqualTo(new SupportedVersions(1, 2, 3, 4));
        assertThat(status.fetchingState()).isTrue();
    }

    @Test
    void theFiguresOfClocksAndAbstentionKeepTheirMeaning() {
        assertThat(decode(KNOWN + " 24 -3").details().clockOffset()).contains(Duration.ofMillis(-3));
        assertThat(decode(KNOWN.replace("2 6", "2 14")).health()).isEqualTo(ReplicaHealth.WRONG_CLOCK);
        assertThat(decode(KNOWN.replace("2 6", "2 15")).health()).isEqualTo(ReplicaHealth.ABSTAINING);
    }

    @Test
    void onlySomeReleasesCountCalls() {
        assertThat(decode(KNOWN + " 25 9").details().calls()).hasValue(9);
        assertThat(decode(KNOWN).details().calls()).isEmpty();
    }

    @Test
    void whatALaterReleaseAddsIsIgnored() {
        assertThat(decode(KNOWN + " 1000 -5")).isEqualTo(decode(KNOWN));
        assertThat(decode(KNOWN.replace("2 6", "2 99")).health()).isEqualTo(ReplicaHealth.UNKNOWN);
    }

    @Test
    void aClientThatDidNotAskGetsNoFigures() {
        Inspection answer = new Inspection(new ReplicaId(2), 1, decode(KNOWN), false);
        Wire.Inspection wire = (Wire.Inspection) PayloadWriter.payloadOf(answer);
        assertThat(wire.getFiguresList()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "1 7",
                KNOWN + " 9",
                KNOWN + " 2 1",
                KNOWN + " 3 -1",
                KNOWN + " 3 4294967296",
                KNOWN + " 9 5",
                KNOWN + " 25 -1",
                "1 -1  2 6  4 1  5 2  6 3  7 4  8 1",
                "1 7  2 6  4 3  5 2  6 3  7 4  8 1",
                "1 7  2 6  4 1  5 2  6 3  7 4  8 2"
            })
    void figuresThatNoReplicaSendsAreRejected(String numbers) {
        assertThatIllegalArgumentException().isThrownBy(() -> decode(numbers));
    }

    @Test
    void theNumberOfPairsIsBounded() {
        String most = KNOWN + " 3 1".repeat(StatusFigures.MAX_PAIRS - 9);
        assertThat(decode(most).epoch()).isEqualTo(7);
        assertThatIllegalArgumentException().isThrownBy(() -> decode(most + " 3 1"));
    }
}
