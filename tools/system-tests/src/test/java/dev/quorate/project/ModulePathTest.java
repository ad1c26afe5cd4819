package dev.quorate.project;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.junit.ports.Ports;
import dev.quorate.objects.LocalEffectsOnly;
import dev.quorate.objects.ObjectSimulation;
import dev.quorate.simulator.Simulation;
import dev.quorate.testing.Patience;
import dev.quorate.testing.Programs;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A named module runs a replica with all of Quorate on the module path, as the manual says. */
@Tag("long")
class ModulePathTest {
    private static final Pattern ONLY_FOR_TESTS = Pattern.compile(
            ".*(/tools/(?!jackson/)|kv\\.jar|/bft-junit/|-testkit/|/(junit|jqwik|assertj|awaitility|hamcrest|archunit|byte-buddy|open-?test|apiguardian|surefire)[^/]*\\.jar).*");
    private static final String OPTIONS =
            "--enable-native-access=rocksdbjni,com.amazon.corretto.crypto.provider,io.netty.common";

    private static final String DESCRIPTOR = """
        module com.example.seats {
            requires dev.quorate.gateway;
            requires dev.quorate.monitor;

            opens com.example.seats to dev.quorate.core, dev.quorate.objects, dev.quorate.operator, dev.quorate.gateway;
        }
        """;

    private static final String MAIN = """
        package com.example.seats;

        import dev.quorate.core.*;
        import dev.quorate.gateway.GatewayCommand;
        import dev.quorate.monitor.ReplicaEndpoint;
        import dev.quorate.objects.*;
        import dev.quorate.operator.OperatorCommand;
        import dev.quorate.usig.UsigProvider;
        import java.net.*;
        import java.nio.file.*;
        import java.util.List;

        public class Main {
            public static void main(String[] args) throws Exception {
                dev.quorate.core.HostNames.cacheBriefly();
                ClusterFolder.Choices choices = ClusterFolder.Choices.of(Protocol.PBFT)
                        .withLimits(Limits.defaults().with(Limit.CLIENT_TIMEOUT, 120_000));
                ClusterFolder folder = ClusterFolder.create(Path.of(args[0]), choices, List.of(args[1]), 2, Versions.newest(0));
                try (ReplicaEndpoint endpoint = ReplicaEndpoint.start(new InetSocketAddress("127.0.0.1", Integer.parseInt(args[2])));
                        Replica replica = folder.start(0, ObjectService.of(Seats.class, SeatPlan::new));
                        BftClient client = folder.connect(0)) {
                    endpoint.watch(replica);
                    System.out.println("booked: " + ObjectClient.of(Seats.class, client).book("12A", "ann"));
                    callGateway(args[0], args[3]);
                    URL metrics = URI.create("http://127.0.0.1:" + args[2] + "/metrics").toURL();
                    metrics.openConnection(Proxy.NO_PROXY).getInputStream().transferTo(System.out);
                    System.out.println("core is in " + Replica.class.getModule());
                }
                System.out.println("found: " + UsigProvider.named("own").getClass().getModule());
                System.exit(0);
            }

            static void callGateway(String dir, String port) throws Exception {
                Thread.startVirtualThread(() -> System.exit(OperatorCommand.execute("seats", () -> ObjectService.of(Seats.class, SeatPlan::new),
                        List.of(new GatewayCommand(Seats.class)), "gateway", dir, "--client", "1", "--http", port)));
                while (true) {
                    try {
                        String token = Files.readString(Path.of(dir, "gateway.token")).strip();
                        URLConnection call = URI.create("http://127.0.0.1:" + port + "/Seats/book").toURL().openConnection(Proxy.NO_PROXY);
                        call.setRequestProperty("Authorization", "Bearer " + token);
                        call.setRequestProperty("Idempotency-Key", "the-only-call");
                        call.setRequestProperty("Content-Type", "application/json");
                        call.setDoOutput(true);
                        call.getOutputStream().write("{'seat': '12B', 'name': 'bob'}".replace('\\'', '"').getBytes());
                        System.out.println("by HTTP: " + new String(call.getInputStream().readAllBytes()));
                        return;
                    } catch (ConnectException | NoSuchFileException e) {
                        Thread.sleep(100);
                    }
                }
            }
        }
        """;

    @TempDir
    private Path dir;

