package dev.quorate.sample.kv.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.Replica;
import dev.quorate.crypto.Bytes;
import dev.quorate.junit.ports.Ports;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.KvResult;
import dev.quorate.sample.kv.ProvenRange;
import dev.quorate.sample.kv.cli.shared.KvFolder;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Proofs from real clusters in this process. */
class ProofCommandTest {
    @TempDir
    private Path temp;

    private final Map<Integer, Replica> replicas = new TreeMap<>();
    private KvFolder folder;
    private String dir;
    private String founding;
    private String proof;

    private void create(Protocol protocol, int n) throws IOException {
        Path path = temp.resolve("cluster");
        ClusterFolder.Choices choices = ClusterFolder.Choices.of(protocol)
                .withUsig("ed25519", Map.of("counter", "log"))
                .withLimits(Patience.limits().with(Limit.CHECKPOINT_INTERVAL, 8).with(Limit.WINDOW, 32));
        folder = KvFolder.create(path, choices, Ports.next(n), 1);
        dir = path.toString();
        founding = Files.copy(folder.files().configFile(), temp.resolve("founding.yaml"))
                .toString();
        proof = temp.resolve("a.proof").toString();
    }

    private void start(int... numbers) throws IOException {
        for (int number : numbers) {
            replicas.put(number, new ClusterFolder(folder.path()).start(number, folder.store()));
        }
    }

    @AfterEach
    void stopAll() {
        replicas.values().forEach(ProofCommandTest::stop);
    }

    /** An interrupted thread does not wait for a last checkpoint. */
    private static void stop(Replica replica) {
        Thread.currentThread().interrupt();
        replica.close();
        Thread.interrupted();
    }

    private static Bytes text(String text) {
        return Bytes.wrap(text.getBytes(UTF_8));
    }

    private static Cli.Ended ends(int exitCode, String... args) {
        Cli.Ended ended = Cli.run(args);
        assertThat(ended.exitCode()).as("%s: %s", List.of(args), ended).isEqualTo(exitCode);
        return ended;
    }

    /** What check-receipt prints for the receipt of a command. */
    private String receiptOf(String... command) throws IOException {
        Files.delete(Path.of(proof));
        ends(0, Stream.concat(Stream.of(command), Stream.of("--receipt", proof)).toArray(String[]::new));
        return ends(0, "check-receipt", founding, proof).out();
    }

    /** What check-proof prints after its first line. */
    private List<String> shown(int exitCode, String cluster) {
        List<String> lines =
                ends(exitCode, "check-proof", cluster, proof).out().lines().toList();
        assertThat(lines.get(0)).matches("valid at position \\d+ in epoch \\d+");
        assertThat(lines.get(1)).matches("read at \\S+ by client 0.*");
        return lines.subList(2, lines.size());
    }

    @Test
    @Tag("long")
    void callsGiveReceiptsAndNoneIsOverwritten() throws Exception {
        create(Protocol.PBFT, 4);
        start(0, 1, 2, 3);
        ends(0, "put", dir, "color", "blue", "--receipt", proof);
        assertThat(ends(0, "check-receipt", founding, proof).out())
                .contains("\"put\"", "[\"color\",\"blue\"]", "\"returned\"")
                .doesNotContain("Bytes");
        assertThat(ends(2, "delete", dir, "color", "--receipt", proof).err()).contains("name a new file");
        Files.writeString(
                Path.of(proof),
                ends(3, "cas", dir, "color", "red", "--expect-absent", "--receipt", "-")
                        .out());
        assertThat(ends(3, "check-receipt", founding, proof).out())
                .contains("[\"color\",null,\"red\"]", "\"result\": false");
        assertThat(receiptOf("put", dir, "color", "\033[2J")).contains("x1b[2J").doesNotContain("\033");
        assertThat(receiptOf("get", dir, "color")).contains("\"result\": \"\\\\x1b[2J\"");
        String receipt = Files.readString(Path.of(proof)).replace("\n", "\\n");
        for (String result : List.of("\\u001b[2J", "G1sySg==", "red")) {
            Files.writeString(Path.of(proof), "{\"result\":\"" + result + "\",\"receipt\":\"" + receipt + "\"}");
            ends(result.equals("red") ? 2 : 0, "check-receipt", founding, proof);
        }
        assertThat(receiptOf("size", dir)).contains("\"size\"", "\"result\": \"1\"");
        assertThat(receiptOf("delete", dir, "color")).contains("\"delete\"", "\"result\": true");
        assertThat(ends(0, "check-receipt", "--help").out()).contains("Check a receipt");
        assertThat(ends(1, "export-journal", dir, proof).err()).contains("keeps no journal");
    }

