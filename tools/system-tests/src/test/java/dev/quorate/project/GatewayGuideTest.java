package dev.quorate.project;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.core.Limits;
import dev.quorate.gateway.api.Api;
import dev.quorate.gateway.http.Capacity;
import dev.quorate.gateway.http.Guard;
import dev.quorate.gateway.http.Server;
import dev.quorate.junit.TestCluster;
import dev.quorate.junit.ports.Ports;
import dev.quorate.objects.LocalClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.sample.kv.KeyValueStore;
import dev.quorate.testing.Patience;
import dev.quorate.testing.Programs;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real gateways of the starter and the sample store, called as their guide says: by curl, and by generated clients. */
@Tag("long")
class GatewayGuideTest {
    private static final String GUIDE = Pages.text("docs/build/gateway.md")
            + Pages.text("docs/build/gateway-watches.md")
            + Pages.text("docs/build/gateway-clients.md")
            + Pages.text("docs/operate/gateways.md");
    private static final List<String> EXAMPLES = Sources.groups("(?s)```console\n(.*?)```", GUIDE);
    private static final String GENERATOR = "org.openapitools:openapi-generator-cli:7.27.0";
    private static final String SEATS = "com.example.seats.Main";
    private static final String KV = "dev.quorate.sample.kv.cli.Main";

    private final List<Process> running = new ArrayList<>();
    private final int port = Ports.next();

    @TempDir
    private Path dir;

    sealed interface Means {}

    record Card(int digits) implements Means {}

    record Cash() implements Means {}

    @SuppressWarnings("ArrayRecordComponent") // It is only passed on.
    record Payment(long id, BigInteger huge, BigDecimal amount, byte[] bytes, Means means, Optional<String> note) {}

    interface Echo {
        /** Named as it would be without {@code -parameters}. */
        Payment echo(Payment arg0);
    }

    static final class Echoing implements Echo {
        @Override
        public Payment echo(Payment payment) {
            return payment;
        }
    }

    @AfterEach
    void stop() throws InterruptedException {
        for (Process process : running) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void curlCallsTheStarter() throws Exception {
        Programs.assumeInstalled("curl");
        Process gateway = startStarter();
        follow(EXAMPLES.stream().filter(example -> !example.contains("/text/")).toList());
        assertThat(dir.resolve("openapi.json")).content().contains("/Seats/book");
        gateway.destroy();
        assertThat(gateway.waitFor()).isEqualTo(143);
    }

    @Test
    void aGeneratedClientCallsTheStarter() throws Exception {
        Programs.assumeInstalled("curl");
        Programs.assumeInstalled("npm");
        assertThat(run("node --print 'parseInt(process.versions.node) >= 26'"))
                .as("Node.js 26 or newer")
                .contains("true");
        startStarter();
        String token = Sources.read(dir.resolve("data/gateway.token")).strip();
        LocalClient client = LocalClient.of(ObjectService.of(Echo.class, Echoing::new));
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.next());
        try (Server echo = new Server(
                address,
                Optional.empty(),
                client,
                Optional.empty(),
                List.of(Api.of(Echo.class).withOptionalKeys()),
                new Guard(List.of(token), List.of()),
                Capacity.of(Limits.defaults()))) {
            Files.copy(Path.of("src/test/resources/gateway/client.ts"), dir.resolve("client.ts"));
            Files.writeString(dir.resolve("package.json"), "{\"type\": \"module\"}");
            run(
                    "npm install --ignore-scripts --no-audit --no-fund openapi-typescript@7.13.0 openapi-fetch@0.17.0 typescript@5.9.3 eventsource@5.1.9");
            String seatsUrl = "http://127.0.0.1:" + port;
            String echoUrl = "http://127.0.0.1:" + echo.address().getPort();
            generate("seats", seatsUrl, token);
            generate("echo", echoUrl, token);
            run("npx tsc --strict --skipLibCheck --target es2022 --module nodenext client.ts");

            assertThat(run("node client.js " + seatsUrl + " " + echoUrl + " " + token)
                            .lines())
                    .containsExactly(
                            "true",
                            "true",
                            "key-conflict refused",
                            "true",
                            "cy",
                            "cy",
                            "21A",
                            "unchanged",
                            "9007199254740991",
                            "400");
        }
    }

