package dev.quorate.core.smr.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limits;
import dev.quorate.core.SequenceNumber;
import dev.quorate.crypto.Bytes;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** These bytes are part of every state's digest. If one changes, replicas that replay an old log diverge. */
class BookkeepingTest {
    private static final String NO_SESSIONS = "00000000" + "00000000";
    private static final String OF_PROTOCOL =
            "0000000000000008" + "00000001" + "00000002" + "11".repeat(24) + "00000003" + "aabbcc";

    private final SessionTable sessions = new SessionTable(Limits.defaults());

    private void assertEncoding(Bookkeeping.Head head, String hex) {
        StateImage state = TestImages.of(Bookkeeping.of(head, sessions), Bytes.EMPTY);

        assertThat(state.bookkeeping().toHex()).isEqualTo(hex + NO_SESSIONS);
        assertThat(Bookkeeping.restore(state, sessions)).isEqualTo(head);
    }

    @Test
    void withoutOptionalSectionsNothingIsFlagged() {
        assertEncoding(
                new Bookkeeping.Head(5, Optional.empty(), new TreeMap<>(), Bytes.EMPTY),
                "0000000000000005" + "00000000");
    }

    @Test
    void aTimeOfZeroIsNoFlag() {
        assertEncoding(
                new Bookkeeping.Head(0, Optional.empty(), new TreeMap<>(), Bytes.EMPTY),
                "0000000000000000" + "00000000");
    }

    @Test
    void theRetentionHasTheLastSweepAndTheNames() {
        Retention retention = new Retention(
                new SequenceNumber(9), 3, new TreeMap<>(Map.of(new ClientId(2), "a", new ClientId(7), "bc")));

        assertEncoding(
                new Bookkeeping.Head(5, Optional.empty(), new TreeMap<>(), Bytes.EMPTY, retention),
                ("0000000000000005" + "00000000")
                        + ("ffffffff" + "0000000000000009" + "0000000000000003" + "00000002")
                        + ("00000002" + "00000001" + "61")
                        + ("00000007" + "00000002" + "6263"));
    }

    @Test
    void theEndOfTheEpochAndTheProtocolsStateAreFlagged() {
        assertEncoding(
                new Bookkeeping.Head(
                        0,
                        Optional.of(new Bookkeeping.End(1, new SequenceNumber(12), Bytes.fromHex("c0ffee"))),
                        new TreeMap<>(Map.of(3, new SequenceNumber(4))),
                        Bytes.fromHex(OF_PROTOCOL)),
                "ffffffffffffffff"
                        + ("0000000000000001" + "000000000000000c" + "00000003" + "c0ffee")
                        + "fffffffe"
                        + ("00000003" + "00".repeat(40) + "0000000000000004" + "00000000")
                        + OF_PROTOCOL);
    }

    @Test
    void reservedBytesAreIgnored() {
        String rejoin = "00000003" + "77".repeat(40) + "0000000000000004" + "00000002" + "7777";
        StateImage state =
                TestImages.of(Bytes.fromHex("0000000000000005" + "00000001" + rejoin + NO_SESSIONS), Bytes.EMPTY);

        assertThat(Bookkeeping.restore(state, sessions).rejoins()).isEqualTo(Map.of(3, new SequenceNumber(4)));
    }
}
