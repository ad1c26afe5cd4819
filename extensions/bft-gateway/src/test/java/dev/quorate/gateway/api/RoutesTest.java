package dev.quorate.gateway.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.CallRules;
import dev.quorate.core.InvocationException;
import dev.quorate.core.Limit;
import dev.quorate.core.MapChanges;
import dev.quorate.core.SequenceNumber;
import dev.quorate.gateway.Bank;
import dev.quorate.gateway.GatewayCommand;
import dev.quorate.gateway.ScriptedClient;
import dev.quorate.objects.LocalClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.journal.JournalRules;
import dev.quorate.operator.json.Json;
import dev.quorate.operator.json.Mappings;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;

class RoutesTest {
    private static final String PAY = "{'transfer':{'from':'bank','to':'ann','cents':'9007199254740993'}}";
    private static final String OVERDRAW = "{'transfer':{'from':'bob','to':'ann','cents':'7'}}";

    private static final List<Api> OPTIONAL_KEYS = List.of(Api.of(Bank.class).withOptionalKeys());

    private Routes routes = new Routes(Bank.local(), OPTIONAL_KEYS);

    private IntConsumer reserve = bytes -> {};

    private ScriptedClient scripted() {
        ScriptedClient client = new ScriptedClient();
        routes = new Routes(client, OPTIONAL_KEYS);
        return client;
    }

    private CompletableFuture<Route.Reply> ask(
            String path, Map<String, List<String>> query, String body, String... headers) {
        return routes.find(path)
                .answer(new Route.Request(
                        query, name -> List.of(headers), Body.of(body.replace('\'', '"')), () -> new Body(reserve)));
    }

    private CompletableFuture<Route.Reply> call(String method, String body, String... key) {
        return ask("/Bank/" + method, Map.of(), body, key);
    }

    private CompletableFuture<Route.Reply> outcome(String... key) {
        return ask("/outcome", Map.of(), "", key);
    }

    private CompletableFuture<Route.Reply> watch(
            String collection, Map<String, List<String>> query, String... lastEvent) {
        return ask("/Bank/" + collection + "/watch", query, "", lastEvent);
    }

    private static CompletableFuture<Route.Reply> next(CompletableFuture<Route.Reply> part) {
        return part.join().rest().orElseThrow().get();
    }

    private static String text(CompletableFuture<Route.Reply> reply) {
        byte[] body = reply.handle((done, failure) -> failure == null
                        ? done.body().takeAll()
                        : Problem.of(failure).toJson())
                .join();
        return new String(body, UTF_8).replace('"', '\'').strip();
    }

    @Test
    void aCallWithAKeyRunsOnce() {
        assertThat(text(outcome("k"))).contains("no-outcome", "'outcome':'unknown'");
        assertThat(text(call("transfer", PAY, "k"))).isEqualTo("'0'");
        assertThat(text(call("transfer", PAY, "\"k\""))).isEqualTo("'0'");
        assertThat(text(call("balance", "{'account':'ann'}"))).isEqualTo("'9007199254740993'");
        assertThat(text(outcome("k")))
                .isEqualTo("{'method':'Bank.transfer','time':'2030-01-01T00:00:00Z','result':'0'}");
        assertThat(text(call("transfer", OVERDRAW, "k"))).contains("key-conflict", "422");
        assertThat(text(call("transfer", PAY))).isEqualTo("'1'");
    }

    @Test
    void byDefaultAWriteWithoutOneIsNotSent() {
        ScriptedClient client = new ScriptedClient();
        routes = new Routes(client, List.of(Api.of(Bank.class)));

        for (String path : List.of("transfer", "transfer/receipt")) {
            CompletableFuture<Route.Reply> reply = call(path, PAY);
            assertThat(client.calls).isEmpty();
            assertThat(text(reply)).contains("'status':400,'outcome':'refused'", "requires the header Idempotency-Key");
        }
    }

    @Test
    void byDefaultKeyedWritesAndAllReadsWork() {
        routes = new Routes(Bank.local(), List.of(Api.of(Bank.class)));

        assertThat(text(call("transfer", PAY, "k"))).isEqualTo("'0'");
        assertThat(text(call("balance", "{'account':'ann'}"))).isEqualTo("'9007199254740993'");
        assertThat(text(watch("balances", Map.of()))).contains("event: start");
    }

