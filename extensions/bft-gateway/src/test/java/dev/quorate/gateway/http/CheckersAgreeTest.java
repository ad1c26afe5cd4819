package dev.quorate.gateway.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.CallKey;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.Versions;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.crypto.Bytes;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.ReadOnly;
import dev.quorate.objects.call.RemoteMethod;
import dev.quorate.objects.codec.Codecs;
import dev.quorate.objects.codec.HostileRandom;
import dev.quorate.objects.evolution.KnownAs;
import dev.quorate.objects.evolution.SinceVersion;
import dev.quorate.objects.journal.JournalRules;
import dev.quorate.operator.OperatorCommand;
import dev.quorate.operator.cli.OneLineErrors;
import dev.quorate.operator.json.Json;
import dev.quorate.testing.OldLevels;
import dev.quorate.testing.Programs;
import dev.quorate.testing.Python;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.YearMonth;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;

/** Gives the same answers of a gateway to check-receipt and to check_receipt.py. Apostrophes stand for quotes. */
@Tag("long")
class CheckersAgreeTest {
    sealed interface Pay {}

    @KnownAs("Plastic")
    record Card(@KnownAs("digits") String number, Optional<Optional<Long>> limit) implements Pay {}

    enum Cash implements Pay {
        COINS,
        @KnownAs("BILLS")
        NOTES
    }

    sealed interface State {}

    record Open() implements State {}

    record Invoice(String buyer, long cents, int items, boolean isPaid, List<BigDecimal> prices) {}

    record Numbers(boolean a, byte b, Short c, char d, int e, long f, float g, Double h, BigInteger i, BigDecimal j) {}

    record Times(
            Instant a,
            Duration b,
            LocalDate c,
            LocalTime d,
            LocalDateTime e,
            OffsetDateTime f,
            YearMonth g,
            Period h) {}

    record All(
            Numbers numbers,
            Times times,
            List<Pay> pays,
            SortedMap<String, byte[]> named,
            Map<UUID, Set<Cash>> keyed) {}

    record Sale(String buyer, long cents, @SinceVersion(1) Optional<Cash> cash) {}

    @KnownAs("Sale")
    record OldSale(String buyer, long cents) {}

    @KnownAs("Sale")
    record NewSale(
            String buyer,
            long cents,
            @SinceVersion(1) Optional<Cash> cash,
            @SinceVersion(2) Optional<String> memo) {}

    @KnownAs("Denied")
    static final class DeniedException extends Exception {
        private static final long serialVersionUID = 1;
        final long lacking;

        DeniedException(String message, long lacking) {
            super(message);
            this.lacking = lacking;
        }
    }

    interface Shop {
        default Sale sell(String buyer, long cents) throws DeniedException {
            if (cents > 100) {
                throw new DeniedException("no funds: " + buyer, cents - 100);
            }
            return new Sale(buyer.strip(), cents, Optional.of(Cash.COINS));
        }

        @ReadOnly
        default All echo(All all) {
            return all;
        }

        default Invoice invoice() {
            return new Invoice("ann b", 900, 7, true, List.of(new BigDecimal("1.50"), BigDecimal.TEN));
        }

        default State state() {
            return new Open();
        }

        default Map<Cash, Double> till() {
            return Map.of(Cash.COINS, 1.5, Cash.NOTES, 2.5);
        }

        default Pay card() {
            return new Card("12", Optional.empty());
        }

        default All sample(int seed) {
            return Codecs.of(All.class).sample(seed % 4 == 0 ? new Random(seed) : new HostileRandom(seed));
        }
    }

    @KnownAs("Shop")
    public interface OldShop {
        OldSale sell(String buyer, long cents);

        void gone();
    }

    @KnownAs("Shop")
    public interface NewShop {
        NewSale sell(String buyer, long cents);
    }

    static final class Till implements Shop {}

    /** Prints a line of JSON for each file. */
    private static final String DRIVER = """
            import sys
            sys.path.insert(0, "../../docs/examples")
            from check_receipt import *
            for file in sys.argv[2:]:
                try:
                    data, answer = unwrap(open(file, "rb").read())
                    print(json.dumps(check(Cluster(open(sys.argv[1])), data, answer=answer, strict=False), default=repr))
                except ValueError:
                    print("{}")
            """;

