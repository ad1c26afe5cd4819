package dev.quorate.sample.kv.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.InvalidProofException;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.crypto.Bytes;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.Entries;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.Span;
import dev.quorate.objects.StoredMap;
import dev.quorate.objects.WatchRule;
import dev.quorate.sample.kv.KeyValueStore;
import dev.quorate.sample.kv.KvResult;
import dev.quorate.sample.kv.format.KvLimits;
import dev.quorate.sample.kv.format.KvOperation;
import dev.quorate.sample.kv.format.OperationFormat;
import dev.quorate.sample.kv.format.ResultFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Evidence that a client has chosen, or a gateway has wrapped, to mislead the checkers of {@code kv}. */
class HostileEvidenceTest {
    @TempDir
    private Path dir;

    public interface Notes {
        void put(String key, String value);
    }

    static final class Pad implements Notes {
        private final StoredMap<String, String> notes = new StoredMap<>(WatchRule.anyone());

        @Override
        public void put(String key, String value) {
            notes.put(key, value);
        }
    }

    private static TestCluster store() throws IOException {
        return TestCluster.of(() -> KeyValueStore.onMap(1 << 20)).replicas(1).open();
    }

    private static Bytes text(String text) {
        return Bytes.wrap(text.getBytes(UTF_8));
    }

    private Cli.Ended check(TestCluster cluster, String command, byte[] content) throws IOException {
        return Cli.run(
                command,
                cluster.folder().configFile().toString(),
                Files.write(dir.resolve("evidence"), content).toString());
    }

    private void expect(int exitCode, TestCluster cluster, String command, String content) throws IOException {
        Cli.Ended ended = check(cluster, command, content.getBytes(UTF_8));
        assertThat(ended.exitCode()).as("%s", ended).isEqualTo(exitCode);
    }

    /** The text of a receipt for the value "blue", on one line. */
    private static String blue(TestCluster cluster) {
        cluster.client(0)
                .invoke(OperationFormat.encode(new KvOperation.Put(text("color"), text("blue"))))
                .join();
        return cluster.client(0)
                .readWithReceipt(OperationFormat.encode(new KvOperation.Get(text("color"))))
                .join()
                .toText()
                .replace('\n', ' ');
    }

    private static String forgedProofAnswer(TestCluster cluster) {
        return "{\"entries\":[{\"key\":\"color\",\"value\":\"red\"}],\"complete\":true,\"proof\":\"" + blue(cluster)
                + "\"}";
    }

    @Test
    void aPutThatTheStoreRefusedAsInvalidHasExitCode3() throws Exception {
        try (TestCluster cluster = store()) {
            int length = KvLimits.MAX_KEY_BYTES + 1;
            byte[] put =
                    ByteBuffer.allocate(9 + length).put((byte) 1).putInt(length).array();
            Receipt receipt = cluster.client(0).invokeWithReceipt(put).join();
            assertThat(ResultFormat.decode(Bytes.wrap(receipt.result()))).isInstanceOf(KvResult.Refused.class);

            expect(3, cluster, "check-receipt", receipt.toText());
        }
    }

    @Test
    void aFirstLineDoesNotHideAForgedAnswerFromCheckProof() throws Exception {
        try (TestCluster cluster = store()) {
            String forged = forgedProofAnswer(cluster);
            expect(2, cluster, "check-proof", "the gateway says:\n" + forged);

            expect(2, cluster, "check-proof", "quorate-gateway says:\n" + forged);
        }
    }

    @Test
    void aFirstLineDoesNotHideAForgedAnswerFromCheckReceipt() throws Exception {
        try (TestCluster cluster = store()) {
            String forged = "{\"result\":\"red\",\"rec\\u0065ipt\":\"" + blue(cluster) + "\"}";
            expect(2, cluster, "check-receipt", "Entries\n" + forged);

            expect(2, cluster, "check-receipt", "QUORATE ENTRIES \n" + forged);
        }
    }

    @Test
    void javaDoesNotTakeAWholeProofAnswerForItsReceipt() throws Exception {
        try (TestCluster cluster = store()) {
            String forged = forgedProofAnswer(cluster);

            assertThatThrownBy(() -> Receipt.decode(text(forged))).isInstanceOf(InvalidProofException.class);
        }
    }

    private static byte[] proofOfNote(TestCluster cluster, String value) {
        ObjectClient.of(Notes.class, cluster.client(0)).put("a", value);
        return Entries.ofMap(Notes.class, "notes", String.class, String.class)
                .prove(cluster.client(0), Span.key("a"))
                .join()
                .encode();
    }

    private static TestCluster notes() throws IOException {
        return TestCluster.of(() -> ObjectService.of(Notes.class, Pad::new))
                .replicas(1)
                .open();
    }

    private static String receiptOfNote(TestCluster cluster) {
        AtomicReference<Receipt> receipt = new AtomicReference<>();
        ObjectClient.of(Notes.class, Receipt.collecting(cluster.client(0), receipt::set))
                .put("paid", "yes");
        return receipt.get().toText();
    }

    @Test
    void aBinaryProofOfAStoredAnswerVerifies() throws Exception {
        try (TestCluster cluster = notes()) {
            byte[] proof = proofOfNote(cluster, "{\"receipt\":\"" + receiptOfNote(cluster) + "\"}");

            Cli.Ended ended = check(cluster, "check-proof", proof);
            assertThat(ended.exitCode()).as("%s", ended).isZero();
        }
    }

    @Test
    void aBinaryProofIsNotTakenForTheReceiptInItsValue() throws Exception {
        try (TestCluster cluster = notes()) {
            byte[] proof = proofOfNote(cluster, receiptOfNote(cluster));

            assertThat(check(cluster, "check-receipt", proof).out()).doesNotContain("Notes.put");
        }
    }
}
