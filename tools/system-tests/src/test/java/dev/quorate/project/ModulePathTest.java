package dev.quorate.project;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.junit.ports.Ports;
import dev.quorate.objects.LocalEffectsOnly;
import dev.quorate.objects.ObjectSimulation;
import dev.quorate.simulator.Simulation;
import dev.quorate.testing.Programs;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A named module runs a replica with all of Quorate on the module path, as the guide to deploying says. */
@Tag("long")
class ModulePathTest {
    private static final Pattern ONLY_FOR_TESTS = Pattern.compile(
            ".*(test-classes|system-tests|test-support|/(junit|jqwik|assertj|awaitility|hamcrest|archunit|byte-buddy|open-?test|apiguardian|surefire)[^/]*\\.jar).*");
    private static final String OPTIONS = "--add-modules ALL-MODULE-PATH,ALL-DEFAULT";

    private static final String DESCRIPTOR = """
        module com.example.seats {
            requires dev.quorate.core;
            requires dev.quorate.monitor;
            requires dev.quorate.objects;
            requires dev.quorate.transport;

            opens com.example.seats to dev.quorate.core, dev.quorate.objects;
        }
        """;

    private static final String MAIN = """
        package com.example.seats;

        import dev.quorate.core.*;
        import dev.quorate.monitor.ReplicaEndpoint;
        import dev.quorate.objects.*;
        import java.net.*;
        import java.nio.file.Path;
        import java.util.List;

        public class Main {
            public static void main(String[] args) throws Exception {
                dev.quorate.core.HostNames.cacheBriefly();
                ClusterFolder.Choices choices = ClusterFolder.Choices.of(Protocol.PBFT)
                        .withLimits(Limits.defaults().with(Limit.CLIENT_TIMEOUT, 120_000));
                ClusterFolder folder = ClusterFolder.create(Path.of(args[0]), choices, List.of(args[1]), 1, Versions.newest(0));
                try (ReplicaEndpoint endpoint = ReplicaEndpoint.start(new InetSocketAddress("127.0.0.1", Integer.parseInt(args[2])));
                        Replica replica = folder.start(0, ObjectService.of(Seats.class, SeatPlan::new));
                        BftClient client = folder.connect(0)) {
                    endpoint.watch(replica);
                    System.out.println("booked: " + ObjectClient.of(Seats.class, client).book("12A", "ann"));
                    URL metrics = URI.create("http://127.0.0.1:" + args[2] + "/metrics").toURL();
                    metrics.openConnection(Proxy.NO_PROXY).getInputStream().transferTo(System.out);
                    System.out.println("core is in " + Replica.class.getModule());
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
        String libraries = libraries();
        Path starter = Sources.ROOT.resolve("starter/src/main/java/com/example/seats");
        String classes = dir.resolve("classes").toString();
        Programs.tool(
                "javac",
                List.of(
                        "-proc:none",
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
        command.addAll(List.of(dir.resolve("cluster").toString(), Ports.address(), "" + Ports.next()));
        assertThat(Programs.run(new ProcessBuilder(command)))
                .contains("booked: true", "quorate_executed", "core is in module dev.quorate.core");
        assertThat(Programs.filesIn(dir.resolve("cluster")))
                .as("RocksDB's files")
                .anyMatch(file -> file.endsWith("CURRENT"));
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

    private String libraries() throws IOException {
        List<String> jars = new ArrayList<>();
        for (Path entry : Programs.classPath()) {
            if (!ONLY_FOR_TESTS.matcher(entry.toString()).matches()) {
                jars.add((Files.isDirectory(entry) ? pack(entry) : entry).toString());
            }
        }
        return String.join(File.pathSeparator, jars);
    }

    /** Before Maven's package phase, a module is a folder {@code MODULE/target/classes}. */
    private Path pack(Path classes) throws IOException {
        Path module = classes.getParent().getParent();
        String name =
                Sources.read(module.resolve("pom.xml")).replaceAll("(?s).*<module.name>(.*)</module.name>.*", "$1");
        Path manifest = Files.writeString(dir.resolve("manifest"), "Automatic-Module-Name: " + name + "\n");
        Path jar = dir.resolve(module.getFileName() + ".jar");
        Programs.tool("jar", List.of("cfm0", jar.toString(), manifest.toString(), "-C", classes.toString(), "."));
        return jar;
    }
}
