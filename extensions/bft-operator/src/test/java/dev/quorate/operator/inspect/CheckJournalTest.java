package dev.quorate.operator.inspect;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.CallKey;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Epoch;
import dev.quorate.core.Limit;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.Versions;
import dev.quorate.core.message.Answer;
import dev.quorate.core.message.Origin;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.Statement;
import dev.quorate.core.proof.ReceiptContent;
import dev.quorate.core.receipt.ClusterHistory;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.journal.Journal;
import dev.quorate.objects.journal.JournalEntry;
import dev.quorate.objects.journal.store.Chain;
import dev.quorate.objects.journal.store.EntryBytes;
import dev.quorate.objects.journal.store.JournalHead;
import dev.quorate.objects.journal.store.JournalRead;
import dev.quorate.objects.journal.store.StoredEntry;
import dev.quorate.operator.Depot;
import dev.quorate.operator.OperatorCommand;
import dev.quorate.operator.cli.JsonText;
import dev.quorate.operator.cli.LineSource;
import dev.quorate.operator.cli.OneLineErrors;
import dev.quorate.testing.ClusterKeys;
import dev.quorate.testing.OldLevels;
import dev.quorate.testing.Programs;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/**
 * The sample is one run of {@code export-journal}, with small results. Never write it again. Entries 0 and 1 had expired, and the
 * others have returned, thrown, been refused, exceeded a result, or come from a timer.
 */
class CheckJournalTest {
    private static final Path SAMPLE = Path.of("src/test/resources/export-1");

    @TempDir
    private Path dir;

    private Path trusted = SAMPLE.resolve("cluster.yaml");
    private ClusterKeys keys;

    private static List<String> sample() throws IOException {
        return Files.readAllLines(SAMPLE.resolve("journal.jsonl"));
    }

