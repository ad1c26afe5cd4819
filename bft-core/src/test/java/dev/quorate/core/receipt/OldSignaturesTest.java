package dev.quorate.core.receipt;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Epoch;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SignedChange;
import dev.quorate.core.TestOperations;
import dev.quorate.core.message.Answer;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Origin;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.Statement;
import dev.quorate.core.proof.KeyChange;
import dev.quorate.core.proof.ReceiptContent;
import dev.quorate.core.runtime.EpochFile;
import dev.quorate.core.wire.EpochEndVote;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.SignatureScheme;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each part of the rule for old signatures, in Java and in the manual's script. Epoch 0 ends at position 128. */
class OldSignaturesTest {

    private static final SignatureScheme SCHEME = SignatureScheme.named(SignatureScheme.DEFAULT);
    private static final SequenceNumber END = new SequenceNumber(128);
    private static final Digest STATE = Digest.sha256(Bytes.EMPTY);
    private static final Recoveries AT_64 = Recoveries.NONE.with(0, new SequenceNumber(64));
    private static final String VALID = "valid";
    private static final String FORGED = "may be forged";
    private static final String UNDONE = "may have been undone";
    private static final String ENDED = "had ended by position 128";
    private static final String WITHDRAWN = "has withdrawn";

    private final ConfigAndKeys keys = ConfigAndKeys.pbft(4);
    private final ClusterConfig first = keys.config();
    private final ClusterConfig old = keys.atLevel(5).config();

    @TempDir
    private Path files;

    private Path history;

    @BeforeEach
    void createHistory() throws Exception {
        history = Files.createDirectory(files.resolve("history"));
    }

    @Test
    void aHarmlessReconfigurationLeavesReceiptsValidUpToTheEnd() throws Exception {
        expect(VALID, second(first), receipt(0, 128, 2));
        expect(ENDED, second(first), receipt(0, 129, 2));
    }

    @Test
    void aRetryMayNameAPositionBeforeItsEpoch() throws Exception {
        expect(VALID, second(first), receipt(1, 5, 2));
    }

    @Test
    void neitherARejoinNorAPlannedEpochBoundsAPosition() throws Exception {
        expect(VALID, keys.renewedAt(END).config(), receipt(0, 129, 2));
        expect(VALID, ClusterChange.of(first).next(), receipt(0, 129, 2));
    }

    @Test
    void aHandoverEndsItsEpochButCannotRuleOutARecovery() throws Exception {
        handOverTo(first);
        expect(ENDED, first, receipt(0, 129, 2));
        expect(UNDONE, first, receipt(0, 128, 2));
    }

    @Test
    void signaturesMustSufficeInTheNewestEpoch() throws Exception {
        handOverTo(ConfigAndKeys.pbft(7).config());
        expect(FORGED, first, receipt(0, 5, 2));
        expect(VALID, first, receipt(1, 130, 3));
    }

    @Test
    void signaturesMustSufficeInTheTrustedEpoch() throws Exception {
        handOverTo(ConfigAndKeys.pbft(3).config());
        expect(FORGED, first, receipt(1, 130, 1));
    }

    @Test
    void anOwnDirectoryAppliesItsHandoversAndDecisions() throws Exception {
        ClusterFolder own = new ClusterFolder(files);
        ClusterConfig grown = ClusterChange.of(ConfigAndKeys.pbft(7).config()).next();
        Files.writeString(own.configFile(), grown.toYaml());
        EpochFile.CONFIGURATION.keep(own, 0, text(first.toYaml()));
        handOverTo(grown);
        ClusterHistory known = ClusterHistory.of(own);
        assertThat(receipt(0, 5, 3).check(known).signers()).hasSize(3);
        assertThatThrownBy(() -> receipt(0, 5, 2).check(known)).hasMessageContaining(FORGED);
        assertThatThrownBy(() -> receipt(0, 129, 3).check(known)).hasMessageContaining(ENDED);

        decide(recovered(AT_64), "0@70", "");
        assertThatThrownBy(() -> receipt(0, 70, 3).check(ClusterHistory.of(own)))
                .hasMessageContaining(WITHDRAWN);
    }

