package dev.quorate.gateway.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.gateway.api.Api;
import dev.quorate.gateway.api.Body;
import dev.quorate.gateway.api.Problem;
import dev.quorate.gateway.api.Route;
import dev.quorate.gateway.api.Routes;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.ReadOnly;
import dev.quorate.objects.evolution.KnownAs;
import dev.quorate.operator.OperatorCommand;
import dev.quorate.operator.inspect.ProblemKind;
import dev.quorate.operator.json.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Tag("long")
class ReceiptRoutesTest {
    public interface Club {
        @KnownAs("ask")
        int invite(Set<String> guests) throws IOException;

        @ReadOnly
        default String echo(String text) {
            return text;
        }

        default void invite_receipt() {}
    }

    static final class Guests implements Club {
        private int count;

        @Override
        public int invite(Set<String> guests) throws IOException {
            if (guests.isEmpty()) {
                throw new IOException("nobody");
            }
            count += guests.size();
            return count;
        }
    }

    private static final String INVITE = "/Club/invite/receipt";
    private static final String KEYED = Loopback.TOKEN + "Idempotency-Key: k\r\n";
    private static final String GUESTS = "{'guests':['ann','bob']}";

    @RegisterExtension
    final TestCluster cluster =
            TestCluster.of(() -> ObjectService.of(Club.class, Guests::new)).build();

    @TempDir
    private Path dir;

    private Loopback gateway;

    @BeforeEach
    void start() {
        gateway = new Loopback(cluster.connect(0), Club.class);
    }

    @AfterEach
    void stop() throws IOException {
        gateway.close();
    }

    /** What check-receipt prints for an answer with its headers, without the signers, which vary. */
    private String checked(int exitCode, String answer) throws IOException {
        Path file = Files.writeString(
                dir.resolve("answer"), answer.replaceAll("(?<=\\w)'(?= )", "").replace('\'', '"'));
        StringWriter out = new StringWriter();
        assertThat(new CommandLine(new OperatorCommand())
                        .setOut(new PrintWriter(out))
                        .execute(
                                "check-receipt",
                                exitCode == 0 ? "--strict" : "--no-strict",
                                cluster.folder().path().toString(),
                                file.toString()))
                .as(answer)
                .isEqualTo(exitCode);
        return out.toString().replace('"', '\'').replaceFirst("'signers.*", "");
    }

    @Test
    void aRepetitionGetsTheReceiptOfTheFirstCall() throws IOException {
        String first = gateway.post(INVITE, KEYED, GUESTS);
        assertThat(first).contains("200 OK", "{'result':2,'receipt':'BEGIN");
        assertThat(checked(0, first))
                .contains("'Club.ask'", "[['ann','bob']]", "'result': 2", "keySha256")
                .isEqualTo(checked(0, gateway.post(INVITE, KEYED, GUESTS)));
        assertThat(gateway.post(INVITE, KEYED, "{'guests':['cy']}")).contains("key-conflict");
    }

    @Test
    void aKeyedCallWithASetFromJavaIsRepeatedOverHttp() throws IOException {
        ObjectClient.of(Club.class, new CallKey("k").on(cluster.client(0)))
                .invite(new LinkedHashSet<>(List.of("bob", "ann")));
        assertThat(gateway.post("/Club/invite", KEYED, GUESTS)).endsWith("\r\n2\n");
        assertThat(gateway.post(INVITE, KEYED, GUESTS)).contains("'status':409,'outcome':'unknown'", "no receipt");
    }

    @Test
    void aProblemKeepsItsStatusAndHasTheReceipt() throws IOException {
        String thrown = gateway.post(INVITE, "{'guests':[]}");
        assertThat(thrown).startsWith("HTTP/1.1 409").contains("'exception':{'IOException':{}}");
        assertThat(checked(3, thrown)).contains("'threw'", "'nobody'");
        String failed = gateway.post(INVITE, "{'guests':null}");
        assertThat(failed).startsWith("HTTP/1.1 500");
        assertThat(checked(3, failed)).contains("'failed'");
    }

    @Test
    void aReadOnlyTokenGetsReceiptsOfReadsOnly() throws IOException {
        String reader = "Authorization: Bearer reader\r\n";
        assertThat(gateway.post(INVITE, reader, GUESTS)).startsWith("HTTP/1.1 403");
        String lookalike = "'BEGIN-QUORATE-RECEIPT AAAA END-QUORATE-RECEIPT'";
        assertThat(checked(0, gateway.post("/Club/echo/receipt", reader, "{'text':" + lookalike + "}")))
                .contains("'result': " + lookalike);
    }

    private ProblemKind withoutMemory(BftClient client, String path, String body, String... key) {
        Route.Request request = new Route.Request(
                Map.of(),
                name -> List.of(key),
                Body.of(body.replace('\'', '"')),
                () -> new Body(bytes -> {
                    throw Problem.resultDropped();
                }));
        return new Routes(client, List.of(Api.of(Club.class).withOptionalKeys()))
                .find(path)
                .answer(request)
                .handle((reply, failure) -> Problem.of(failure).kind())
                .join();
    }

    @Test
    void aReceiptWithoutMemoryIsDroppedWithATrueOutcome() {
        BftClient client = new WorkerClient(
                cluster.client(0),
                (bytes, task) -> {
                    task.run();
                    return () -> {};
                },
                0);
        String large = "'" + "x".repeat(Memory.SMALL_BYTES) + "'";
        assertThat(withoutMemory(client, INVITE, GUESTS)).isEqualTo(ProblemKind.NO_RESULT);
        assertThat(withoutMemory(client, INVITE, GUESTS, "k")).isEqualTo(ProblemKind.RESULT_DROPPED);
        assertThat(withoutMemory(client, INVITE, "{'guests':null}")).isEqualTo(ProblemKind.OVERLOADED);
        assertThat(withoutMemory(client, INVITE, "{'guests':[" + large + "]}")).isEqualTo(ProblemKind.OUTCOME_UNKNOWN);
        assertThat(withoutMemory(client, "/Club/echo/receipt", "{'text':" + large + "}"))
                .isEqualTo(ProblemKind.RESULT_DROPPED);
    }

    @Test
    void noOperationsShareAnId() {
        assertThat(Json.read(Routes.describe(List.of(Api.of(Club.class)))).findValuesAsString("operationId"))
                .contains("Club_invite_receipt", "receiptOf_Club_invite")
                .doesNotHaveDuplicates();
    }
}
