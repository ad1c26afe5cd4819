package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.config.CanonicalText;
import dev.quorate.core.config.ChangeText;
import dev.quorate.core.receipt.Recoveries;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Only a recovery adds to the record in the configuration, and nothing removes from it. */
class RecordedRecoveriesTest {

    private static final SequenceNumber AT = new SequenceNumber(64);
    private final ClusterConfig old =
            ClusterChange.of(ConfigAndKeys.pbft(4).atLevel(5).config()).next();
    private final ClusterConfig raised = ClusterChange.of(old).raiseLevel().next();
    private final ClusterConfig recovered = with(raised, raised.recoveries().with(1, AT));

    private static ClusterConfig with(ClusterConfig config, Recoveries recoveries) {
        return config.toBuilder().recoveries(recoveries).build();
    }

    private static ClusterConfig reconfigure(ClusterConfig from, ClusterConfig to) {
        return SignedChange.of(from, to, List.of()).next(from);
    }

    private static ClusterConfig recover(ClusterConfig from, ClusterConfig to) {
        return Decision.of(
                        from.epoch(),
                        new Decision.Terms(List.of(), NumberRanges.NONE, Optional.of(AT)),
                        NumberRanges.NONE,
                        AT,
                        from.epoch().state(),
                        CanonicalText.of(from, to),
                        true)
                .next(from);
    }

    @Test
    void theRecordBeginsWithTheEpochThatTheRaiseEnds() {
        assertThat(old.toYaml()).doesNotContain("recoveries");
        assertThat(reconfigure(old, raised).recoveries().since()).isOne();
        assertThatThrownBy(() -> reconfigure(old, with(raised, Recoveries.NONE)))
                .hasMessageContaining("falsifies");
        assertThatThrownBy(() -> with(old, raised.recoveries())).hasMessageContaining("level 6");
    }

    @Test
    void aReconfigurationKeepsTheRecord() {
        ClusterConfig next = ClusterChange.of(recovered).next();
        assertThat(reconfigure(recovered, next).recoveries()).isEqualTo(recovered.recoveries());
        for (Recoveries altered : List.of(
                raised.recoveries(),
                next.recoveries().with(1, AT.next()),
                next.recoveries().with(2, AT))) {
            assertThat(with(next, altered).fingerprint()).isNotEqualTo(next.fingerprint());
            assertThatThrownBy(() -> reconfigure(recovered, with(next, altered)))
                    .hasMessageContaining("falsifies");
        }
    }

    @Test
    void peopleSeeTheRecordsStartButTheDigestThatOlderClientsComputeOmitsIt() {
        ClusterConfig next = ClusterChange.of(raised).next();
        ClusterConfig stripped = with(next, Recoveries.NONE);

        assertThat(stripped.fingerprint()).isEqualTo(next.fingerprint());
        assertThat(Fingerprint.of(stripped, new TreeMap<>())).isNotEqualTo(Fingerprint.of(next, new TreeMap<>()));
        assertThat(ChangeText.lines(raised, stripped)).anyMatch(line -> line.contains("falsified"));
        assertThat(ChangeText.lines(old, raised)).noneMatch(line -> line.contains("falsified"));
        assertThatThrownBy(() -> recover(raised, with(next, Recoveries.NONE.with(2, AT))))
                .hasMessageContaining("falsifies");
    }

    @Test
    void theStartCannotMoveToWhereNoRecoveryCouldBeRecorded() {
        ClusterConfig next = ClusterChange.of(raised).next();
        Recoveries future = new Recoveries(next.epoch().number() + 1, new TreeMap<>());

        assertThatThrownBy(() -> future.with(next.epoch().number(), AT)).hasMessageContaining("since must be");
        assertThatThrownBy(() -> reconfigure(raised, with(next, future))).hasMessageContaining("falsifies");
    }

    @Test
    void aDecisionRecordsItselfEvenIfItsLogRaisesTheLevel() {
        assertThat(recover(old, recovered)).isEqualTo(recovered);
        assertThatThrownBy(() -> recover(old, raised)).hasMessageContaining("falsifies");
    }

    @Test
    void aDecisionKeepsEarlierRecoveries() {
        ClusterConfig next = ClusterChange.of(recovered).next();
        assertThat(recover(recovered, with(next, next.recoveries().with(2, AT)))
                        .recoveries()
                        .checkpoints())
                .containsOnlyKeys(1L, 2L);
        assertThatThrownBy(() ->
                        recover(recovered, with(next, raised.recoveries().with(2, AT))))
                .hasMessageContaining("falsifies");
    }
}