    @Test
    void theRecordExposesAWithheldDecision() throws Exception {
        expect(VALID, recovered(AT_64), receipt(0, 64, 2));
        expect(UNDONE, recovered(AT_64), receipt(0, 65, 2));
    }

    @Test
    void anEpochBeforeTheRecordIsInDoubt() throws Exception {
        expect(UNDONE, second(old), receipt(0, 5, 2));
        expect(UNDONE, recovered(new Recoveries(1, new TreeMap<>())), receipt(0, 5, 2));
    }

    @Test
    void aRefusalUndoesNothingUpToTheCheckpoint() throws Exception {
        decide(recovered(AT_64), "0@0-", "");
        expect(VALID, recovered(AT_64), receipt(0, 64, 2));
        expect(WITHDRAWN, recovered(AT_64), receipt(0, 65, 2));
    }

    @Test
    void withoutARecordARefusedRangeCountsFromTheFirstChange() throws Exception {
        Path file = decide(second(old), "0@0-", "70");
        expect(UNDONE, old, receipt(0, 69, 2));
        expect(WITHDRAWN, old, receipt(0, 71, 2));
        assertThatThrownBy(() -> receipt(0, 69, 2).check(ClusterHistory.of(old).withDecision(file)))
                .hasMessageContaining(WITHDRAWN);

        try (RandomAccessFile grown = new RandomAccessFile(file.toFile(), "rw")) {
            grown.setLength(1L << 30);
        }
        assertThatThrownBy(() -> ClusterHistory.of(old).withDecision(file)).hasMessageContaining("is too large");
    }

    @ParameterizedTest
    @CsvSource({"3@70, '', 70", "3@0-, 72, 72", "'', '', 81"})
    void aStateFallsWithAnyEarlierCall(String refused, String changes, int undone) throws Exception {
        decide(recovered(AT_64), refused, changes);
        ClusterHistory known = ClusterHistory.of(first).following(history).reportingTo(doubt -> {});
        assertThat(known.recoveredEpochs()).containsExactly(0L);
        assertThat(known.checkState(receipt(0, undone - 1, 2)).epoch()).isZero();
        assertThatThrownBy(() -> known.checkState(receipt(0, undone, 2))).hasMessageContaining(WITHDRAWN);
    }

    @Test
    void aLaterEpochIsNoDoubtIfKnownKeysHaveSigned() throws Exception {
        assertThat(receipt(1, 130, 2).check(first).epoch()).isEqualTo(1);
        history = null;
        assertThat(script(0, first, receipt(1, 130, 2))).doesNotContain("may be");
    }

    @Test
    void aDamagedDecisionIsNotSkipped() throws Exception {
        Files.writeString(history.resolve("epoch-1.decision"), "cut");
        expect("epoch-1.decision is not a decision", first, receipt(0, 5, 2));
    }

    private static ClusterConfig second(ClusterConfig config) {
        return config.toBuilder().epoch(new Epoch(1, 0, END, STATE)).build();
    }

    private ClusterConfig recovered(Recoveries recoveries) {
        return second(first).toBuilder().recoveries(recoveries).build();
    }

    private static Bytes text(String text) {
        return Bytes.wrap(text.getBytes(UTF_8));
    }

    private Path decide(ClusterConfig next, String refused, String changes) throws Exception {
        String terms = "quorate-decision 2\nepoch 0\nup-to 80\nrefuse " + refused + "\nrevoke \nchanges " + changes
                + "\nend 128\nstate " + STATE.toHex() + "\n\n";
        return Files.write(
                history.resolve("epoch-1.decision"),
                new SignedChange(text(terms + next.toYaml()), new TreeMap<>())
                        .encode()
                        .toArray());
    }

