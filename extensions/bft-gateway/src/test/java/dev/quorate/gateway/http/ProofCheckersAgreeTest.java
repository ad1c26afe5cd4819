package dev.quorate.gateway.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.core.Limit;
import dev.quorate.core.proof.ProofText;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.Entries;
import dev.quorate.objects.EntryProof;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.Prefix;
import dev.quorate.objects.Span;
import dev.quorate.objects.StoredMap;
import dev.quorate.objects.WatchRule;
import dev.quorate.objects.codec.Codec;
import dev.quorate.objects.codec.KeyCodec;
import dev.quorate.operator.OperatorCommand;
import dev.quorate.operator.cli.OneLineErrors;
import dev.quorate.operator.json.Json;
import dev.quorate.testing.Python;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.YearMonth;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;

/** Gives the same proofs to check-proof and to check_receipt.py. Apostrophes stand for quotes. */
@Tag("long")
class ProofCheckersAgreeTest {
    enum Hall {
        EAST,
        WEST
    }

    record Place(Hall hall, int shelf) {}

    record Times(Instant a, Duration b, LocalDate c, LocalTime d, LocalDateTime e, OffsetDateTime f, YearMonth g) {}

    record Scalars(boolean a, byte b, Short c, char d, Integer e, long f, UUID g) {}

    @SuppressWarnings("ArrayRecordComponent") // Arrays are among the types of keys.
    record Key(String text, BigDecimal number, byte[] bytes, Place place, Scalars scalars, Times times) {}

    interface Depot {
        void store(Place place, String goods);

        void file(Key key);
    }

    static final class Shelves implements Depot {
        private final StoredMap<Place, String> crates = new StoredMap<>(WatchRule.anyone());
        private final StoredMap<String, Place> places = new StoredMap<>(WatchRule.anyone());
        private final StoredMap<Key, Long> files = new StoredMap<>(WatchRule.anyone());

        @Override
        public void store(Place place, String goods) {
            crates.put(place, goods);
            places.put(goods, place);
        }

        @Override
        public void file(Key key) {
            files.put(key, 1L);
        }
    }

    private static final Entries<Place, String> CRATES =
            Entries.ofMap(Depot.class, "crates", Place.class, String.class);
    private static final Entries<String, Place> PLACES =
            Entries.ofMap(Depot.class, "places", String.class, Place.class);
    private static final Entries<Key, Long> FILES = Entries.ofMap(Depot.class, "files", Key.class, Long.class);

    /** Runs the script on each file, and turns its output and exit code into a line of JSON. */
    private static final String DRIVER = """
            import ast, base64, contextlib, io, json, sys
            def as_java(value):
                if isinstance(value, str) and any(0xd800 <= ord(c) <= 0xdfff for c in value):
                    return {"utf16Bytes": base64.b64encode(value.encode("utf-16-be", "surrogatepass")).decode()}
                return {name: as_java(each) for name, each in value.items()} if isinstance(value, dict) else value
            script = compile(open("../../docs/examples/check_receipt.py").read(), "check_receipt.py", "exec")
            cluster, *options = sys.argv[1:]
            for file in sys.stdin.read().splitlines():
                sys.argv = ["", cluster, file, *options]
                try:
                    with contextlib.redirect_stdout(io.StringIO()) as out:
                        exec(script, {"__name__": "__main__"})
                except SystemExit as end:
                    lines = [line.split(": ", 1) for line in out.getvalue().splitlines()]
                    facts = {line[0]: ast.literal_eval(line[1]) for line in lines if line[1:] and line[0] != "warning"}
                    print(json.dumps({**as_java(facts), "exit": end.code}, default=repr))
            """;

    private record Sample(Path file, int exit, JsonNode printed, String refusal) {}

    @TempDir
    private Path dir;

    private TestCluster cluster;
    private BftClient client;
    private Depot depot;
    private List<String> options = List.of();
    private final List<Sample> samples = new ArrayList<>();

