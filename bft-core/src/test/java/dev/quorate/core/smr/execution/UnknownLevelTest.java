package dev.quorate.core.smr.execution;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.LaterLevel;
import dev.quorate.core.SignedChange;
import dev.quorate.core.Versions;
import dev.quorate.core.View;
import dev.quorate.core.message.Result;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Step;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.smr.replica.CommonParts;
import dev.quorate.core.wire.Batches;
import dev.quorate.crypto.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Only a raise that a later release might accept now halts a replica. */
class UnknownLevelTest extends TestParts {
    private static final String LEVEL = "\nlevel: " + LaterLevel.LEVEL + "\n";

    private LaterLevel later = new LaterLevel(keys, keys.config());

    private Step order(SignedChange change) {
        long number = parts.execution.scheduled().value() + 1;
        return step(() -> schedule(Batches.of(List.of(later.request(change, number)), 0, Bytes.EMPTY, Bytes.EMPTY)));
    }

    private Result.Outcome verdictOn(SignedChange change) {
        assertThat(order(change).of(Effect.Halt.class)).isEmpty();
        parts.execution.complete(new Event.Executed(parts.execution.scheduled(), List.of()), View.ZERO);
        long number = parts.execution.executed().value();
        return parts.sessions
                .answer(later.request(change, number).message().id())
                .orElseThrow()
                .outcome();
    }

    private void assertRefused(SignedChange change) {
        assertThat(verdictOn(change)).isEqualTo(Result.Outcome.REFUSED);
    }

    private SignedChange edited(String from, String to) {
        assertThat(later.text()).contains(from);
        return later.signed(later.text().replace(from, to));
    }

    /** This release's parser accepts the first two, and rejects the others. */
    @ParameterizedTest
    @CsvSource({"format: 1, format: 1", "fastReads:, newKey:", "format: 1, format: 2", "protocol: pbft, protocol: new"})
    void aReplicaHaltsWhateverElseTheRaiseSays(String from, String to) {
        assertThat(order(edited(from, to)).of(Effect.Halt.class))
                .singleElement()
                .satisfies(halt -> assertThat(halt.reason())
                        .contains("raise to level " + LaterLevel.LEVEL, "upgrade Quorate", "--refuse 0@1"));
        assertThat(parts.epochEnd.at()).isEqualTo(seq(0));
    }

    /** One version of the YAML parser accepts the tab, and another does not. A later release refuses all of these. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "protocol:\tpbft",
                "protocol:  pbft",
                "protocol: pbft ",
                "protocol: pbft # why",
                "protocol: pbft\r",
                "protocol: 'pbft'",
                "# why\nprotocol: pbft",
                "\nprotocol: pbft"
            })
    void aRaiseThatIsNotCanonicalIsRefused(String spelling) {
        assertRefused(edited("protocol: pbft", spelling));
    }

    @Test
    void aRaiseWithoutTheLineOfSignersIsRefused() {
        assertRefused(later.signed(later.text().substring(0, later.text().indexOf("\n# signers"))));
    }

    @Test
    void aRaiseWithoutTheSignaturesIsRefused() {
        SignedChange raise = later.signed(later.text());
        assertRefused(new SignedChange(raise.configuration(), new TreeMap<>()));
        assertRefused(new SignedChange(raise.configuration(), raise.signatures().headMap(2, false)));
        assertRefused(
                new SignedChange(raise.configuration(), later.signed("another").signatures()));
    }

    @Test
    void aRaiseOfAnotherClusterWithTheSameSignersIsRefused() {
        ClusterConfig other = keys.config().toBuilder()
                .clusterId(Bytes.fromHex("ab".repeat(ClusterConfig.CLUSTER_ID_BYTES)))
                .build();
        LaterLevel foreign = new LaterLevel(keys, other);
        assertRefused(foreign.signed(foreign.text()));
        assertRefused(later.signed(foreign.text()));
    }

    @Test
    void aRaiseOfAnotherEpochIsRefused() {
        assertRefused(edited("  number: 1\n", "  number: 0\n"));
        assertRefused(edited("  number: 1\n", "  number: 2\n"));
        assertRefused(edited("  number: 1\n", "  number: 1\n  begin: 4\n  state: \"" + "ab".repeat(32) + "\"\n"));
    }

    @Test
    void aRaiseByMoreThanOneStepIsRefused() {
        assertRefused(edited(LEVEL, "\nlevel: " + (LaterLevel.LEVEL + 1) + "\n"));
        assertRefused(edited("serviceVersion: 0", "serviceVersion: 1"));

        use(keys.atLevel(Versions.newestLevel() - 1), new CommonParts());
        later = new LaterLevel(keys, keys.config());
        assertRefused(later.signed(later.text()));
    }

    /** Administrators sign a decision like a change, and it ends with a configuration. */
    @Test
    void aTextThatIsNotOneConfigurationIsRefused() {
        assertRefused(later.signed("quorate-decision 2\nepoch 0\n\n" + later.text()));
        assertRefused(edited(LEVEL, LEVEL + "level: " + Versions.newestLevel() + "\n"));
        assertRefused(later.signed(later.text() + "---\n" + later.text()));
    }

    @Test
    void aChangeThatOnlyMentionsTheLevelIsJudgedWithoutAHalt() {
        String text = ClusterChange.of(keys.config()).next().toYaml();
        assertRefused(later.signed("#" + LEVEL.strip() + "\n" + text));
    }

    @Test
    void aRaiseAfterAnotherChangeIsRefused() {
        SignedChange plain =
                SignedChange.of(keys.config(), ClusterChange.of(keys.config()).next(), List.of());
        order(later.signed(new String(plain.configuration().toArray(), StandardCharsets.UTF_8)));
        parts.execution.complete(new Event.Executed(seq(1), List.of()), View.ZERO);

        assertRefused(later.signed(later.text()));
    }
}
