package dev.quorate.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.InvocationException;
import dev.quorate.core.KeyedCalls;
import dev.quorate.core.Limit;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.Protocol;
import dev.quorate.core.StateMap;
import dev.quorate.core.receipt.ClusterHistory;
import dev.quorate.core.receipt.ExecutedCall;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.PublicKey;
import dev.quorate.junit.TestCluster;
import dev.quorate.testing.FirstCasesInGate;
import dev.quorate.testing.OldLevels;
import dev.quorate.testing.Python;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Receipts from real clusters, checked in Java and by the manual's script. */
class ReceiptsTest {
    private static final int MAX_RESULT_BYTES = 4096;

    @TempDir
    private Path files;

    /** Returns what it gets, but for "refuse" and "fail". */
    private static final class Echo extends MapService {
        private final KeyedCalls keyed = new KeyedCalls(this, Bytes.fromHex("ff"));

        @Override
        public byte[] execute(Operation operation) throws Exception {
            return keyed.execute(operation, super::execute);
        }

        @Override
        protected byte[] execute(Operation operation, StateMap state) throws OperationRefusedException {
            return switch (operation.asString()) {
                case "refuse" -> throw new OperationRefusedException("no");
                case "fail" -> throw new IllegalStateException("on purpose");
                default -> operation.toByteArray();
            };
        }
    }

    private static TestCluster open(Protocol protocol) {
        return TestCluster.of(Echo::new)
                .protocol(protocol)
                .limit(Limit.MAX_RESULT_BYTES, MAX_RESULT_BYTES)
                .open();
    }