    @BeforeEach
    void open() throws Exception {
        cluster = TestCluster.of(ProofCheckersAgreeTest::service)
                .limit(Limit.MAX_PAGE_ENTRIES, 3)
                .open();
        client = cluster.client(0);
        depot = ObjectClient.of(Depot.class, client);
        for (int shelf = -1; shelf < 4; shelf++) {
            depot.store(new Place(Hall.EAST, shelf), "tin " + shelf);
        }
        depot.store(new Place(Hall.WEST, 7), "tea");
    }

    @AfterEach
    void close() throws Exception {
        cluster.close();
    }

    @Test
    void bothShowTheSameRangesAndEntries() throws Exception {
        Prefix<Place> east = Prefix.of(Place.class, Hall.EAST);
        expect(
                CRATES.prove(client, Prefix.of(Place.class, Hall.WEST), Span.all())
                        .get(),
                "{'prefix':['WEST']}",
                true);
        expect(CRATES.prove(client, Span.all()).get(), "{'through':{'hall':'EAST','shelf':1}}", false);
        expect(PLACES.prove(client, Span.between("tea", "tin")).get(), "{'from':'tea','to':'tin'}", true);
        expect(PLACES.prove(client, Span.after("tin 2")).get(), "{'after':'tin 2'}", true);
        accept(0, CRATES.prove(client, east, Span.all()).get().encode());
        EntryProof rest =
                CRATES.prove(client, east, Span.after(new Place(Hall.EAST, 1))).get();
        assertThat(accept(0, rest.encode()).at("/range/after/shelf").asInt()).isEqualTo(1);
        accept(0, ("Hello\n" + rest.toText().replaceAll("(?m)^", "> ")).getBytes(UTF_8));
        assertThat(accept(0, receiptOf(rest)).at("/entries/0").has("keyBytes")).isTrue();

        EntryProof absence = PLACES.prove(client, Span.key("gold")).get();
        accept(3, absence.encode());
        accept(3, receiptOf(absence));
        accept(0, PLACES.prove(client, Span.between("a", "b")).get().encode());
        assertScriptAgrees();
    }

    @Test
    void bothReadEveryKeyTypeAlikeAndNoOtherSpelling() throws Exception {
        Random random = new Random(1);
        List<Scalars> scalars = List.of(
                new Scalars(false, Byte.MIN_VALUE, Short.MIN_VALUE, 'a', -1, Long.MIN_VALUE, new UUID(-2, 3)),
                new Scalars(
                        true,
                        Byte.MAX_VALUE,
                        Short.MAX_VALUE,
                        Character.MAX_VALUE,
                        1,
                        Long.MAX_VALUE,
                        new UUID(2, -3)));
        List<Times> times = List.of(
                new Times(
                        Instant.MIN,
                        Duration.ofNanos(-1),
                        LocalDate.MIN,
                        LocalTime.MIN,
                        LocalDateTime.MIN,
                        OffsetDateTime.MIN,
                        YearMonth.of(-5, 1)),
                new Times(
                        Instant.MAX,
                        Duration.ofMinutes(61),
                        LocalDate.MAX,
                        LocalTime.MAX,
                        LocalDateTime.MAX,
                        OffsetDateTime.MAX,
                        YearMonth.of(10_000, 12)));
        List<Key> keys = new ArrayList<>();
        for (String number : List.of("0.00", "1.50", "-1200", "-0.0070", "3E+40", "7E-200")) {
            keys.add(new Key(
                    keys.size() + "\0~\177\u00e9\u3ffe\u3fff\uffff\ud83d\ude00",
                    new BigDecimal(number),
                    new byte[] {0, 126, 127, -1},
                    new Place(Hall.WEST, Integer.MIN_VALUE),
                    scalars.get(keys.size() % 2),
                    times.get(keys.size() % 2)));
        }
        for (Key key : keys) {
            depot.file(key);
            JsonNode shown = accept(0, FILES.prove(client, Span.key(key)).get().encode());
            assertThat(shown.at("/entries/0/key/text").asString("")).isEqualTo(key.text());
        }

        // The replicas take any cursor within the range. Each of these differs from a key in one byte.
        EntryProof all = FILES.prove(client, Span.all()).get();
        byte[] read =
                all.receipt().orElseThrow().check(cluster.config()).operation().toArray();
        byte[] key = KeyCodec.encodeByClass(keys.get(3));
        for (int i = 1; i < key.length; i += i < 40 ? 2 : 7) {
            byte[] cursor = key.clone();
            cursor[i] ^= (byte) (1 << random.nextInt(8));
            Receipt receipt = client.readWithReceipt(Codec.bytesOf(out -> {
                        out.writeRawBytes(read, 0, 30); // QORTPAGE and two blocks of ten bytes.
                        out.writeUInt32NoTag(10 + cursor.length);
                        out.writeRawBytes(read, 9, 10);
                        out.writeRawBytes(cursor);
                        out.writeUInt32NoTag(1);
                    }))
                    .get();
            accept(0, proof(receipt.encode().toArray(), all.declarations().first()));
        }
        assertThat(samples)
                .map(sample ->
                        sample.printed().get("range").propertyNames().iterator().next())
                .contains("after", "fromBytes");
        assertScriptAgrees();
    }

