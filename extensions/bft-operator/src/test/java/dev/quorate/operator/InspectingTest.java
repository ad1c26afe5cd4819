package dev.quorate.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClientId;
import dev.quorate.core.proof.ProofText;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.EntryProof;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.Prefix;
import dev.quorate.objects.Span;
import dev.quorate.objects.StoredMap;
import dev.quorate.operator.cli.JsonText;
import dev.quorate.operator.cli.OneLineErrors;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The commands of the pages on receipts, proofs and the journal. Apostrophes stand for quotes in what they print. */
class InspectingTest {
    @RegisterExtension
    final TestCluster cluster = TestCluster.of(Depot::service)
            .clients(2)
            .clientNames("acme", "beta")
            .build();

    @TempDir
    private Path dir;

    @Command(name = "depot")
    static final class Top {}

    static String run(int exitCode, Object... args) {
        return run(Depot::service, exitCode, args);
    }

    private static String run(Supplier<ObjectService> service, int exitCode, Object... args) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);
        int ended = OneLineErrors.in(OperatorCommand.addTo(new CommandLine(new Top()), service))
                .setOut(out)
                .setErr(out)
                .execute(Stream.of(args).map(String::valueOf).toArray(String[]::new));
        assertThat(ended).as("%s", text).isEqualTo(exitCode);
        return text.toString().replace('"', '\'');
    }

    private String check(int exitCode, String noun, String content) throws IOException {
        return run(
                exitCode,
                "check-" + noun,
                cluster.folder().configFile(),
                Files.writeString(dir.resolve(noun), content));
    }

    private String export(int exitCode, Path file) {
        return run(exitCode, "export-journal", cluster.folder().path(), file);
    }

    private static Depot.Place east(int shelf) {
        return new Depot.Place(Depot.Hall.EAST, shelf);
    }

    static void store(BftClient client, int shelf, String goods) throws Depot.TakenException {
        ObjectClient.of(Depot.class, client).store(east(shelf), new Depot.Crate(goods, 500));
    }

    private static void assertInGuide(String page, String printed) throws IOException {
        String general = printed.replaceAll("('(?:time|position|cluster|inputs|journalBeganAt)': ?)'[^']*'", "$1'…'")
                .replaceAll("('signers': |'receipts':)\\[.*]", "$1[…]");
        assertThat(Files.readString(Path.of("../../docs", page)))
                .contains("```json\n" + general.replace('\'', '"') + "```");
    }

    @Test
    @Tag("long")
    void theCommandsPrintWhatTheGuideShows() throws Exception {
        List<Receipt> receipts = new CopyOnWriteArrayList<>();
        store(Receipt.collecting(cluster.client(1), receipts::add), 7, "tin");
        assertInGuide("build/receipts.md", check(0, "receipt", receipts.get(0).toText()));
        assertInGuide("build/proofs.md", check(0, "proof", prove(Span.key(east(7)))));
        export(0, dir.resolve("export"));
        assertInGuide(
                "operate/journal-exports.md",
                Files.readString(dir.resolve("export")).replace('"', '\''));
        assertInGuide(
                "build/auditing.md",
                run(
                        0,
                        "check-journal",
                        cluster.folder().path(),
                        dir.resolve("export"),
                        Exports.untilItsEnd(dir.resolve("export"))));
        assertInGuide(
                "build/auditing.md",
                run(0, "dump-backup", backUp(), "--cluster", cluster.folder().path()));
    }

    @Test
    @Tag("long")
    void aReceiptShowsEachOutcomeUnlessItIsAltered() throws Exception {
        List<Receipt> receipts = new CopyOnWriteArrayList<>();
        BftClient client = Receipt.collecting(cluster.client(1), receipts::add);
        store(client, 7, "tin\033[2J\u009b");
        assertThatThrownBy(() -> store(client, 7, "tea")).hasMessage("taken");
        assertThat(check(0, "receipt", receipts.get(0).toText())).contains("tin\\u001B[2J\\u009B");
        assertThat(check(3, "receipt", receipts.get(1).toText()))
                .contains("'threw'", "{'TakenException':[7]}", "'reason': 'taken'");
        assertThat(check(
                        3,
                        "receipt",
                        client.invokeWithReceipt(new byte[3]).get().toText()))
                .contains("'callBytes': 'AAAA'", "'refused'");

        assertThat(check(2, "receipt", "{\"detail\":\"level 4\"}")).contains("only a problem: level 4");

        check(
                0,
                "receipt",
                "```\n{\"result\":\"500\",\"receipt\":\""
                        + receipts.get(0).toText().replace("\n", "\\n") + "\"}\n```");

        byte[] forged = receipts.get(1).encode().toArray();
        forged[new String(forged, StandardCharsets.ISO_8859_1).indexOf("taken")]++;
        assertThat(check(2, "receipt", ProofText.write(Bytes.wrap(forged), "receipt")))
                .contains("checksum");
        int end = forged.length - Digest.LENGTH;
        ByteBuffer.wrap(forged)
                .put(end, Digest.sha256(Bytes.wrap(forged, 0, end)).toArray());
        assertThat(check(2, "receipt", ProofText.write(Bytes.wrap(forged), "receipt")))
                .contains("signature")
                .doesNotContain("Depot");
    }

    @Test
    @Tag("long")
    void proofsAndBackupsOfRetiredKeysAreDoubted() throws Exception {
        store(cluster.client(0), 7, "tin");
        Path folder = cluster.folder().path();
        Path first = Files.copy(cluster.folder().configFile(), dir.resolve("first.yaml"));
        Path backup = backUp(); // Of an epoch's first state, which only a handover signs.
        store(cluster.client(0), 8, "tea");
        Path proof = Files.writeString(dir.resolve("proof"), prove(Span.key(east(7))));
        String history = "--history=" + cluster.folder().historyDirectory();
        run(0, "check-proof", first, proof, history, "--strict");
        run(0, "verify-backup", backup, "--cluster", first, history, "--strict");

        run(0, "keys", "rotate", folder, "all");
        assertThat(run(0, "check-proof", first, proof, history, "--no-strict"))
                .startsWith("{\n  'warnings': ['a read of epoch 1 may be forged");
        assertThat(run(2, "check-proof", first, proof, history)).doesNotContain("'tin'");
        for (String command : List.of("verify-backup", "dump-backup")) {
            assertThat(run(0, command, backup, "--cluster", first, history, "--no-strict")
                            .lines())
                    .first()
                    .asString()
                    .contains("warning", "may be forged");
            assertThat(run(2, command, backup, "--cluster", first, history)).hasLineCount(1);
        }
    }

    private Path backUp() throws IOException, InterruptedException {
        cluster.change(change -> change.mayBackUp(new ClientId(0), true));
        cluster.client(0).backUp(dir.resolve("backup"));
        return dir.resolve("backup");
    }

    @Test
    @Tag("long")
    void timersAndUnreadCallsAppear() throws Exception {
        store(cluster.client(1), 7, "milk");
        assertThat(run(0, "dump-backup", backUp(), "--cluster", cluster.folder().path()))
                .contains("'Depot.spoiling','key':{'hall':'EAST','shelf':7},'value':'20");
        cluster.advance(Duration.ofHours(2));
        assertThatThrownBy(cluster.client(1).invoke(new byte[3])::get).hasMessageContaining("no such method");
        export(0, dir.resolve("export"));
        assertThat(Files.readString(dir.resolve("export")).replace('"', '\''))
                .contains(
                        "'timer':true,'method':'Depot.spoiling','arguments':[{'hall':'EAST','shelf':7}],'outcome':'returned'",
                        "'callBytes':'AAAA','outcome':'refused'");
    }

    @Test
    @Tag("long")
    void anAnswerMustShowTheEntriesOfItsProof() throws Exception {
        store(cluster.client(0), 7, "tin");
        EntryProof proof = Depot.CRATES.prove(cluster.client(0), Span.all()).get();
        String entry = "{'key':{'hall':'EAST','shelf':7},'value':{'goods':'tin','grams':'500'}}";
        String answer = "{'position':'%d','entries':[%s],'complete':true,'proof':%s}"
                .formatted(proof.check(cluster.config()).position().value(), entry, JsonText.of(proof.toText()));
        assertThat(checkAnswer(0, answer)).doesNotContain("answerVerified");
        for (String other :
                List.of("", entry + "," + entry, "{}", entry.replace("500", "5"), entry.replace("EAST", "WEST"))) {
            assertThat(checkAnswer(2, answer.replace(entry, other))).contains("'entries' contradicts");
        }
        assertThat(checkAnswer(0, answer.replace("'500'", "{'kilos':'0.5'}"))).contains("'answerVerified': false");
        checkAnswer(2, answer.replace("'position':'", "'position':'1"));
        assertThat(checkAnswer(0, answer.replace("'EAST'", "'ORIENT'").replace("'500'", "'500','memo':null")))
                .contains("'answerVerified': false");

        String converted = answer.replace("'500'", "'0.5'");
        assertThat(checkWithConverter(0, converted)).contains("'answerVerified': false");
        for (String other : List.of(converted.replace("'shelf':7", "'shelf':8"), answer.replace(entry, "{}"))) {
            assertThat(checkWithConverter(2, other)).contains("'entries' contradicts");
        }
    }

    /** Checks an answer that is a contradiction to a program without the converter. */
    private String checkWithConverter(int exitCode, String answer) throws IOException {
        checkAnswer(2, answer);
        return run(
                () -> ObjectService.of(Depot.class, InKilos::new),
                exitCode,
                "check-proof",
                "--no-strict",
                cluster.folder().path(),
                dir.resolve("proof"));
    }

    /** A later version, whose entries need a converter. */
    static final class InKilos implements Depot {
        private final StoredMap<Place, Double> crates = new StoredMap<>();

        @Override
        public long store(Place place, Crate crate) {
            crates.put(place, crate.grams() / 1000.0);
            return 0;
        }
    }

    private String checkAnswer(int exitCode, String answer) throws IOException {
        Path file = Files.writeString(dir.resolve("proof"), answer.replace('\'', '"'));
        return run(exitCode, "check-proof", "--no-strict", cluster.folder().configFile(), file);
    }

    private String prove(Span<Depot.Place> span) {
        return Depot.CRATES.prove(cluster.client(0), span).join().toText();
    }

    @Test
    @Tag("long")
    void aProofNamesItsRangeEvenWithoutEntries() throws Exception {
        store(cluster.client(0), 7, "tin");
        assertThat(check(3, "proof", prove(Span.key(east(8)))))
                .contains("Depot.crates", "'through':{'hall':'EAST','shelf':8}", "'entries': []");
        assertThat(new Terminal()
                        .expect(
                                3,
                                "check-proof",
                                cluster.folder().path().toString(),
                                dir.resolve("proof").toString()))
                .contains("fromBytes");
        assertThat(check(0, "proof", prove(Span.all()))).contains("'range': {}", "tin");
        assertThat(check(0, "proof", prove(Span.after(east(1)).before(east(9)))))
                .contains("{'after':{'hall':'EAST','shelf':1},'to':{'hall':'EAST','shelf':9}}");
        EntryProof hall = Depot.CRATES
                .prove(cluster.client(0), Prefix.of(Depot.Place.class, Depot.Hall.EAST), Span.all())
                .get();
        assertThat(check(0, "proof", hall.toText())).contains("{'prefix':['EAST']}");

        byte[] renamed = hall.encode();
        renamed[new String(renamed, StandardCharsets.ISO_8859_1).lastIndexOf("grams")]++;
        assertThat(check(2, "proof", ProofText.write(Bytes.wrap(renamed)))).contains("declarations are not those");
    }

    @Test
    @Tag("long")
    void aDumpHasAllEntriesInOrderAndEndsOnlyIfItsBackupIsWhole() throws Exception {
        List<String> expected = new ArrayList<>();
        for (int shelf = 0; shelf < 40; shelf++) {
            String goods = "x".repeat(shelf % 3 * 900);
            store(cluster.client(0), shelf, goods);
            expected.add("{'collection':'Depot.crates','key':{'hall':'EAST','shelf':" + shelf + "},'value':{'goods':'"
                    + goods + "','grams':'500'}}");
        }
        Path backup = backUp();
        assertThat(run(0, "dump-backup", backup, "--cluster", cluster.folder().path())
                        .lines())
                .containsSequence(expected);
        Files.write(backup, Arrays.copyOf(Files.readAllBytes(backup), (int) Files.size(backup) - 1));
        assertThat(run(2, "dump-backup", backup, "--cluster", cluster.folder().path()))
                .doesNotContain("'laterBatches'");
    }
}