    @Test
    void curlCallsTheSampleStoreAlsoWithTls() throws Exception {
        Programs.assumeInstalled("curl");
        Programs.assumeInstalled("openssl");
        String classes = System.getProperty("java.class.path");
        try (TestCluster cluster = TestCluster.of(() -> KeyValueStore.onMap(1 << 20))
                .replicas(1)
                .folder(dir.resolve("data"))
                .open()) {
            startGateway(classes, KV, "--http", "" + port);
            follow(EXAMPLES.stream()
                    .filter(example -> example.contains("/text/"))
                    .toList());

            int secure = Ports.next();
            run("openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=gateway.example -keyout key.pem -out chain.pem");
            startGateway(
                    classes,
                    KV,
                    "--http",
                    "" + secure,
                    "--tls-cert",
                    "chain.pem",
                    "--tls-key",
                    "key.pem",
                    "--name",
                    "gateway.example");
            String answer = run("curl -sS --noproxy '*' --cacert chain.pem --resolve gateway.example:" + secure
                    + ":127.0.0.1" + " -H \"Authorization: Bearer $(cat data/gateway.token)\" https://gateway.example:"
                    + secure + "/bytes/entries/proof");
            Files.writeString(dir.resolve("proof"), answer);
            assertThat(Programs.run(java(
                            classes,
                            KV,
                            "check-proof",
                            cluster.folder().configFile().toString(),
                            "proof")))
                    .contains("color", "blue");
            Files.writeString(dir.resolve("proof"), answer.replace("Ymx1ZQ==", "cmVk"));
            assertThat(java(classes, KV, "check-proof", "data", "proof")
                            .start()
                            .errorReader()
                            .lines())
                    .anyMatch(line -> line.contains("differs from what its proof shows"));
        }
    }

    @Test
    void aGeneratedPythonClientCallsTheStarter() throws Exception {
        assumeTrue(
                shell("python3 -c 'import dateutil, requests, urllib3; from pydantic import validate_call'")
                                .start()
                                .waitFor()
                        == 0,
                "python3 with pydantic 2, python-dateutil and requests is not installed");
        generateClients("python", "client.py");
        assertThat(run("PYTHONPATH=seats:kv python3 client.py " + starter()).lines())
                .containsExactly("True", "True", "422", "12A", "14C", "True");
    }

    @Test
    void aGeneratedGoClientCallsTheStarter() throws Exception {
        Programs.assumeInstalled("go");
        generateClients("go", "client.go");
        Files.writeString(dir.resolve("go.mod"), "module example\n\ngo 1.18\n");
        assertThat(run("rm seats/go.* kv/go.* && CGO_ENABLED=0 GOPROXY=off GOTOOLCHAIN=local go run client.go "
                                + starter())
                        .lines())
                .containsExactly("true", "true", "422", "12A ann", "map[12A:ann]");
    }

    /** From the descriptions that the starter and the sample store print. The store has a method without a result. */
    private void generateClients(String language, String program) throws Exception {
        Programs.assumeInstalled("mvn");
        assumeTrue(
                shell("mvn -q dependency:copy -Dartifact=" + GENERATOR
                                        + " -DoutputDirectory=. -Dmdep.stripVersion >mvn.log 2>&1")
                                .start()
                                .waitFor()
                        == 0,
                "Maven cannot get " + GENERATOR);
        startStarter();
        Files.writeString(dir.resolve("seats.json"), Programs.run(java("seats.jar", SEATS, "gateway", "--openapi")));
        Files.writeString(
                dir.resolve("kv.json"),
                Programs.run(java(System.getProperty("java.class.path"), KV, "gateway", "--openapi")));
        for (String name : List.of("seats", "kv")) {
            run(Programs.JAVA + " -XX:TieredStopAtLevel=1 -jar openapi-generator-cli.jar generate -g " + language
                    + " -i NAME.json -o NAME --package-name NAME".replace("NAME", name));
        }
        Files.copy(Path.of("src/test/resources/gateway", program), dir.resolve(program));
    }

    /** The arguments of a client: the gateway's URL and its token. */
    private String starter() {
        return "http://127.0.0.1:" + port + " $(cat data/gateway.token)";
    }