    @Test
    @Tag("long")
    void aProofCoversTheLastWriteAndOutlivesChangesInMinBft() throws Exception {
        aProofCoversTheLastWriteAndOutlivesChanges(Protocol.MINBFT, 3);
    }

    @Tag("long")
    @Test
    void aProofCoversTheLastWriteAndOutlivesChangesInPbft() throws Exception {
        aProofCoversTheLastWriteAndOutlivesChanges(Protocol.PBFT, 4);
    }

    private void aProofCoversTheLastWriteAndOutlivesChanges(Protocol protocol, int n) throws Exception {
        create(protocol, n);
        start(IntStream.range(0, n).toArray());
        try (KvClient kv = folder.connect(folder.config(), 0)) {
            for (int i = 0; i < 3; i++) {
                CompletableFuture<Void> write = kv.put(text("color"), text("blue " + i));
                ProvenRange proven =
                        ProvenRange.check(kv.proveGet(text("color")).get(), folder.config());
                assertThat(proven.entries()).containsExactly(new KvResult.Entry(text("color"), text("blue " + i)));
                assertThat(write).isCompleted();
            }
        }
        ends(0, "get", dir, "color", "--proof", proof);
        assertThat(shown(0, dir)).containsExactly("key: color", "value: blue 2");

        ends(0, "members", "add", dir, Ports.address());
        start(n);

        assertThat(shown(0, founding)).contains("value: blue 2");
        assertThat(shown(0, dir)).contains("value: blue 2");
        ends(0, "put", dir, "color", "red");
        ends(0, "get", dir, "color", "--proof", proof);
        assertThat(shown(0, founding)).containsExactly("epochVerified: false", "key: color", "value: red");
        assertThat(shown(0, dir)).containsExactly("key: color", "value: red");

        stop(replicas.remove(replicas.get(0).status().primary().value()));
        ends(0, "put", dir, "color", "green");
        ends(0, "get", dir, "color", "--proof", proof);
        assertThat(shown(0, dir)).contains("value: green");
    }