    private static Receipt receipt(BftClient client, String call) {
        return client.invokeWithReceipt(call.getBytes(UTF_8)).join();
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    @FirstCasesInGate
    void everyOutcomeHasAReceiptAndARepeatedCallGetsThatOfItsFirstExecution(Protocol protocol) throws Exception {
        try (TestCluster cluster = open(protocol)) {
            BftClient client = cluster.client(0);
            ClusterConfig config = cluster.config();
            String largest = "x".repeat(MAX_RESULT_BYTES);
            assertThat(receipt(client, largest).check(config).value().toArray())
                    .asString(UTF_8)
                    .isEqualTo(largest);
            assertThat(receipt(client, largest + "x").check(config).outcome())
                    .isEqualTo(CallKey.Outcome.Kind.TOO_LARGE);
            assertThat(receipt(client, "fail").check(config).outcome()).isEqualTo(CallKey.Outcome.Kind.FAILED);

            List<Receipt> collected = new CopyOnWriteArrayList<>();
            assertThatThrownBy(Receipt.collecting(client, collected::add).read("refuse".getBytes(UTF_8))::get)
                    .cause()
                    .isInstanceOf(InvocationException.class)
                    .hasMessage("no");
            assertThat(collected.get(0).check(config).outcome()).isEqualTo(CallKey.Outcome.Kind.REFUSED);
            assertThat(collected.get(0).encode().length()).isLessThan(400);

            BftClient keyed = new CallKey("one").on(client);
            ExecutedCall first = receipt(keyed, "pay").check(config);
            assertThat(first.operation().toArray()).asString(UTF_8).isEqualTo("pay");
            assertThat(first.key()).contains(Digest.sha256("one".getBytes(UTF_8)));
            assertThat(receipt(keyed, "pay").check(config))
                    .extracting(ExecutedCall::position, ExecutedCall::time)
                    .containsExactly(first.position(), first.time());
            assertThat(keyed.invoke("pay".getBytes(UTF_8)).get())
                    .asString(UTF_8)
                    .isEqualTo("pay");
            assertThatThrownBy(() -> receipt(keyed, "other"))
                    .cause()
                    .matches(e -> CallKey.isConflict((InvocationException) e));

            BftClient unsigned = new CallKey("two").on(client);
            unsigned.invoke("pay".getBytes(UTF_8)).get();
            assertThatThrownBy(() -> receipt(unsigned, "pay"))
                    .cause()
                    .matches(e -> CallKey.hasNoReceipt((InvocationException) e));
        }
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    @Tag("long")
    void aReceiptIsCheckedWithTheFirstConfigurationAfterAllKeysHaveChanged(Protocol protocol) throws Exception {
        try (TestCluster cluster = openAtLevel4(protocol)) {
            ClusterConfig first = cluster.config();
            cluster.change(change -> change.limit(Limit.PIPELINE_DEPTH, 4));
            rotate(cluster, first.replicas().get(0));
            cluster.change(ClusterChange::raiseLevel); // So the receipt has whole configurations and excerpts.
            Receipt early = receipt(cluster.client(0), "early");
            ClusterConfig sameKeys = cluster.change(change -> change.limit(Limit.PIPELINE_DEPTH, 3));
            for (ClusterConfig.ReplicaInfo replica : first.replicas().subList(1, first.n())) {
                rotate(cluster, replica);
            }
            Receipt late = receipt(cluster.connect(0), "late");

            assertThat(early.check(sameKeys).epoch()).isEqualTo(3);
            assertThat(late.forChecker(first).check(despiteDoubts(first)).epoch())
                    .isEqualTo(3 + first.n());
            assertThat(late.forChecker(cluster.config()).encode().length()).isLessThan(400);
            assertThatThrownBy(() -> early.check(cluster.config())).hasMessageContaining("names epoch 3");

            assertThat(script(first, late)).startsWith("warning").contains("outcome: 'answered'", "result: b'late'");
            assertThat(script(sameKeys, early)).doesNotContain("warning").contains("result: b'early'");
            assertThat(script(cluster.config(), early)).startsWith("refused: too few signatures");
            assertThat(script(first, late.forChecker(cluster.config()))).startsWith("refused: too few signatures");
        }
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    @Tag("long")
    void anUpgradedClusterWithItsFirstKeysPutsNoChangesIntoReceipts(Protocol protocol) throws Exception {
        try (TestCluster cluster = openAtLevel4(protocol)) {
            ClusterConfig first = cluster.config();
            cluster.change(change -> change.limit(Limit.PIPELINE_DEPTH, 3));
            cluster.change(ClusterChange::raiseLevel);
            Receipt receipt = receipt(cluster.connect(0), "upgraded");

            assertThat(receipt.check(despiteDoubts(first)).epoch()).isEqualTo(2);
            assertThat(receipt.encode().length()).isLessThan(500);
        }
    }

    private static ClusterHistory despiteDoubts(ClusterConfig outdated) {
        return ClusterHistory.of(outdated).reportingTo(doubt -> {});
    }

    private static TestCluster openAtLevel4(Protocol protocol) {
        return OldLevels.open(TestCluster.of(Echo::new).protocol(protocol), 4);
    }

    private static void rotate(TestCluster cluster, ClusterConfig.ReplicaInfo replica) throws Exception {
        PublicKey next =
                ClusterFolder.newKey(ClusterFolder.next(cluster.folder().replicaKey(replica.number())));
        cluster.change(change -> change.replicaKey(replica.id(), next));
        cluster.awaitCaughtUp();
        cluster.restart(replica.number());
    }

    private String script(ClusterConfig config, Receipt receipt) throws Exception {

        Process run = new ProcessBuilder(
                        Python.with("ecdsa, yaml"),
                        "../docs/examples/check_receipt.py",
                        Files.writeString(files.resolve("cluster.yaml"), config.toYaml())
                                .toString(),
                        Files.writeString(files.resolve("receipt"), receipt.toText())
                                .toString(),
                        "--no-strict")
                .redirectErrorStream(true)
                .start();
        String printed = new String(run.getInputStream().readAllBytes(), UTF_8);

        assertThat(run.waitFor()).as(printed).isEqualTo(printed.startsWith("refused") ? 1 : 0);
        return printed;
    }
}