    @Test
    void aWatchAndALargeCallPassTheGuidesNginx() throws Exception {
        Programs.assumeInstalled("curl");
        Programs.assumeInstalled("nginx");
        Programs.assumeInstalled("openssl");
        startStarter();
        int proxy = Ports.next();
        String server = GUIDE.replaceFirst("(?s).*?```nginx\n(.*?)```.*", "$1")
                .replace(":8400", ":" + port)
                .replace("listen 443", "listen 127.0.0.1:" + proxy);
        run("openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -keyout key.pem -out chain.pem");
        Files.writeString(dir.resolve("nginx.conf"), """
            daemon off; master_process off; pid nginx.pid; events {}
            http {
              access_log off;
              client_body_temp_path t; proxy_temp_path t; fastcgi_temp_path t; uwsgi_temp_path t; scgi_temp_path t;
              %s
            }
            """.formatted(server));
        running.add(shell("exec nginx -e nginx.log -p . -c nginx.conf").start());
        String curl =
                "curl -fsN --cacert chain.pem -H 'Host: seats.example.com' -H \"Authorization: Bearer $(cat data/gateway.token)\" https://localhost:"
                        + proxy;
        Patience.eventually().until(() -> shell(curl + "/ready").start().waitFor() == 0);
        Process watch = shell(curl + "/Seats/names/watch --max-time " + Patience.LIMIT.toSeconds())
                .start();
        running.add(watch);
        assertThat(watch.inputReader(UTF_8).lines().anyMatch("event: start"::equals))
                .isTrue();
        run(curl + "/Seats/book -H 'Idempotency-Key: 1A' -d '{\"seat\": \"1A\", \"name\": \"Zo\\u00eb\"}'");
        assertThat(watch.inputReader(UTF_8).lines().anyMatch(line -> line.contains("Zoë")))
                .isTrue();
        Files.writeString(
                dir.resolve("large.json"), "{\"seat\": \"1B\", \"name\": \"Ann\"" + " ".repeat(1_200_000) + "}");
        run(curl + "/Seats/book -H 'Idempotency-Key: 1B' -d @large.json");
    }

    private void generate(String name, String url, String token) throws Exception {
        run("curl -fsS --noproxy '*' -H 'Authorization: Bearer " + token + "' " + url
                + "/openapi.json -o openapi.json");
        run("npx openapi-typescript openapi.json -o " + name + ".ts");
    }

    private Process startStarter() throws Exception {
        String jar = StarterJar.build(dir).toString();
        Programs.run(java(jar, SEATS, "init", "data", "--addresses", Ports.address()));
        Path config = dir.resolve("data/cluster.yaml");
        Files.writeString(
                config,
                Sources.read(config)
                        .replace(
                                "\nlimits:\n",
                                "\nlimits:\n  clientTimeoutMillis: " + Patience.LIMIT.toMillis() + "\n"));
        running.add(java(jar, SEATS, "replica", "data", "0")
                .redirectErrorStream(true)
                .redirectOutput(dir.resolve("replica.log").toFile())
                .start());
        return startGateway(jar, SEATS, "--http", "" + port);
    }

    private Process startGateway(String classes, String main, String... options) throws IOException {
        ProcessBuilder command = java(classes, main, "gateway", "data");
        command.command().addAll(List.of(options));
        Path log = Files.createTempFile(dir, "gateway", ".log");
        Process gateway =
                command.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        running.add(gateway);
        Patience.eventually()
                .until(() -> !gateway.isAlive() || Sources.read(log).contains("The gateway listens"));
        assertThat(log).content().contains("The gateway listens");
        return gateway;
    }

    private ProcessBuilder java(String classes, String main, String... arguments) {
        return Programs.java(classes, main, List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"), arguments)
                .directory(dir.toFile());
    }

    private ProcessBuilder shell(String script) {
        return new ProcessBuilder("bash", "-c", "export no_proxy='*'\n" + script).directory(dir.toFile());
    }

    private String run(String script) throws Exception {
        return Programs.run(shell(script));
    }

    /** Runs each command, and compares its first lines with those that the guide shows. An ellipsis stands for any text. */
    private void follow(List<String> examples) throws Exception {
        assertThat(examples).isNotEmpty();
        String variables = "";
        for (String step : Sources.groups("(?ms)^\\$ (.*?)(?=^\\$ |\\z)", String.join("", examples))) {
            List<String> lines = step.lines().toList();
            String command = lines.get(0).replace(":8400", ":" + port);
            if (!command.startsWith("curl")) {
                variables += command + "\n";
                continue;
            }
            Process curl = shell(variables + command)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            running.add(curl);
            for (String shown : lines.subList(1, lines.size())) {
                assertThat(curl.inputReader().readLine())
                        .as(command)
                        .matches(Pattern.quote(shown).replace("…", "\\E.+\\Q"));
            }
            if (!command.contains("/watch")) {
                assertThat(curl.waitFor()).as(command).isZero();
            }
        }
    }
}