    @Test
    void showsAbsencesAndRangesAsTextAndRefusesMistakes() throws Exception {
        create(Protocol.PBFT, 1);
        start(0);
        ends(3, "get", dir, "a", "--proof", proof);
        assertThat(shown(3, dir)).as("in a store that is new").containsExactly("absent: a");
        ends(0, "put", dir, "a", "1\nb\t\u001b[2J");
        ends(0, "put", dir, "c", "3");

        String listed = ends(0, "scan", dir, "--proof", proof).out();
        assertThat(listed).isEqualTo(ends(0, "scan", dir).out());
        assertThat(shown(0, dir))
                .containsExactly(
                        "from the first key", "to the last key", "entries: 2", "a\t1\\x0ab\\x09\\x1b[2J", "c\t3");
        assertThat(ends(0, "scan", dir, "0", "z", "--limit", "1", "--proof", proof)
                        .err())
                .contains("there is more");
        assertThat(shown(0, dir))
                .startsWith("from: 0", "before: a\\x00", "entries: 1 (a limit has cut the scan short)");
        ends(0, "scan", dir, "a", "z", "--limit", "1", "--proof", proof);
        assertThat(shown(0, dir)).as("cut after its first key").contains("entries: 1 (a limit has cut the scan short)");

        ends(0, "get", dir, "c", "--proof", proof, "--text");
        assertThat(Path.of(proof)).content().startsWith("BEGIN-QUORATE-RECEIPT");
        assertThat(shown(0, dir)).contains("value: 3");
        Files.writeString(Path.of(proof), "{\"entries\": []}\n" + Files.readString(Path.of(proof)));
        assertThat(ends(2, "check-proof", dir, proof, "--strict").err()).contains("the text in braces may be forged");
        Files.writeString(
                Path.of(proof), ends(3, "get", dir, "b", "--proof", "-").out());
        assertThat(shown(3, dir)).containsExactly("absent: b");

        assertThat(ends(2, "scan", dir, "z", "a", "--proof", proof).err()).contains("the range is empty");
        assertThat(ends(2, "get", dir, "a", "--proof", founding).err()).contains("exists and is not a proof");
        assertThat(ends(2, "get", dir, "a", "--proof", proof + "-folder/a").err())
                .contains("an existing directory");
        assertThat(ends(2, "check-proof", dir, proof + "s").err()).contains("there is no proof");
        assertThat(ends(2, "get", dir, "a", "--text").err()).contains("needs --proof");
        assertThat(ends(2, "check-proof", proof, founding).err()).contains("not a proof");
        KvFolder other = KvFolder.create(temp.resolve("other"), Protocol.PBFT, Ports.next(1), 1);
        assertThat(ends(2, "check-proof", other.path().toString(), proof).err()).contains("another cluster");

        Path receipt = temp.resolve("put.receipt");
        ends(0, "put", dir, "a", "2", "--receipt", receipt.toString());
        assertThat(ends(2, "check-proof", dir, receipt.toString()).err()).contains("not of a successful get or scan");
        assertThat(ends(2, "get", dir, "a", "--proof", receipt.toString()).err())
                .contains("exists and is not a proof");
    }

    @Test
    void aProofHoldsNoOtherEntryAndIsNotTakenForItsValue() throws Exception {
        create(Protocol.PBFT, 1);
        start(0);
        ends(0, "put", dir, "neighbour", "secret");
        ends(
                0,
                "put",
                dir,
                "name",
                ends(0, "get", dir, "neighbour", "--proof", "-").out());

        ends(0, "get", dir, "name", "--proof", proof);

        assertThat(Path.of(proof)).binaryContent().asString(ISO_8859_1).doesNotContain("neighbour", "secret");
        assertThat(shown(0, dir)).first().isEqualTo("key: name");
        ends(0, "scan", dir, "n", "nb", "--proof", proof);
        assertThat(ends(0, "check-receipt", dir, proof).out())
                .contains("\"scan\"", "\"name\"")
                .doesNotContain("Bytes");
    }

    @Test
    @Tag("long")
    void aStoreProvesItsEntriesWhileItMigrates() throws Exception {
        create(Protocol.PBFT, 1);
        Files.delete(folder.storeFile());
        folder.permitFill();
        start(0);
        try (KvClient kv = folder.connect(folder.config(), 0)) {
            kv.fill(0, 4096, 1).get();
            kv.put(text("zebra"), text("here")).get();
            ends(0, "get", dir, "zebra", "--proof", proof);

            assertThat(kv.migrate().get()).isPositive();
            ends(0, "get", dir, "zebra", "--proof", proof);

            assertThat(kv.migrate().get()).isZero();
            ends(0, "get", dir, "zebra", "--proof", proof);
            assertThat(shown(0, dir)).contains("value: here");
        }
    }

    /** A faulty replica of release 1.0 could prove an absence in a map that was still being filled, with valid signatures. */
    @Test
    void aSavedProofNeedsTheMarkerOfAMigratedStore() throws Exception {
        Path sample = Path.of(ProofCommandTest.class.getResource("unmarked-map").toURI());

        assertThat(ends(
                                2,
                                "check-proof",
                                sample.resolve("cluster.yaml").toString(),
                                sample.resolve("sample.proof").toString())
                        .err())
                .contains("had not finished kv migrate");
    }
}
