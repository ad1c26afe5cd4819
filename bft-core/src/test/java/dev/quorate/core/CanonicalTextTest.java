package dev.quorate.core;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.config.CanonicalText;
import dev.quorate.core.receipt.Recoveries;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The text that administrators sign. Replicas of all releases, with any YAML parser, must reach the same verdict on it. */
class CanonicalTextTest {
    /** Has every key of a configuration. Never edit it once level 8 is released. */
    private static final Path FROZEN = Path.of("src/test/resources/levels/signed-text-8.yaml");

    private static ClusterConfig inForce(int level) {
        ClusterConfig plain = ConfigAndKeys.of(Protocol.MINBFT, 3, 2, Limits.defaults())
                .atLevel(level)
                .config();
        UsigConfig usig = plain.usig().orElseThrow();
        ClusterConfig.ReplicaInfo last = plain.replicas().get(2);
        return plain.toBuilder()
                .replicas(List.of(
                        plain.replicas().get(0),
                        plain.replicas().get(1),
                        new ClusterConfig.ReplicaInfo(last.id(), "::1", last.port(), last.key(), 5)))
                .clients(List.of(
                        plain.clients().get(0).withName(Optional.of("bank")),
                        plain.clients().get(1).withBackupRight(true)))
                .usig(Optional.of(new UsigConfig(
                        usig.provider(), Map.of("note", "1  # \"\uD83D\uDE80\"\n\n# more"), usig.identities())))
                .administrators(new Administrators(1, List.of(last.key())))
                .revokedClients(NumberRanges.parse("7-9"))
                .epoch(new Epoch(2, 0, new SequenceNumber(128), Digest.sha256(Bytes.EMPTY)))
                .recoveries(new Recoveries(0, new TreeMap<>()).with(1, new SequenceNumber(64)))
                .build();
    }

    private static ClusterConfig next(ClusterConfig inForce) {
        return ClusterChange.of(inForce).limit(Limit.KEPT_RESULT_SECONDS, 9000).next();
    }

    private static String text(ClusterConfig inForce) {
        return new String(CanonicalText.of(inForce, next(inForce)).toArray(), UTF_8);
    }

    private static SignedChange change(String text) {
        return new SignedChange(Bytes.wrap(text.getBytes(UTF_8)), new TreeMap<>());
    }

    @Test
    void theTextOfLevel8IsFrozen() throws IOException {
        String frozen = Files.readString(FROZEN);

        assertThat(text(inForce(8))).isEqualTo(frozen).matches("[ -~\n]*");
        assertThat(frozen.lines().filter(line -> line.startsWith("#")))
                .singleElement()
                .asString()
                .startsWith("# signers");
        assertThat(change(frozen).next(inForce(8))).isEqualTo(next(inForce(8)));
    }

    /** The previous release halts at a raise only if it has this form, and must not refuse one that this release accepts. */
    @Test
    void theNewestLevelKeepsTheFormOfAllLevels() {
        ClusterConfig inForce = inForce(Versions.newestLevel() - 1);
        ClusterConfig raised = ClusterChange.of(inForce).raiseLevel().next();

        assertThat(CanonicalText.mayLeadTo(raised.versions(), CanonicalText.of(inForce, raised), inForce))
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {7, 8})
    void theFileThatUsersReadHasThePresentCommentsAtEveryLevel(int level) {
        String file = inForce(level).toYaml();

        assertThat(file)
                .contains("'limits set'", "initial timeout after which a silent primary is replaced")
                .doesNotContain("take the # away", "three times")
                .doesNotContainPattern("; (K|L|P|S_c|W_c):");
        assertThat(ClusterConfig.parse(file)).isEqualTo(inForce(level));
    }

    @Test
    void theRaiseToLevel8HasTheCanonicalTextToo() {
        ClusterConfig raised = ClusterChange.of(inForce(7)).raiseLevel().next();

        assertThat(SignedChange.of(inForce(7), raised, List.of()).next(inForce(7)))
                .isEqualTo(raised);
        assertThatThrownBy(() -> change(raised.toYaml()).next(inForce(7))).hasMessageContaining("was edited");
    }

    static Stream<Named<UnaryOperator<String>>> editsThatKeepTheMeaning() {
        return Stream.of(
                Named.of(
                        "an emoji where the parser's buffer ended",
                        text -> "#" + "-".repeat(1023) + "\uD83D\uDE80\n" + text),
                Named.of("an empty line", text -> "\n" + text),
                Named.of("no signers", text -> text.substring(0, text.lastIndexOf("# signers"))),
                Named.of("a second blank", text -> text.replace("protocol: ", "protocol:  ")),
                Named.of("a default", text -> text.replace("\nlimits:\n", "\nlimits:\n  statusIntervalMillis: 100\n")));
    }

    @ParameterizedTest
    @MethodSource("editsThatKeepTheMeaning")
    void oldLogsMayHoldAnotherSpellingButNobodySignsIt(UnaryOperator<String> edit) {
        SignedChange at7 = change(edit.apply(text(inForce(7))));

        assertThat(at7.next(inForce(7))).isEqualTo(next(inForce(7)));
        assertThatThrownBy(() -> at7.requireCanonical(inForce(7))).hasMessageContaining("was edited");
        assertThatThrownBy(() -> change(edit.apply(text(inForce(8)))).next(inForce(8)))
                .hasMessageContaining("was edited");
    }

    /** The parser gives each value its own copy of the prefix, which would take 4 GB. */
    @Test
    void aLongTagPrefixIsRefusedAtItsFirstUse() {
        String text = "%TAG ! " + "x".repeat(200_000) + "\n---\n" + "- !a b\n".repeat(20_000);

        assertThatThrownBy(() -> change(text).next(inForce(7))).hasMessageEndingWith("unknown tag");
    }

    /** The replica turns these two exceptions into a refusal. Any other would stop it. */
    @ParameterizedTest
    @ValueSource(ints = {7, 8})
    void everyMutationGetsAVerdictAndLevel8AcceptsOnlyWhatItWouldWrite(int level) {
        ClusterConfig inForce = inForce(level);
        List<String> pieces = List.of(
                "!!map ",
                "!!seq ",
                "!!set ",
                "!!binary ",
                "!!int ",
                "!!float ",
                "!!bool ",
                "!!null ",
                "!!str ",
                "!x ",
                "!!java.util.UUID ",
                "!!java.util.Optional ",
                "\"\\UFFFFFFFF\"",
                "\\x",
                "\\ud83d",
                "\uD83D\uDE80",
                "${HOME}",
                "&a ",
                "? ",
                "- ",
                "[",
                "{",
                "|\n",
                "\t",
                "\0",
                "\u0085",
                "\uFEFF",
                "%YAML 9.9\n---\n",
                "-1",
                "9".repeat(30),
                "~");
        String text = text(inForce).replaceAll("(?m)^#(?! signers).*\n", "");
        Random random = new Random(level);
        for (int run = 0; run < 600; run++) {
            int near = random.nextInt(text.length());
            int at = random.nextBoolean() ? near : text.indexOf(": ", near) + 2;
            String mutated = text.substring(0, at) + pieces.get(random.nextInt(pieces.size())) + text.substring(at);
            ClusterConfig next;
            try {
                next = change(mutated).next(inForce);
            } catch (IllegalArgumentException | ConfigException refused) {
                continue;
            }
            assertThat(level < 8 || change(mutated).configuration().equals(CanonicalText.of(inForce, next)))
                    .as(mutated)
                    .isTrue();
        }
    }
}