    @Test
    void theDescriptionSaysWhetherWritesNeedKeys() {
        assertThat(pathsThatNeedAKey("--no-require-idempotency-key")).containsExactly("/outcome");
        assertThat(pathsThatNeedAKey())
                .isEqualTo(pathsThatNeedAKey("--require-idempotency-key"))
                .contains("/Bank/transfer", "/Bank/transfer/receipt", "/Bank/repeat_String")
                .noneMatch(path -> path.startsWith("/Bank/balance"));
    }

    private static List<String> pathsThatNeedAKey(String... options) {
        StringWriter out = new StringWriter();
        new CommandLine(new GatewayCommand(Bank.class))
                .setOut(new PrintWriter(out))
                .execute(Stream.concat(Stream.of("--openapi"), Stream.of(options))
                        .toArray(String[]::new));
        return Json.read(out.toString()).get("paths").properties().stream()
                .filter(path -> path.getValue().findParents("in").stream()
                        .anyMatch(
                                parameter -> parameter.get("name").asString("").equals(CallRoute.KEY)
                                        && parameter.path("required").asBoolean()))
                .map(Map.Entry::getKey)
                .toList();
    }

    @Test
    void aKeyWithoutRoomForItsOutcomeMayBeRepeatedLater() {
        CallRules full = new CallRules(
                CallRules.newest().level(), CallRules.newest().limits().with(Limit.KEYED_CALL_MIB, 0));
        routes = new Routes(LocalClient.of(Bank.service(null), full), OPTIONAL_KEYS);
        assertThat(text(call("transfer", PAY, "k"))).contains("429", "keyedCallMib");
    }

    @ParameterizedTest
    @ValueSource(ints = {7, 8})
    void aFullJournalNamesTheLimitToRaise(int level) {
        ObjectService bank = Bank.service(null)
                .withJournal(JournalRules.since(0).keptFor(Duration.ofDays(30)).bytesPerClient(1));
        routes = new Routes(
                LocalClient.of(bank, new CallRules(level, CallRules.newest().limits())), OPTIONAL_KEYS);
        assertThat(text(call("transfer", PAY))).contains("409", "journalMib");
        assertThat(text(call("transfer", PAY, "k"))).contains("409", "journalMib", "retry with a new");
    }

    @Test
    void aDeclaredExceptionHasItsFields() {
        String problem = "{'type':'urn:quorate:problem:exception','title':'exception','status':409,'outcome':'refused',"
                + "'detail':'too little money','exception':{'DeniedException':{'missing':'7'}}}";
        assertThat(text(call("transfer", OVERDRAW, "k"))).isEqualTo(problem);
        assertThat(text(outcome("k"))).endsWith("'problem':" + problem + "}");
    }

    @Test
    void overloadedMethodsHavePathsOfTheirOwn() {
        assertThat(text(call("repeat_String_int", "{'text':'a','times':2}", "k")))
                .isEqualTo("'aa'");
        assertThat(text(call("repeat_String", "{'text':'a'}"))).isEqualTo("null");
        assertThat(text(outcome("k"))).contains("Retry the call").doesNotContain("'result'");
    }