    @Test
    void aModuleStartsAReplicaAndServesItsMetrics() throws Exception {
        assertThat(Sources.read(Sources.ROOT.resolve("docs/operate/platforms.md")))
                .contains(DESCRIPTOR, OPTIONS);
        String libraries = libraries() + File.pathSeparator + usigModule();
        Path starter = Sources.ROOT.resolve("starter/src/main/java/com/example/seats");
        String classes = dir.resolve("classes").toString();
        Programs.tool(
                "javac",
                List.of(
                        "-proc:none",
                        "-parameters",
                        "-d",
                        classes,
                        "-p",
                        libraries,
                        Files.writeString(dir.resolve("module-info.java"), DESCRIPTOR)
                                .toString(),
                        Files.writeString(dir.resolve("Main.java"), MAIN).toString(),
                        starter.resolve("Seats.java").toString(),
                        starter.resolve("SeatPlan.java").toString()));

        List<String> command = new ArrayList<>(List.of(Programs.JAVA, "-p", classes + File.pathSeparator + libraries));
        command.addAll(List.of(OPTIONS.split(" ", -1)));
        command.addAll(List.of("-m", "com.example.seats/com.example.seats.Main"));
        command.addAll(
                List.of(dir.resolve("cluster").toString(), Ports.address(), "" + Ports.next(), "" + Ports.next()));
        assertThat(Programs.run(new ProcessBuilder(command)))
                .contains(
                        "booked: true",
                        "quorate_executed",
                        "core is in module dev.quorate.core",
                        "by HTTP: true",
                        "found: module com.example.usig")
                .doesNotContain("WARNING");
        assertThat(Programs.filesIn(dir.resolve("cluster")))
                .as("RocksDB's files")
                .anyMatch(file -> file.endsWith("CURRENT"));
    }

    @Test
    void aTrialStartsItsReplicasAsModules() throws Exception {
        String classes = dir.resolve("classes").toString();
        List<String> javac = new ArrayList<>(List.of("-proc:none", "-parameters", "-d", classes, "-p", libraries()));
        javac.add(Files.writeString(dir.resolve("module-info.java"), DESCRIPTOR).toString());
        Programs.filesIn(Sources.ROOT.resolve("starter/src/main/java")).forEach(file -> javac.add(file.toString()));
        Programs.tool("javac", javac);
        ProcessBuilder command = new ProcessBuilder(
                Programs.JAVA, "-XX:TieredStopAtLevel=1", "-p", classes + File.pathSeparator + libraries(), OPTIONS);
        command.command()
                .addAll(List.of("-m", "com.example.seats/com.example.seats.Main", "trial", "data", "--http=0"));
        command.command().add("--base-port=" + GuideReader.firstOfConsecutivePorts(4));
        Path log = dir.resolve("log");

        Daemon trial = Daemon.start(command.directory(dir.toFile()), log);
        try {
            Patience.eventually()
                    .until(() -> !trial.isRunning() || Sources.read(log).contains("curl"));
            assertThat(log).content().contains("/Seats/book");
        } finally {
            trial.stop();
        }
    }

    /** A modular program has only the modules that it resolves. */
    @ParameterizedTest
    @CsvSource({"'java.management,jdk.unsupported', default locale", "jdk.unsupported, --add-modules java.management."})
    void aSimulationComparesMachinesOrNamesTheMissingModule(String modules, String output) throws Exception {
        List<String> options = List.of("-XX:TieredStopAtLevel=1", "--limit-modules=java.logging," + modules);

        assertThat(Programs.run(Programs.java(PriceList.class, options))).contains(output);
    }

    public interface Prices {
        String set(int cents);
    }

    @LocalEffectsOnly // The child JVMs must find its mistake.
    public static class PriceList implements Prices {
        private String shown = "";

        @Override
        public String set(int cents) {
            shown = String.format(Locale.getDefault(), "%.2f", cents / 100.0);
            return shown;
        }

        public static void main(String[] args) {
            Simulation simulation = ObjectSimulation.of(Prices.class, PriceList::new);
            try {
                simulation.requireHolds(1);
                System.out.println(simulation.remarks());
            } catch (AssertionError e) {
                System.out.println(e.getMessage());
            }
        }
    }

    /** Nothing requires it, so only its {@code provides} brings it into the program. */
    private Path usigModule() throws IOException {
        Path module = Files.createDirectory(dir.resolve("usig"));
        Path descriptor = Files.writeString(module.resolve("module-info.java"), """
            module com.example.usig {
                requires dev.quorate.usig;
                provides dev.quorate.usig.UsigProvider with com.example.usig.Own;
            }
            """);
        Path provider = Files.writeString(module.resolve("Own.java"), """
            package com.example.usig;

            import dev.quorate.usig.*;
            import java.util.Optional;

            public class Own implements UsigProvider {
                public String name() { return "own"; }
                public UsigIdentity init(UsigContext context, long epoch) { return null; }
                public UsigIdentity renew(UsigContext context, long epoch) { return null; }
                public Usig open(UsigContext context, Optional<KnownCounter> known) { return null; }
                public UsigVerifier verifier(UsigContext context, UsigIdentity identity) { return null; }
                public boolean mayFollow(UsigContext context, UsigIdentity before, UsigIdentity now) { return false; }
            }
            """);
        Programs.tool(
                "javac",
                List.of(
                        "-proc:none",
                        "-d",
                        module.toString(),
                        "-p",
                        libraries(),
                        descriptor.toString(),
                        provider.toString()));
        return module;
    }

    private static String libraries() {
        return Programs.classPath().stream()
                .map(Path::toString)
                .filter(entry -> !ONLY_FOR_TESTS.matcher(entry).matches())
                .collect(Collectors.joining(File.pathSeparator));
    }
}
