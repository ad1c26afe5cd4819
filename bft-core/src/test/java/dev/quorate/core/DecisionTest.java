package dev.quorate.core;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DecisionTest {
    private final ConfigAndKeys keys =
            ConfigAndKeys.of(Protocol.PBFT, 4, 2, Limits.defaults()).atLevel(3);
    private final ClusterConfig config = keys.config();
    private final Bytes next =
            SignedChange.of(config, ClusterChange.of(config).next(), List.of()).configuration();

    /** A sample of version 1, which level 3 writes. */
    private final String text = """
    quorate-decision 1
    epoch 0
    up-to 18
    refuse 0@17,1@2-,1@4-5
    revoke 1
    changes 12-13
    end 128
    state %s

    """.formatted("9f".repeat(32)) + new String(next.toArray(), UTF_8);

    private static SignedChange unsigned(String text) {
        return new SignedChange(Bytes.wrap(text.getBytes(UTF_8)), new TreeMap<>());
    }

    @Test
    void theSampleIsReadAndWrittenAsItIs() {
        Decision read = Decision.in(unsigned(text)).orElseThrow();

        assertThat(read.terms().refuses(new ClientId(1), new SequenceNumber(999)))
                .isTrue();
        assertThat(read.terms().refuses(new ClientId(0), new SequenceNumber(18)))
                .isFalse();
        assertThat(read.next(config).epoch().number()).isOne();
        assertThat(Decision.of(config.epoch(), read.terms(), read.changes(), read.end(), read.state(), next, false)
                        .signed())
                .isEqualTo(unsigned(text));
    }

    @Test
    void aDecisionIsNoChangeAndAChangeIsNoDecision() {
        SignedChange signed = unsigned(text)
                .signedBy(config, IntStream.range(0, 4).mapToObj(keys::replica).toList());

        assertThatThrownBy(() -> signed.verify(config)).isInstanceOf(ConfigException.class);
        assertThat(Decision.in(new SignedChange(next, new TreeMap<>()))).isEmpty();
    }

    @Test
    void itAppliesToOneEpochEvenAfterARenewal() {
        Decision decision = Decision.in(unsigned(text)).orElseThrow();

        assertThatThrownBy(() ->
                        decision.next(keys.renewedAt(new SequenceNumber(64)).config()))
                .hasMessageContaining("applies once");
    }
}