    private String check(int exitCode, String content) throws IOException {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);
        int ended = OneLineErrors.in(new CommandLine(new CheckJournalCommand()))
                .setOut(out)
                .setErr(out)
                .execute(
                        "--no-strict",
                        trusted.toString(),
                        Files.writeString(dir.resolve("export"), content).toString());
        assertThat(ended).as("%s", text).isEqualTo(exitCode);
        return text.toString().replace("\"", "");
    }

    private String checkEdited(int exitCode, Consumer<List<String>> edit) throws IOException {
        List<String> lines = new ArrayList<>(sample());
        edit.accept(lines);
        return check(exitCode, String.join("\n", lines));
    }

    private static String withoutReceipts(String line) {
        return line.replaceFirst(",\"receipts\":.*", "}");
    }

    @Test
    void theSampleIsValidAlsoAsAnEditorSavesIt() throws IOException {
        assertThat(checkEdited(4, lines -> {}))
                .contains("verified: 7", "expired: 2", "unsigned: 0")
                .isEqualTo(check(4, "\uFEFF" + String.join("\r\n\r\n", sample()).replace("\":", "\": ")));
    }

    @Test
    void noLineCanBeRemovedDuplicatedOrMoved() throws IOException {
        for (int i = 0; i < sample().size(); i++) {
            int at = i;
            assertThat(checkEdited(2, lines -> lines.remove(at))).contains("missing");
            assertThat(checkEdited(2, lines -> lines.add(at, lines.get(at))))
                    .contains("line " + (at + 2) + ": expected");
            checkEdited(2, lines -> Collections.swap(lines, at, (at + 1) % lines.size()));
            checkEdited(2, lines -> lines.subList(at, lines.size()).clear());
            checkEdited(2, lines -> lines.subList(0, at + 1).clear());
        }
    }

    @Test
    void linesMustShowExactlyWhatIsSigned() throws IOException {
        String whole = String.join("\n", sample());
        for (String timer : List.of("true", "\"false\"", "false,\"paid\":true")) {
            assertThat(check(2, whole.replace("\"timer\":false", "\"timer\":" + timer)))
                    .contains("line 2: entry 2 differs");
        }
        assertThat(check(2, whole.replace("\"timer\":", "\"timer\":true,\"timer\":")))
                .contains("not a whole entry");
        assertThat(check(2, whole.replace("\"threw\"", "\"returned\""))).contains("entry 3 differs");
        assertThat(check(2, whole.replace("\"receipts\":[\"", "\"receipts\":[\"?")))
                .contains("Base64");
        assertThat(check(2, whole.replaceAll("(\"receipts\":\\[\"[^\"]*\"),.*", "$1]}")))
                .contains("do not show one page");
    }

    @Test
    void linesWithoutReceiptsNeverPass() throws IOException {
        assertThat(checkEdited(3, lines -> lines.set(0, withoutReceipts(lines.get(0)))))
                .doesNotContain("unsigned: 0");
        assertThat(checkEdited(2, lines -> lines.replaceAll(CheckJournalTest::withoutReceipts)))
                .contains("no signed page");
        assertThat(checkEdited(
                        2, lines -> lines.subList(1, lines.size()).replaceAll(CheckJournalTest::withoutReceipts)))
                .contains("has no receipts");
    }

    @Test
    void onlyTheReplicasAnswerToThatReadIsAPage() throws Exception {
        playReplicas();
        Bytes reply = reply(0, 1, 1);
        ExportPage page = page(0, 0, reply);
        check(0, text(page));
        for (Receipt other : List.of(
                sign(0, Bytes.wrap("echo".getBytes(UTF_8)), Result.ok(reply)),
                sign(
                        0,
                        Bytes.wrap(ByteBuffer.wrap(read(0).toArray())
                                .putLong(16, 1)
                                .array()),
                        Result.ok(reply)),
                sign(0, read(1), Result.ok(reply)),
                sign(0, read(0), Result.refused(reply)),
                sign(0, read(0), Result.ok(Bytes.EMPTY)))) {
            assertThat(check(
                            2, text(new ExportPage(page.cluster(), 0, page.content(), page.entries(), List.of(other)))))
                    .contains("do not show one page");
        }
        trust(ClusterKeys.of(4, 1).config().toBuilder()
                .clusterId(keys.clusterId())
                .build());
        assertThat(check(2, text(page))).contains("forged");
    }

    @Test
    void epochsNeverGoBack() throws Exception {
        playReplicas();
        check(0, text(page(0, 0, reply(0, 1, 2))) + text(page(1, 1, reply(1, 1, 2))));
        assertThat(check(2, text(page(1, 0, reply(0, 1, 2))) + text(page(0, 1, reply(1, 1, 2)))))
                .contains("follows one of epoch 1");
    }

    @Test
    void resumingFindsForgedPagesAndEntriesThatARecoveryHasChanged() throws Exception {
        playReplicas();
        ExportPage page = page(0, 0, reply(0, 1, 1));
        ClusterConfig later = keys.config().toBuilder()
                .epoch(new Epoch(1, 0, new SequenceNumber(128), Digest.sha256(Bytes.EMPTY)))
                .build();
        resume(text(page), later, page.content());
        assertThatThrownBy(() -> resume(text(page), later, undecodable())).hasMessageContaining("a different history");

        Journal.Page expired = new Journal.Page(List.of(), 1, 1, 1);
        ClusterConfig honest = ClusterKeys.of(4, 1).config().toBuilder()
                .clusterId(keys.clusterId())
                .build();
        assertThatThrownBy(() -> resume(text(page), honest, expired)).hasMessageContaining("forged");
        assertThat(resume(text(page), later, expired).unconfirmed()).isOne();
    }

    @Test
    void resumingAcceptsAnUndecodableCallAsRelease84570080WroteIt() throws Exception {
        playReplicas();
        String line = ("{'cluster':'" + keys.clusterId().toHex()
                        + "','exportEpoch':'0','number':'0','position':'1','time':'1970-01-01T00:00:00Z',"
                        + "'client':0,'clientName':null,'serviceVersion':0,'timer':false,'method':'A.b','callBytes':'AQ==','outcome':'answered','resultBytes':'AQ=='}")
                .replace('\'', '"');
        resume(line, keys.config(), undecodable());
        assertThatThrownBy(() -> resume(line.replace("AQ==", "AA=="), keys.config(), undecodable()))
                .hasMessageContaining("entry 0 differs");
    }

    private static Journal.Page undecodable() {
        Bytes one = Bytes.fromHex("01");
        return new Journal.Page(
                List.of(new JournalEntry(
                        0,
                        new SequenceNumber(1),
                        Instant.EPOCH,
                        new ClientId(0),
                        Optional.empty(),
                        0,
                        false,
                        "A.b",
                        one,
                        Bytes.EMPTY,
                        CallKey.Outcome.Kind.RETURNED,
                        one)),
                0,
                1,
                1);
    }

    private ResumeChecker resume(String export, ClusterConfig current, Journal.Page journal) throws IOException {
        ResumeChecker checker = new ResumeChecker(dir, current, ClusterHistory.of(current), from -> journal);
        new ExportReader(
                        new LineSource(dir, new ByteArrayInputStream(export.getBytes(UTF_8))),
                        Optional.of(current.clusterId()),
                        checker)
                .forEach(line -> {});
        return checker;
    }

    @Test
    @Tag("long")
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void aMillionEntriesPassInASmallHeapAndAnEndlessLineIsRefused() throws Exception {
        playReplicas();
        Path file = dir.resolve("large");
        try (Writer out = Files.newBufferedWriter(file)) {
            for (int from = 0; from < 1_000_000; from += 1250) {
                out.write(text(page(0, from, reply(from, 1250, 1_000_000))));
            }
        }
        assertThat(checkInSmallHeap(0, file)).contains("\"verified\": \"1000000\"");
        try (Writer out = Files.newBufferedWriter(file)) {
            for (int mib = 0; mib < 129; mib++) {
                out.write("x".repeat(1 << 20));
            }
        }
        assertThat(checkInSmallHeap(2, file)).contains("line 1: it has more than");
    }

    @Test
    @Tag("long")
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void aMillionChainedEntriesPassInASmallHeap() throws Exception {
        playReplicas();
        EntryBytes plain = page(0, 0, reply(0, 1, 1)).entries().get(0).bytes();
        Bytes inputs = Bytes.wrap(new byte[29]);
        Supplier<Stream<StoredEntry>> entries = () -> Stream.iterate(
                        plain.chained(Chain.START, inputs).decode(0),
                        last -> plain.chained(last.link(), inputs)
                                .decode(last.content().number() + 1))
                .limit(1_000_000);
        JournalHead end = new JournalHead(
                0,
                1_000_000,
                Instant.EPOCH,
                entries.get().reduce((first, last) -> last).orElseThrow().link());
        SignedHead head = new SignedHead(sign(0, JournalHead.CALL, Result.ok(end.encode())), 0, end);
        ChainFormat format = new ChainFormat(keys.clusterId().toHex());
        Path file = dir.resolve("large");
        try (PrintWriter out = new PrintWriter(Files.newBufferedWriter(file))) {
            entries.get()
                    .forEach(entry ->
                            out.println(JsonText.of(format.next(new ExportLine.Disclosed(entry, false), head))));
        }

        assertThat(checkInSmallHeap(0, file)).contains("\"verified\": \"1000000\"");
    }

    /** The entry is as large as the default limits allow for arguments and result together, and JSON triples its text. */
    @ParameterizedTest
    @CsvSource({"5, 8", "6, 6"})
    @Tag("long")
    void anEntryOfTwoMibPassesInASmallHeap(int level, int lineMib) throws Exception {
        Path file = dir.resolve("large");
        try (TestCluster cluster = TestCluster.of(() -> OldLevels.writingAt(level, 1, Depot.service()))
                .versions(new Versions(Versions.oldestLevel(), 0))
                .limit(Limit.MAX_OPERATION_BYTES, 2_200_000)
                .open()) {
            Depot depot = ObjectClient.of(Depot.class, cluster.client(1));
            Depot.Place place = new Depot.Place(Depot.Hall.EAST, 1);
            depot.store(place, new Depot.Crate("tin", 1));
            assertThatThrownBy(() -> depot.store(place, new Depot.Crate("é".repeat(1 << 20), 1)))
                    .hasMessage("taken");
            new CommandLine(new ExportJournalCommand())
                    .execute(cluster.folder().path().toString(), file.toString());
            trust(cluster.config());
        }
        assertThat(Files.size(file)).isGreaterThan((long) lineMib << 20);
        checkInSmallHeap(0, file);

        String members =
                IntStream.range(0, 900_000).mapToObj(i -> "\"" + i + "\":0").collect(Collectors.joining(",", "{", "}"));
        assertThat(checkInSmallHeap(2, Files.writeString(file, members))).contains("not a whole entry");
    }

    @Test
    @Tag("long")
    void aLineThatOutgrowsTheHeapIsRefused() throws Exception {
        trusted = SAMPLE.resolveSibling("export-2").resolve("cluster.yaml");
        String wide = Files.readAllLines(trusted.resolveSibling("journal.jsonl"))
                .get(0)
                .replace("\"arguments\":[", "\"arguments\":[" + "0,".repeat(4_000_000));
        assertThat(checkInSmallHeap(2, Files.writeString(dir.resolve("wide"), wide)))
                .contains("line 1", "-Xmx");
    }

    @Test
    @Tag("long")
    void theValuesOfAnUnsignedLineNeedNoHeap() throws Exception {
        List<String> lines = new ArrayList<>(sample());
        lines.set(0, withoutReceipts(lines.get(0)).replace("}", ",\"result\":[" + "0,".repeat(1_000_000) + "0]}"));
        checkInSmallHeap(3, Files.write(dir.resolve("wide"), lines));
    }

    private String checkInSmallHeap(int exitCode, Path file) throws Exception {
        Process process = Programs.java(
                        OperatorCommand.class,
                        List.of("-Xmx128m"),
                        "check-journal",
                        "--no-strict",
                        trusted.toString(),
                        file.toString())
                .redirectErrorStream(true)
                .start();
        String printed = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as("%s", printed).isEqualTo(exitCode);
        return printed;
    }

    private void playReplicas() throws IOException {
        keys = ClusterKeys.of(4, 1);
        trust(keys.config());
    }

    private void trust(ClusterConfig config) throws IOException {
        trusted = Files.writeString(dir.resolve("cluster.yaml"), config.toYaml());
    }

    private static Bytes read(long from) {
        return new JournalRead.PageAssembler(from).nextCall();
    }

    /** A reply with copies of the sample's first entry. */
    private static Bytes reply(long from, int count, long end) throws Exception {
        String receipt = (String) ((List<?>) JsonText.read(sample().get(0)).get(ExportPage.RECEIPTS)).get(0);
        ByteBuffer in = ByteBuffer.wrap(
                ReceiptContent.decode(Bytes.wrap(Base64.getMimeDecoder().decode(receipt)))
                        .outcome()
                        .result());
        int length = (int) (16 + in.getLong(16) + in.getLong(24));
        ByteBuffer out = ByteBuffer.allocate(16 + count * length).putLong(from).putLong(end);
        while (out.hasRemaining()) {
            out.put(in.slice(16, length));
        }
        return Bytes.wrap(out.array());
    }

    private ExportPage page(int epoch, long from, Bytes reply) throws Exception {
        return ExportPage.of(List.of(sign(epoch, read(from), Result.ok(reply))));
    }

    private Receipt sign(int epoch, Bytes call, Result result) throws Exception {
        Origin origin = new Origin(new SequenceNumber(1), 0, Instant.EPOCH, 0, Optional.empty());
        Result stated = new Statement(origin, new ClientId(0), Digest.sha256(call), result).toResult();
        byte[] signed = Statement.signedBytes(
                keys.clusterId(), epoch, Answer.byDigest(stated).digest());
        List<ReceiptContent.Signature> signatures = new ArrayList<>();
        for (int replica = 0; replica <= keys.config().f(); replica++) {
            signatures.add(new ReceiptContent.Signature(
                    replica,
                    Bytes.wrap(SignatureScheme.named(SignatureScheme.DEFAULT)
                            .signer(keys.replica(replica).key())
                            .sign(signed))));
        }
        return Receipt.decode(
                new ReceiptContent(keys.clusterId(), epoch, call, stated.value(), signatures, List.of()).encode());
    }

    private static String text(ExportPage page) {
        StringWriter out = new StringWriter();
        for (int i = 0; i < page.lineCount(); i++) {
            JsonText.write(page.line(i), out);
            out.write('\n');
        }
        return out.toString();
    }
}