    @Test
    void bothRefuseAlteredProofs() throws Exception {
        EntryProof tea = PLACES.prove(client, Span.key("tea")).get();
        byte[] receipt = receiptOf(tea);
        String own = tea.declarations().first();
        String other = "Depot.places StoredMap<String, Long>";
        accept(0, proof(receipt, own));
        refuse("declarations", proof(receipt));
        refuse("declarations", proof(receipt, own.replace("shelf", "price")));
        refuse("declarations", proof(receipt, other, own));
        refuse(
                "declarations",
                proof(receiptOf(PLACES.prove(client, Span.key("x")).get()), own));
        refuse("changed", proof(receipt, own, own));
        refuse("cut", Arrays.copyOf(tea.encode(), tea.encode().length - 1));
        refuse("cut", Arrays.copyOf(tea.encode(), 18));
        refuse(
                "not of a read",
                proof(client.invokeWithReceipt(new byte[3]).get().encode().toArray()));
        refuse("several", (tea.toText() + CRATES.prove(client, Span.all()).get().toText()).getBytes(UTF_8));

        byte[] forged = new String(receipt, ISO_8859_1).replace("WEST", "EAST").getBytes(ISO_8859_1);
        byte[] checksum =
                Digest.sha256(Arrays.copyOf(forged, forged.length - 32)).toArray();
        System.arraycopy(checksum, 0, forged, forged.length - 32, 32);
        refuse("too few signatures", proof(forged, own));
        assertScriptAgrees();
    }

    @Test
    void theScriptNamesTheRemedyForWhatOnlyTheCommandChecks() throws Exception {
        String text = PLACES.prove(client, Span.key("tea")).get().toText();
        Path answer = Files.writeString(dir.resolve("answer"), "{\"proof\":\"" + text.replace("\n", "\\n") + "\"}");
        samples.add(new Sample(answer, 2, null, "jq -r .proof"));
        byte[] tree = Files.readAllBytes(
                Path.of("../../bft-core/src/test/resources/dev/quorate/core/proof/version-1/pbft.proof"));
        byte[] ofEntries = proof(tree);
        ofEntries["QUORATE ENTRIES ".length()] = '1';
        for (byte[] binary : List.of(tree, ofEntries)) {
            for (byte[] form :
                    List.of(binary, ProofText.write(Bytes.wrap(binary)).getBytes(UTF_8))) {
                Path file = Files.write(dir.resolve("tree-" + samples.size()), form);
                samples.add(new Sample(file, 2, null, "with 'check-proof'"));
            }
        }
        assertScriptAgrees();
    }