    private static final String STRICT_DRIVER = """
            import sys
            sys.path.insert(0, "../../docs/examples")
            from check_receipt import *
            cluster = Cluster(open(sys.argv[1]))
            for file in sys.argv[2:]:
                try:
                    doubts = []
                    data, answer = unwrap(open(file, "rb").read(), doubts.append)
                    check(cluster, data, answer=answer, doubts=doubts)
                    print("passes")
                except ValueError:
                    print("refused")
            """;

    @TempDir
    private Path dir;

    private TestCluster cluster;
    private final List<Path> files = new ArrayList<>();
    private final List<JsonNode> printed = new ArrayList<>();

    private void open(Protocol protocol) {
        open(protocol, Versions.newestLevel(), CheckersAgreeTest::service);
    }

    private void open(Protocol protocol, int level, Supplier<ReplicatedService> service) {
        cluster = TestCluster.of(service)
                .protocol(protocol)
                .limit(Limit.MAX_RESULT_BYTES, 700_000)
                .versions(new Versions(level, 1))
                .open();
    }

    private String post(Class<?> type, String method, String body) throws IOException {
        try (Loopback gateway = new Loopback(cluster.connect(0), type)) {
            return gateway.exchange("/" + type.getSimpleName() + "/" + method + "/receipt", Loopback.TOKEN, body);
        }
    }

    private String sell(Class<?> type, String buyer, long cents) throws IOException {
        return post(type, "sell", "{'buyer':'" + buyer + "','cents':'" + cents + "'}");
    }