    private void handOverTo(ClusterConfig members) throws Exception {
        Bytes yaml = text(ClusterChange.of(first).next().toBuilder()
                .replicas(members.replicas())
                .build()
                .toYaml());
        List<EpochEndVote> votes = IntStream.range(0, 3)
                .mapToObj(i -> keys.replicaSealer(i)
                        .seal(new Checkpoint(new ReplicaId(i), END, STATE).endingWith(Digest.sha256(yaml)))
                        .envelope())
                .map(vote -> new EpochEndVote(
                        Bytes.wrap(ByteBuffer.allocate(43 + vote.payload().length())
                                .put("quorate-v1\0".getBytes(UTF_8))
                                .put(first.clusterId().toArray())
                                .putInt(6)
                                .putInt(vote.sender())
                                .putLong(0)
                                .put(vote.payload().toArray())
                                .array()),
                        vote.signature()))
                .toList();
        Files.write(
                history.resolve("epoch-1.handover"),
                new KeyChange(1, yaml, votes).toFile().toArray());
    }

    /** A call of client 0, signed by the first {@code signers} replicas. */
    private Receipt receipt(int epoch, long position, int signers) throws Exception {
        ClientId client = new ClientId(0);
        Bytes call = text("pay");
        Result stated = new Statement(
                        Origin.of(TestOperations.of(client, new SequenceNumber(position), call)),
                        client,
                        Digest.sha256(call),
                        Result.ok(call))
                .toResult();
        byte[] signed = Statement.signedBytes(
                first.clusterId(), epoch, Answer.whole(stated).digest());
        List<ReceiptContent.Signature> signatures = new ArrayList<>();
        for (int i = 0; i < signers; i++) {
            signatures.add(new ReceiptContent.Signature(
                    i, Bytes.wrap(SCHEME.signer(keys.replica(i).key()).sign(signed))));
        }
        return Receipt.decode(
                new ReceiptContent(first.clusterId(), epoch, call, stated.value(), signatures, List.of()).encode());
    }

    private void expect(String verdict, ClusterConfig trusted, Receipt receipt) throws Exception {
        if (!List.of(VALID, FORGED, UNDONE).contains(verdict)) {
            assertThatThrownBy(() -> receipt.check(ClusterHistory.of(trusted).following(history)))
                    .hasMessageContaining(verdict);
            assertThat(script(1, trusted, receipt)).contains(verdict);
            return;
        }
        List<String> doubts = new ArrayList<>();
        ClusterHistory known =
                ClusterHistory.of(trusted).reportingTo(doubts::add).following(history);
        ExecutedCall call = receipt.check(known);
        if (verdict.equals(VALID)) {
            assertThat(receipt.check(known.strict())).isEqualTo(call);
            assertThat(script(0, trusted, receipt, "--strict"))
                    .startsWith(VALID)
                    .contains(known.lastKeys().toHex());
        } else {
            assertThat(doubts.get(0)).contains(verdict);
            assertThatThrownBy(() -> receipt.check(known.strict())).hasMessageContaining(verdict);
            assertThatThrownBy(() -> receipt.check(ClusterHistory.of(trusted).following(history)))
                    .hasMessageContainingAll(verdict, "ClusterHistory.reportingTo");
            assertThat(script(0, trusted, receipt, "--no-strict")).startsWith("warning: the receipt " + verdict);
            assertThat(script(1, trusted, receipt)).contains(verdict, "--no-strict");
        }
    }

    private String script(int exitCode, ClusterConfig trusted, Receipt receipt, String... options) throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/python3")), "needs Debian's python3");
        ProcessBuilder script = new ProcessBuilder(
                "/usr/bin/python3",
                "../docs/examples/check_receipt.py",
                Files.writeString(files.resolve("trusted.yaml"), trusted.toYaml())
                        .toString(),
                Files.writeString(files.resolve("receipt"), receipt.toText()).toString());
        script.command().addAll(history == null ? List.of() : List.of("--history", history.toString()));
        script.command().addAll(List.of(options));
        Process run = script.redirectErrorStream(true).start();
        String printed = new String(run.getInputStream().readAllBytes(), UTF_8);
        assumeTrue(!printed.contains("ModuleNotFoundError"), "needs Debian's python3-ecdsa and python3-yaml");
        assertThat(run.waitFor()).as(printed).isEqualTo(exitCode);
        return printed;
    }
}