    @Test
    void anInvalidRequestIsNotSent() {
        ScriptedClient client = scripted();
        assertThat(text(call("transfer", OVERDRAW.replace("7", "0")))).contains("400", "/transfer: not positive");
        assertThat(text(call("transfer", "null"))).contains("400", "expected an object");
        assertThat(text(call("transfer", ""))).contains("400", "/transfer: expected this member");
        assertThat(text(call("transfer", PAY, "a", "b"))).contains("400", "only once");
        for (String key : List.of("", "é", "\"a", "a".repeat(256))) {
            assertThat(text(call("transfer", PAY, key))).contains("400", "printable ASCII");
        }
        assertThat(text(outcome())).contains("400", "Name the call");
        assertThat(client.calls).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "REFUSED, 409, refused", "OVERLOADED, 429, refused", "SERVICE_FAILED, 500, refused",
                "RESULT_TOO_LARGE, 502, unknown",
        "TIMEOUT, 504, unknown", "CLOSED, 504, unknown", "SESSION_EVICTED, 504, unknown", "NUMBER_TOO_OLD, 504, unknown"
    })
    void aFailureTellsWhetherTheCallHasRun(InvocationException.Reason reason, int status, String outcome) {
        ScriptedClient client = scripted();
        CompletableFuture<Route.Reply> reply = call("transfer", PAY);
        client.calls.remove().completeExceptionally(new InvocationException(reason, "why"));
        assertThat(text(reply)).contains("'status':" + status + ",'outcome':'" + outcome + "'");
    }

    @Test
    void anAnswerThatCannotBeReadIsNoRefusal() {
        ScriptedClient client = scripted();
        CompletableFuture<Route.Reply> reply = call("transfer", PAY);
        client.calls.remove().complete(new byte[0]);
        assertThat(text(reply)).contains("'outcome':'executed'");
    }

    @Test
    void aReadIsNotInvoked() {
        scripted();
        assertThat(call("balance", "{'account':'ann'}")).isCompleted();
    }

    @Test
    void aWatchResumesAfterAnEvent() {
        Map<String, List<String>> ann = Map.of("prefix", List.of("an"));
        CompletableFuture<Route.Reply> start = watch("balances", ann);
        assertThat(text(start)).isEqualTo("id: 0\nevent: start\ndata: []");
        call("transfer", PAY).join();
        assertThat(text(next(start)))
                .isEqualTo("id: 1\nevent: changes\ndata: [{'key':'ann','value':'9007199254740993'}]");
        call("transfer", PAY).join();
        assertThat(text(next(watch("balances", ann, "1"))))
                .isEqualTo("id: 2\nevent: changes\ndata: [{'key':'ann','value':'18014398509481986'}]");
    }

    @Test
    void theQuerySelectsKeys() {
        call("transfer", PAY).join();
        call("transfer", PAY.replace("ann", "bob")).join();
        assertThat(selected("balances", Map.of("key", List.of("bob")))).containsExactly("'bob'");
        assertThat(selected("balances", Map.of("from", List.of("ann"), "to", List.of("bank"))))
                .containsExactly("'ann'");
        assertThat(selected("balances", Map.of("after", List.of("bank")))).containsExactly("'bob'");
        assertThat(selected("turnover", Map.of("key", List.of("{\"from\":\"bank\",\"to\":\"bob\"}"))))
                .containsExactly("{'from':'bank','to':'bob'}");
        call("transfer", "{'transfer':{'from':'ann','to':'cy','cents':'1'}}").join();
        assertThat(selected("turnover", Map.of("prefix", List.of("[\"ann\"]"))))
                .containsExactly("{'from':'ann','to':'cy'}");
        assertThat(text(watch("bookings", Map.of("prefix", List.of("1"))))).contains("400", "Remove 'prefix'");
        assertThat(text(watch("balances", Map.of("kye", List.of("a"))))).contains("400", "Remove 'kye'");
        assertThat(text(watch("balances", Map.of("key", List.of("a"), "to", List.of("b")))))
                .contains("400", "alone");
        assertThat(text(watch("balances", Map.of("from", List.of("b"), "to", List.of("a")))))
                .contains("400");
        assertThat(text(watch("bookings", Map.of("key", List.of("a"))))).contains("400", "key: expected an integer");
        assertThat(text(watch("balances", Map.of(), "-1"))).contains("400", "Last-Event-ID");
        assertThat(text(watch("secret", Map.of(), "0"))).contains("409");
    }

    private List<String> selected(String collection, Map<String, List<String>> query) {
        String data = text(next(watch(collection, query, "0"))).replaceFirst("(?s).*data: ", "");
        return Json.read(data.replace('\'', '"')).findValues("key").stream()
                .map(key -> key.toString().replace('"', '\''))
                .toList();
    }

    @Test
    void aWatchOutlastsTimeoutsAndReportsGaps() {
        ScriptedClient client = scripted();
        CompletableFuture<Route.Reply> part = next(watch("balances", Map.of()));
        client.watches.remove().completeExceptionally(new InvocationException(InvocationException.Reason.TIMEOUT, ""));
        assertThat(text(part)).startsWith(": too few replicas");
        part = next(part);
        client.watches.remove().complete(new MapChanges(List.of(), new SequenceNumber(5), false));
        assertThat(text(part)).isEqualTo("id: 5");
        part = next(part);
        client.watches.remove().complete(new MapChanges(List.of(), new SequenceNumber(9), true));
        assertThat(text(part)).isEqualTo("id: 9\nevent: gap\ndata: []");
    }

    @Test
    void theDescriptionHasEveryPathAndEverySchemaThatItNames() {
        JsonNode document =
                Json.read(ask(Routes.DESCRIPTION, Map.of(), "").join().body().takeAll());
        assertThat(document.get("openapi").asString("")).isEqualTo("3.1.0");
        assertThat(document.get("paths").propertyNames()).hasSize(21).contains("/outcome", "/Bank/balances/proof");
        assertThat(document.findValuesAsString("$ref"))
                .isNotEmpty()
                .allMatch(name -> document.at(name.substring(1)).isObject());
        assertThat(document.at("/paths/~1Bank~1transfer/post").toString())
                .contains("Idempotency-Key", "DeniedException", "/Transfer");
    }

    @Test
    void theDescriptionSuitsCommonGenerators() {
        JsonNode document = Json.read(Routes.describe(OPTIONAL_KEYS));
        assertThat(document.at("/servers/0/url").asString("")).isEqualTo(".");
        assertThat(document.at("/paths/~1Bank~1repeat_String/post/responses/200/content/application~1json/schema"))
                .hasToString("{}");
        assertThat(new Mappings().of(double.class).schema().findValuesAsString("format"))
                .containsExactly("double");
    }

    @Test
    void anIdAheadOfTheClusterGetsAGap() {
        CompletableFuture<Route.Reply> start = watch("balances", Map.of(), "5000");
        assertThat(text(start)).isEqualTo("id: 5000\nevent: start\ndata: []\n\nid: 0\nevent: gap\ndata: []");
        call("transfer", PAY).join();
        assertThat(text(next(start))).startsWith("id: 1\nevent: changes");
    }

    @Test
    void anEventWithoutMemoryComesLater() {
        AtomicBoolean isFull = new AtomicBoolean(true);
        call("transfer", PAY).join();
        reserve = bytes -> {
            if (isFull.get()) {
                throw Problem.resultDropped();
            }
        };
        CompletableFuture<Route.Reply> part = next(watch("balances", Map.of(), "0"));
        assertThat(text(part)).startsWith(":").doesNotContain("id:");
        isFull.set(false);
        assertThat(text(next(part))).startsWith("id: 1\nevent: changes");
    }

    @Test
    void aResumedWatchWaitsForTheCluster() {
        ScriptedClient client = scripted();
        client.outage = new InvocationException(InvocationException.Reason.TIMEOUT, "");
        assertThat(text(watch("balances", Map.of()))).contains("504");
        CompletableFuture<Route.Reply> part = watch("balances", Map.of(), "0");
        assertThat(text(part)).startsWith(": too few replicas");
        client.outage = null;
        assertThat(text(next(part))).startsWith("id: 0\nevent: start");
    }

    @Test
    void theEntriesOfAWatchAreReadInPages() {
        List.of("ann", "bob")
                .forEach(name -> call("transfer", PAY.replace("ann", name)).join());
        List<String> bank = List.of("[\"bank\"]");
        String first = text(ask("/Bank/turnover/read", Map.of("prefix", bank, "limit", List.of("1")), ""));
        assertThat(first).contains("'ann'").doesNotContain("'bob'");
        List<String> cursor = Json.read(first.replace('\'', '"')).findValuesAsString("next");
        assertThat(text(ask("/Bank/turnover/read", Map.of("prefix", bank, "cursor", cursor), "")))
                .isEqualTo("{'entries':[{'key':{'from':'bank','to':'bob'},'value':'9007199254740993'}],'next':null}");
        assertThat(text(ask("/Bank/balances/read", Map.of("cursor", cursor), "")))
                .contains("400", "cursor");
        assertThat(text(ask("/Bank/balances/read", Map.of("limit", List.of("0")), "")))
                .contains("400", "limit");
        assertThat(text(ask("/Bank/secret/read", Map.of(), ""))).contains("409", "WatchRule");
    }

    @Test
    void aLostReplyIsAResultIfTheMethodDeclaresNoException() {
        InvocationException lost = new InvocationException(InvocationException.Reason.RESULT_TOO_LARGE, "why");
        assertThat(Problem.of(lost, false).toJson()).asString().contains("executed");
    }
}