    /** @param outcome empty if the file has to be refused */
    private void expect(String outcome, String content) throws IOException {
        Path file = Files.writeString(dir.resolve("sample-" + files.size()), content);
        StringWriter out = new StringWriter();
        int exit = OneLineErrors.in(new CommandLine(new OperatorCommand()))
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(new StringWriter()))
                .execute(
                        "check-receipt",
                        "--no-strict",
                        cluster.folder().configFile().toString(),
                        file.toString());
        assertThat(exit)
                .as("%.3000s", content)
                .isEqualTo(
                        outcome.isEmpty() ? 2 : List.of("returned", "answered").contains(outcome) ? 0 : 3);
        JsonNode json = Json.read(exit != 2 ? out.toString() : "{}");
        assertThat(json.path("outcome").asString("")).isEqualTo(outcome);
        files.add(file);
        printed.add(json);
    }

    private void refuseEdits(String answer, String... edits) throws IOException {
        for (String edit : edits) {
            String[] parts = edit.replace('\'', '"').split(" -> ", -1);
            expect("", answer.replace(parts[0], parts[1]));
        }
    }

    private String runScript(String driver) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Python.with("ecdsa, yaml"),
                "-Bc",
                driver,
                cluster.folder().configFile().toString()));
        files.forEach(file -> command.add(file.toString()));
        Process script = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(script.getInputStream().readAllBytes(), UTF_8);
        assertThat(script.waitFor()).as(output).isZero();
        return output;
    }

    private void assertScriptAgreesOn(String... members) throws Exception {
        List<String> lines = runScript(DRIVER)
                .replaceAll("(?<=: )(-?Infinity|NaN)", "0")
                .lines()
                .toList();
        for (int i = 0; i < files.size(); i++) {
            for (String member : members) {
                assertThat(Json.read(lines.get(i)).path(member).toString())
                        .as("%s of %.3000s", member, Files.readString(files.get(i)))
                        .isEqualTo(printed.get(i).path(member).toString());
            }
        }
    }

    @AfterEach
    void close() throws Exception {
        cluster.close();
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void anAnswerIsAcceptedUnlessItContradictsItsReceipt(Protocol protocol) throws Exception {
        open(protocol);
        String sold = sell(Shop.class, "ann", 90);
        expect("returned", sold);
        expect("returned", sell(Shop.class, "a\\u200d\\u00a0b", 90));
        expect("returned", sell(NewShop.class, "ann", 90));
        refuseEdits(
                sold,
                "'90' -> '77'",
                "'ann' -> null",
                "'cents':'90', -> ",
                "'COINS' -> 'NOTES'",
                "'cents':'90' -> 'Cents':'77'",
                "'cents' -> 'paid':true,'cents'",
                "'result' -> 'cents':'77','result'",
                "'result' -> 'outcome':'refused','result'");
        expect("", post(Shop.class, "sample", "{'seed':0}").replaceFirst("\"a\":\\w+,", ""));
        String older = sell(OldShop.class, "ann", 90);
        expect("returned", older);
        refuseEdits(older, "'90' -> '77'", "'90' -> '90','cash':'NOTES'", "'90' -> '90','cash':'COINS','paid':true");

        String denied = sell(Shop.class, "ann", 500);
        expect("threw", denied);
        expect("threw", sell(OldShop.class, "ann", 500));
        expect("threw", sell(Shop.class, "x".repeat(3000), 500));
        refuseEdits(
                denied,
                "'400' -> '4'",
                "no funds -> paid",
                "'refused' -> 'executed'",
                ":409 -> :200",
                "'DeniedException' -> 'Late'",
                "'exception': -> 'result':");
        String refused = post(OldShop.class, "gone", "{}");
        expect("refused", refused);
        expectVerified(false, "refused", refused.replaceFirst("(?s)\\{.*?(?=\"receipt\")", "{"));
        refuseEdits(refused, "'detail':' -> 'detail':'Not: ", "'detail' -> 'result':null,'detail'");
        expect("failed", post(Shop.class, "sell", "{'buyer':null,'cents':'1'}"));
        assertScriptAgreesOn("outcome", "method", "arguments", "result", "exception", "reason", "answerVerified");
    }

    @Test
    void whatAnotherVersionMayExplainIsNeverVerified() throws Exception {
        open(Protocol.PBFT);
        String sold = sell(Shop.class, "ann", 90);
        expectVerified(true, "returned", sold);
        expectVerified(
                false,
                "returned",
                sold.replace("\"COINS\"", "\"GOLD\"")
                        .replace("\"signedAs\":{", "\"signedAs\":{\"Cash.GOLD\":\"COINS\","));
        expectVerified(false, "returned", sell(NewShop.class, "ann", 90));
        expectVerified(false, "returned", sold.replace(",\"cash\":\"COINS\"", ""));

        String signedAs = ",\"signedAs\":\\{.*?}"; // Release 84570080 does not write it.
        String card = post(Shop.class, "card", "{}").replaceFirst(signedAs, "");
        expectVerified(false, "returned", card);
        refuseEdits(card, "'12' -> '13'", "'Card' -> 'Cash'", "'12' -> ['12']");
        String till = post(Shop.class, "till", "{}").replaceFirst(signedAs, "");
        expectVerified(false, "returned", till);
        refuseEdits(till, ":1.5 -> :2.5", ":1.5 -> :'much'", "'key' -> 'Key'");
        String denied = sell(Shop.class, "ann", 500).replaceFirst(signedAs, "");
        expectVerified(false, "threw", denied);
        expectVerified(false, "threw", denied.replace("\"lacking\":\"400\"", ""));
        expectVerified(
                false, "threw", denied.replace("DeniedException", "Denied").replace("lacking", "paid"));

        String state = post(Shop.class, "state", "{}");
        expectVerified(true, "returned", state);
        refuseEdits(state, "'Open' -> 'Paid'");
        assertScriptAgreesOn("outcome", "answerVerified");
    }

    private void expectVerified(boolean isVerified, String outcome, String answer) throws IOException {
        expect(outcome, answer);
        assertThat(printed.get(printed.size() - 1).path("answerVerified").asBoolean(true))
                .isEqualTo(isVerified);
    }

    @Test
    void bothFindTheReceiptInTheSameFiles() throws Exception {
        open(Protocol.PBFT);
        String answer = sell(Shop.class, "ann", 90).split("\r\n\r\n", 2)[1];
        String text = cluster.client(0).invokeWithReceipt(new byte[3]).get().toText();
        for (String quote : List.of("> ", "| ")) {
            expect("refused", "Hello\r\n" + text.replaceAll("(?m)^", quote));
        }
        for (String mail : List.of("Hello\n" + answer + "Bye", answer + "Bye", answer.replace("\\n", "\\n\n> "))) {
            expect("returned", mail);
            refuseEdits(mail, "'90' -> '77'");
        }
        expect("", text + answer);
        expect("", text.replaceAll("(?m)^", "# "));
        refuseEdits(answer, "'result' -> 'receipt':'','result'");
        String broken = "Hello {" + answer.replace("\\n", " ");
        expect("", broken);
        assertThatThrownBy(() -> Receipt.decode(Bytes.wrap(broken.getBytes(UTF_8))))
                .hasMessageContaining("jq -r");
        assertScriptAgreesOn("outcome");
    }

    /** jq is the reference, because it is what the manual tells people to read an answer with. */
    @Test
    void noEditThatChangesTheResultPassesAStrictCheck() throws Exception {
        Programs.find("jq", "jq");
        open(Protocol.PBFT);
        String answer = post(Shop.class, "invoice", "{}").split("\r\n\r\n", 2)[1];
        String receipt = Json.read(answer).get("receipt").asString("");
        Random random = new Random(1);
        List<String> honest = List.of(
                answer, "Hello {name}\n" + receipt, answer.replace("\\n", "\\n\n> "), answer.replace("\\n", "\\\nn"));
        List<String> unchanged = List.of("", resultByJq(answer));
        List<String> forged = Stream.generate(() -> AnswerEdits.of(answer, receipt, random))
                .limit(800)
                .distinct()
                .filter(edited -> !unchanged.contains(resultByJq(edited)))
                .toList();
        assertThat(forged).hasSizeGreaterThan(150);

        List<String> all = Stream.concat(honest.stream(), forged.stream()).toList();
        for (String content : all) {
            files.add(Files.writeString(dir.resolve("sample-" + files.size()), content));
            boolean passes =
                    runQuietly("check-receipt", cluster.folder().configFile(), files.get(files.size() - 1)) == 0;
            assertThat(passes).as(content).isEqualTo(honest.contains(content));
        }
        List<String> verdicts = runScript(STRICT_DRIVER).lines().toList();
        for (int i = 0; i < all.size(); i++) {
            assertThat(verdicts.get(i)).as(all.get(i)).isEqualTo(i < honest.size() ? "passes" : "refused");
        }
    }

    /** Empty if jq cannot read the first value. */
    private static String resultByJq(String content) {
        try {
            Process jq = new ProcessBuilder("jq", "-cS", ".result")
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            try (OutputStream in = jq.getOutputStream()) {
                in.write(content.getBytes(UTF_8));
            }
            return new String(jq.getInputStream().readAllBytes(), UTF_8).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static int runQuietly(Object... arguments) {
        return OneLineErrors.in(new CommandLine(new OperatorCommand()))
                .setOut(new PrintWriter(new StringWriter()))
                .setErr(new PrintWriter(new StringWriter()))
                .execute(Stream.of(arguments).map(String::valueOf).toArray(String[]::new));
    }

    /** A checker accepts an answer only if it decodes the same value as the gateway. */
    @Test
    void allThreeReadEveryTypeAlike() throws Exception {
        open(Protocol.PBFT);
        try (Loopback gateway = new Loopback(cluster.connect(0), Shop.class)) {
            for (int seed = 0; seed < 100; seed++) {
                String answer = gateway.exchange("/Shop/sample/receipt", Loopback.TOKEN, "{'seed':" + seed + "}");
                expect("returned", answer);
            }
        }
        assertScriptAgreesOn("outcome", "arguments", "answerVerified");
    }

    @ParameterizedTest
    @CsvSource({"4, unknown, too-large", "5, refused, refused"})
    void anExceptionThatIsTooLargeIsNoSuccess(int level, String atGateway, String inReceipt) throws Exception {
        open(Protocol.PBFT, Versions.oldestLevel(), () -> OldLevels.writingAt(level, 0, service()));

        String answer = sell(Shop.class, "x".repeat(700_000), 500);
        assertThat(answer).contains("\"outcome\":\"" + atGateway + "\"");
        expect(inReceipt, answer);
        assertScriptAgreesOn("outcome");
    }

    @Test
    void aReadWithAReceiptLeavesItsKeyUnused() throws Exception {
        open(Protocol.PBFT);
        List<Receipt> receipts = new CopyOnWriteArrayList<>();
        Shop shop =
                ObjectClient.of(Shop.class, Receipt.collecting(new CallKey("k").on(cluster.client(0)), receipts::add));
        shop.echo(null);
        shop.sell("ann", 1);
        assertThat(receipts)
                .map(receipt -> receipt.check(cluster.config()).key().isPresent())
                .containsExactly(false, true);
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void aDecisionWithdrawsTheReceiptOfAnUndoneCall(Protocol protocol) throws Exception {
        open(protocol);
        Receipt kept = keyedSale("a");
        Receipt undone = keyedSale("b");
        long at = undone.check(cluster.config()).position().value();
        Path folder = cluster.folder().path();
        assertThat(run("export-journal", folder, dir.resolve("before"))).isZero();
        cluster.awaitCaughtUp();
        cluster.killAll();
        assertThat(run("backup", folder, dir.resolve("backup"), "--stores")).isZero();
        assertThat(run(
                        "recover",
                        folder,
                        dir.resolve("backup"),
                        "--refuse",
                        "0@" + at,
                        "--accept-changes",
                        at + "-" + (at + 9)))
                .isZero();
        cluster.startAll();

        Path decision;
        try (Stream<Path> all = Files.list(folder)) {
            decision = all.filter(file -> file.toString().endsWith(".decision"))
                    .findFirst()
                    .orElseThrow();
        }
        assertThat(run("export-journal", folder, dir.resolve("after"))).isZero();
        assertThat(run("check-journal", folder, dir.resolve("before"), "--no-strict"))
                .isEqualTo(2);

        assertThat(run("check-journal", folder, dir.resolve("before"), "--decision", decision, "--no-strict"))
                .isEqualTo(2);
        assertThat(run("check-journal", folder, dir.resolve("after"), "--decision", decision, "--no-strict"))
                .isZero();
        for (Receipt receipt : List.of(kept, undone, keyedSale("b"))) {
            Path file = Files.writeString(dir.resolve("receipt"), receipt.toText());
            Process script = new ProcessBuilder(
                            Python.with("ecdsa, yaml"),
                            "../../docs/examples/check_receipt.py",
                            cluster.folder().configFile().toString(),
                            file.toString(),
                            "--no-strict",
                            "--decision",
                            decision.toString())
                    .start();
            assertThat(List.of(
                            run("check-receipt", folder, file, "--decision", decision, "--no-strict"),
                            script.waitFor()))
                    .isEqualTo(
                            receipt.equals(undone)
                                    ? List.of(2, 1)
                                    : receipt.equals(kept) ? List.of(0, 0) : List.of(3, 3)); // The retry is refused.
        }
    }

    private Receipt keyedSale(String key) throws Exception {
        RemoteMethod sell = RemoteMethod.of(OldShop.class).get(1);
        return new CallKey(key)
                .on(cluster.client(0))
                .invokeWithReceipt(sell.encode(new Object[] {"ann", 1L}))
                .get();
    }

    @CommandLine.Command(name = "shop")
    static final class Top {}

    private static int run(Object... arguments) {
        return OneLineErrors.in(OperatorCommand.addTo(new CommandLine(new Top()), CheckersAgreeTest::service))
                .execute(Stream.of(arguments).map(String::valueOf).toArray(String[]::new));
    }

    private static ObjectService service() {
        return ObjectService.of(Shop.class, Till::new)
                .serviceVersions(0, 1)
                .withJournal(JournalRules.since(0)
                        .keptFor(Duration.ofDays(30))
                        .bytesPerClient(1L << 30)
                        .readableBy(any -> true));
    }
}