    @Test
    void aDecisionThatUndoesAnEarlierCallWithdrawsAProof() throws Exception {
        EntryProof before = PLACES.prove(client, Span.key("tea")).get();
        List<Receipt> receipts = new ArrayList<>();
        ObjectClient.of(Depot.class, Receipt.collecting(client, receipts::add)).store(new Place(Hall.WEST, 8), "gold");
        long at = receipts.get(0).check(cluster.config()).position().value();
        // The recovery changes neither this read nor its result, so only the rule for states withdraws it.
        EntryProof after = PLACES.prove(client, Span.key("tea")).get();
        Path folder = cluster.folder().path();
        Path backup = dir.resolve("backup");
        cluster.awaitCaughtUp();
        cluster.killAll();
        CommandLine program =
                OperatorCommand.addTo(new CommandLine(new CheckersAgreeTest.Top()), ProofCheckersAgreeTest::service);
        assertThat(program.execute("backup", folder.toString(), backup.toString(), "--stores"))
                .isZero();
        assertThat(program.execute(
                        "recover",
                        folder.toString(),
                        backup.toString(),
                        "--refuse",
                        "0@" + at,
                        "--accept-changes",
                        "" + at))
                .isZero();
        try (Stream<Path> files = Files.list(folder)) {
            String decision = files.map(Path::toString)
                    .filter(file -> file.endsWith(".decision"))
                    .findFirst()
                    .orElseThrow();
            options = List.of("--no-strict", "--decision", decision);
        }

        accept(0, before.encode());
        refuse("withdrawn", after.encode());
        refuse("withdrawn", receiptOf(after));
        assertScriptAgrees();
    }

    private static ObjectService service() {
        return ObjectService.of(Depot.class, Shelves::new);
    }

    private static byte[] receiptOf(EntryProof proof) {
        return proof.receipt().orElseThrow().encode().toArray();
    }

    private static byte[] proof(byte[] receipt, String... declarations) {
        return Codec.bytesOf(out -> {
            out.writeRawBytes("QUORATE ENTRIES 2\n".getBytes(UTF_8));
            out.writeByteArrayNoTag(receipt);
            for (String declaration : declarations) {
                out.writeStringNoTag(declaration);
            }
        });
    }

    private void expect(EntryProof proof, String range, boolean isComplete) throws IOException {
        JsonNode shown = accept(0, proof.encode());
        assertThat(shown.get("range")).hasToString(range.replace('\'', '"'));
        assertThat(shown.get("complete").asBoolean()).isEqualTo(isComplete);
    }

    private JsonNode accept(int exit, byte[] content) throws IOException {
        return check(exit, content, "");
    }

    /** @param reason a part of the script's message */
    private void refuse(String reason, byte[] content) throws IOException {
        check(2, content, reason);
    }

    private JsonNode check(int exit, byte[] content, String refusal) throws IOException {
        Path file = Files.write(dir.resolve("sample-" + samples.size()), content);
        List<String> arguments = new ArrayList<>(
                List.of("check-proof", cluster.folder().configFile().toString(), file.toString()));
        arguments.addAll(options);
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int actual = OneLineErrors.in(new CommandLine(new OperatorCommand()))
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(arguments.toArray(String[]::new));
        assertThat(actual).as("%s: %s", file, err).isEqualTo(exit);
        JsonNode printed = Json.read(exit == 2 ? "{}" : out.toString());
        samples.add(new Sample(file, exit, printed, refusal));
        return printed;
    }

    private void assertScriptAgrees() throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Python.with("ecdsa, yaml"),
                "-Bc",
                DRIVER,
                cluster.folder().configFile().toString()));
        command.addAll(options);
        Path list = Files.write(
                dir.resolve("files"),
                samples.stream().map(sample -> sample.file().toString()).toList());
        Process script = new ProcessBuilder(command)
                .redirectInput(list.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(script.getInputStream().readAllBytes(), UTF_8);
        assertThat(script.waitFor()).as(output).isZero();
        List<String> lines = output.lines().toList();
        assertThat(lines).hasSameSizeAs(samples);
        for (int i = 0; i < lines.size(); i++) {
            Sample sample = samples.get(i);
            JsonNode shown = Json.read(lines.get(i));
            if (sample.exit() == 2) {
                assertThat(shown.get("exit").asString(""))
                        .startsWith("refused: ")
                        .contains(sample.refusal());
                continue;
            }
            assertThat(shown.get("exit")).as(lines.get(i)).hasToString(String.valueOf(sample.exit()));
            for (String member : List.of("collection", "range", "entries", "complete", "client", "index")) {
                assertThat(shown.path(member))
                        .as("%s of %s", member, sample.file())
                        .hasToString(sample.printed().path(member).toString());
            }
        }
    }
}
