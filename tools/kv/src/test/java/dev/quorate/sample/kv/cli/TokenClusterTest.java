package dev.quorate.sample.kv.cli;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Protocol;
import dev.quorate.junit.ports.Ports;
import dev.quorate.sample.kv.cli.shared.KvFolder;
import dev.quorate.testing.Patience;
import dev.quorate.testing.Programs;
import dev.quorate.testing.Python;
import dev.quorate.testing.SoftHsm;
import dev.quorate.testing.SshAgent;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Parties whose keys exist only in their PKCS#11 tokens found a cluster, operate it and restore it. */
@Tag("long")
class TokenClusterTest {
    /** In the order of their numbers. */
    private static final List<String> NAMES = List.of("ann", "bob", "cy", "di");

    private static final int CLIENTS = 200;
    private static final int WRITES_PER_STEP = 20;

    @TempDir
    private Path temporary;

    private final GuideTerminal terminal = new GuideTerminal();
    private final HttpClient http = HttpClient.newHttpClient();
    private final List<Firm> firms = new ArrayList<>();
    private final Map<Firm, Process> replicas = new HashMap<>();

    private final Set<String> started = new HashSet<>();

    private record Firm(String name, SshAgent agent, int probePort) {}

    @AfterEach
    void stop() {
        terminal.close();
        firms.forEach(firm -> firm.agent().close());
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void noWriteIsLostOrRepeatedAndNoKeyTouchesTheDisk(Protocol protocol) throws Exception {
        String python = Python.with("ecdsa, yaml");
        terminal.define("OLD", Files.createDirectory(temporary.resolve("old")));
        terminal.define("NEW", Files.createDirectory(temporary.resolve("new")));
        for (String name : NAMES.subList(0, protocol == Protocol.PBFT ? 4 : 3)) {
            addFirm(name);
        }
        found(protocol);

        try (Writers writers = Writers.start(new KvFolder(ann().path()), ann().config(), 1, "writer")) {
            writers.awaitMore(WRITES_PER_STEP);
            killPrimary(writers);
            hangAgent(firms.get(1), writers);
            firms.get(0).agent().restart(); // It also signs for the writer.
            awaitRecovery(writers);
            admitClients();
            awaitRecovery(writers);
            writers.stopAndCheck();
        }
        checkReceipt(python);
        restore(protocol);
        checkKeyFiles();
    }

    private void addFirm(String name) throws IOException {
        SoftHsm token = SoftHsm.create(temporary.resolve(name));
        for (String role : List.of("replica", "client", "admin")) {
            token.newKey("OLD-" + role);
            token.newKey("NEW-" + role);
        }
        firms.add(new Firm(name, SshAgent.start(temporary.resolve(name), token), Ports.next()));
    }

    private void found(Protocol protocol) throws IOException {
        terminal.type(0, "kv found OLD/ann " + makeCards("OLD", protocol));
        for (Firm firm : firms.subList(1, firms.size())) {
            GuideTerminal.send(ann().path(), ann().path().resolveSibling(firm.name()));
        }
        for (Firm firm : firms) {
            start("OLD", firm);
        }
        terminal.type(0, "kv status OLD/ann --healthy");
    }

    /** Returns the cards as arguments. */
    private String makeCards(String cluster, Protocol protocol) {
        StringJoiner cards = new StringJoiner(" ");
        for (Firm firm : firms) {
            String folder = cluster + "/" + firm.name();
            terminal.type(
                    0,
                    "kv card %s %s %s --protocol %s"
                                    .formatted(
                                            folder,
                                            firm.name(),
                                            Ports.address(),
                                            protocol == Protocol.PBFT ? "pbft" : "minbft --usig ed25519")
                            + " --external replica=" + firm.agent().reference(cluster + "-replica")
                            + " --external client=" + firm.agent().reference(cluster + "-client")
                            + " --external admin=" + firm.agent().reference("OLD-admin"));
            cards.add(folder + "/" + firm.name() + ".card");
        }
        return cards.toString();
    }

    private void start(String cluster, Firm firm) throws IOException {
        String command = "kv replica %s/%s --fingerprint FINGERPRINT --http %s"
                .formatted(cluster, firm.name(), firm.probePort());
        replicas.put(firm, terminal.start(started.add(command) ? command + " --bootstrap" : command));
    }

    private void killPrimary(Writers writers) throws Exception {
        Firm primary;
        try (BftClient client = ann().connect(0)) {
            primary = firms.get(Patience.inspect(client, 0).primary().value());
        }
        replicas.get(primary).toHandle().destroyForcibly();
        replicas.get(primary).waitFor();
        writers.awaitMore(WRITES_PER_STEP);
        start("OLD", primary);
        awaitRecovery(writers);
    }

    private void hangAgent(Firm firm, Writers writers) throws Exception {
        firm.agent().hang();
        eventually().untilAsserted(() -> {
            HttpResponse<String> ready = probe(firm, "/ready");
            assertThat(ready.body()).contains("no-signer");
            assertThat(ready.statusCode()).isEqualTo(503);
        });
        writers.awaitMore(WRITES_PER_STEP);
        eventually()
                .untilAsserted(() -> assertThat(terminal.type(0, "kv status OLD/ann --timeout 5"))
                        .contains("external key cannot sign"));
        assertThat(probe(firm, "/live").statusCode()).isEqualTo(200);
        firm.agent().restart();
        awaitRecovery(writers);
    }

    private HttpResponse<String> probe(Firm firm, String path) throws IOException, InterruptedException {
        URI address = URI.create("http://127.0.0.1:" + firm.probePort() + path);
        return http.send(HttpRequest.newBuilder(address).build(), HttpResponse.BodyHandlers.ofString());
    }

    private void awaitRecovery(Writers writers) throws InterruptedException {
        writers.awaitMore(WRITES_PER_STEP);
        terminal.type(0, "kv status OLD/ann --healthy");
    }

    /** Such a configuration is too long for the token to sign whole. */
    private void admitClients() throws IOException {
        String numbers =
                IntStream.range(firms.size(), CLIENTS).mapToObj(String::valueOf).collect(Collectors.joining(" "));
        terminal.type(1, "kv clients add OLD/ann " + numbers);
        terminal.define(
                "CHANGE",
                ann().path().resolve("change-" + (ann().config().epoch().number() + 1)));
        terminal.type(0, "kv sign OLD/bob CHANGE");
        terminal.type(0, "kv sign OLD/cy CHANGE");
        terminal.type(0, "kv apply OLD/bob CHANGE");
        eventually().until(() -> ann().config().clients().size() == CLIENTS);
        terminal.type(0, "kv put OLD/ann newcomer here --client " + (CLIENTS - 1));
        for (int client = firms.size(); client < CLIENTS; client++) {
            Files.delete(ann().clientKey(client)); // As if handed to their users.
        }
    }

    private void checkReceipt(String python) throws IOException {
        Path receipt = temporary.resolve("receipt");
        terminal.type(0, "kv put OLD/bob long " + "x".repeat(4_000) + " --receipt " + receipt);
        Programs.run(new ProcessBuilder(
                python, GuideTerminal.RECEIPT_SCRIPT, ann().configFile().toString(), receipt.toString(), "--strict"));
    }

    private void restore(Protocol protocol) throws IOException {
        String entries = terminal.type(0, "kv scan OLD/bob");
        terminal.type(0, "kv backup OLD/bob OLD/backup");
        terminal.close();

        String cards = makeCards("NEW", protocol);
        String successors = firms.stream()
                .map(firm -> " --replace-client " + firms.indexOf(firm) + "=" + firm.name())
                .collect(Collectors.joining());
        for (Firm firm : firms) {
            terminal.type(
                    0,
                    "kv restore NEW/%s OLD/backup --from OLD/%s --cards %s"
                            .formatted(firm.name(), firm.name(), cards + successors));
            start("NEW", firm);
        }
        terminal.type(0, "kv status NEW/ann --healthy");
        assertThat(terminal.type(0, "kv scan NEW/cy"))
                .contains("writer-0/counter")
                .isEqualTo(entries);
        terminal.type(0, "kv put NEW/bob restored yes");
    }

    private void checkKeyFiles() throws IOException {
        try (Stream<Path> files = Files.walk(temporary)) {
            assertThat(files.filter(file -> file.getFileName().toString().matches("(replica|client|admin).*\\.key.*")))
                    .hasSize(2 * 3 * firms.size())
                    .allSatisfy(file -> assertThat(file).content().startsWith("externalKey: ssh-agent:"));
        }
    }

    private ClusterFolder ann() {
        return new ClusterFolder(temporary.resolve("old/ann"));
    }
}
