package dev.quorate.core.receipt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Epoch;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.proof.KeyChange;
import dev.quorate.core.proof.ReceiptContent;
import dev.quorate.core.wire.EpochEndVote;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Stored receipts of version 1. All keys of their clusters had changed since the configuration beside them. */
class ReceiptTest {
    private static final Path SAMPLES = Path.of("src/test/resources/receipts");

    private final ClusterConfig first = ClusterConfig.load(SAMPLES.resolve("pbft.yaml"));
    private final ReceiptContent whole =
            ReceiptContent.decode(Receipt.read(SAMPLES.resolve("pbft.receipt")).encode());
    private final ClusterConfig last = first.followedBy(
            whole.changes().get(whole.changes().size() - 1).configuration(), SequenceNumber.ZERO, Digest.sha256());

    ReceiptTest() throws IOException, InvalidProofException {}

    private Receipt with(List<ReceiptContent.Signature> signatures, UnaryOperator<KeyChange> change)
            throws InvalidProofException {
        return Receipt.decode(new ReceiptContent(
                        whole.clusterId(),
                        whole.epoch(),
                        whole.call(),
                        whole.statement(),
                        signatures,
                        whole.changes().stream().map(change).toList())
                .encode());
    }

    @ParameterizedTest
    @ValueSource(strings = {"pbft", "minbft"})
    void aStoredReceiptStaysValidEvenInAQuotedMail(String name) throws Exception {
        String mail = "See below.\r\n> "
                + Files.readString(SAMPLES.resolve(name + ".receipt")).replace("\n", "\r\n> ");
        ExecutedCall call = Receipt.decode(Bytes.wrap(mail.getBytes(StandardCharsets.UTF_16)))
                .check(ClusterHistory.of(ClusterConfig.load(SAMPLES.resolve(name + ".yaml")))
                        .reportingTo(doubt -> {}));
        assertThat(call.operation())
                .isEqualTo(call.value())
                .isEqualTo(Bytes.wrap("late".getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void noByteCanBeAlteredEvenWithANewChecksum() throws Exception {
        byte[] sound = with(whole.signatures().subList(0, 2), same -> same)
                .forChecker(last)
                .encode()
                .toArray();
        int end = sound.length - Digest.LENGTH;
        for (int i = 0; i < end; i++) {
            byte[] altered = sound.clone();
            altered[i] ^= (byte) (i % 2 == 0 ? 1 : 0x80);
            System.arraycopy(Digest.sha256(Arrays.copyOf(altered, end)).toArray(), 0, altered, end, Digest.LENGTH);
            assertThatThrownBy(() -> Receipt.decode(Bytes.wrap(altered)).check(last), "byte %d", i)
                    .isInstanceOf(InvalidProofException.class);
        }
    }

    @Test
    void oneReplicaCountsOnce() {
        assertThatThrownBy(() -> with(Collections.nCopies(3, whole.signatures().get(0)), same -> same)
                        .check(last))
                .hasMessageContaining("altered or forged: 1 of");
        assertThatThrownBy(() -> with(
                                whole.signatures(),
                                change -> new KeyChange(
                                        change.epoch(),
                                        change.configuration(),
                                        Collections.nCopies(3, change.votes().get(0))))
                        .check(first))
                .hasMessageContaining("keys of epoch 0");
    }

    @Test
    void votesCountOnlyForTheirOwnConfigurationAndEpoch() {
        List<EpochEndVote> ofFirst = whole.changes().get(0).votes();
        assertThatThrownBy(() -> with(
                                whole.signatures(),
                                change -> new KeyChange(change.epoch(), change.configuration(), ofFirst))
                        .check(first))
                .hasMessageContaining("keys of epoch 1");
        assertThatThrownBy(() -> with(
                                whole.signatures(),
                                change -> new KeyChange(change.epoch() + 10, change.configuration(), change.votes()))
                        .check(first))
                .hasMessageContaining("keys of epoch 0");
    }

    @Test
    void changesNeverLeadBackToEarlierKeys() {
        ClusterConfig later = first.toBuilder()
                .epoch(new Epoch(20, 0, new SequenceNumber(1 << 20), Digest.sha256()))
                .build();
        assertThatThrownBy(() -> Receipt.decode(whole.encode()).check(later)).hasMessageContaining("keys of epoch 20");
    }

    @Test
    void aGatewaysWholeAnswerIsNotCalledDamaged() throws IOException {
        String answer = "{\"result\":true,\"receipt\":\""
                + Files.readString(SAMPLES.resolve("pbft.receipt")).replace("\n", "\\n") + "\"}";
        assertThatThrownBy(() -> Receipt.decode(Bytes.wrap(answer.getBytes(StandardCharsets.UTF_8))))
                .isInstanceOf(InvalidProofException.class)
                .hasMessageContainingAll("gateway's answer", "jq -r .receipt");
    }
}
