package com.example.seats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Real processes of the packaged jar: a cluster goes on when one replica is killed. */
class ClusterIT {
    private static final String JAR = "target/seats.jar";

    @TempDir
    private Path dir;

    @ParameterizedTest
    @CsvSource({"pbft, 4", "minbft, 3"})
    void seatsStayBookedWhenAReplicaIsKilled(String protocol, int replicas) throws Exception {
        int port = freePorts(replicas);
        List<String> command = new ArrayList<>(List.of("NewCluster", dir.toString(), protocol));
        for (int id = 0; id < replicas; id++) {
            command.add("127.0.0.1:" + (port + id));
        }
        run(command.toArray(String[]::new));
        haveClientsWait();
        List<Process> running = new ArrayList<>();
        try {
            for (int id = 0; id < replicas; id++) {
                running.add(start("Server", dir.toString(), "" + id, "127.0.0.1", "0"));
            }
            assertEquals("ann has 12A", run("Client", dir.toString(), "12A", "ann"));
            running.get(0).destroyForcibly().waitFor();
            assertEquals("12A is taken", run("Client", dir.toString(), "12A", "bob"));
            assertEquals("12A ann", run("Client", dir.toString()));
            assertTrue(running.get(1).isAlive());
        } finally {
            running.forEach(Process::destroyForcibly);
        }
    }

    /** Clients begin with the replicas, which take a while to start on a busy machine. */
    private void haveClientsWait() throws IOException {
        Path file = dir.resolve("cluster.yaml");
        String config = Files.readString(file);
        String patient = config.replace("\nlimits:\n", "\nlimits:\n  clientTimeoutMillis: 120000\n");
        assertNotEquals(config, patient);
        Files.writeString(file, patient);
    }

    /** The first of so many. */
    private static int freePorts(int count) {
        while (true) {
            int first = ThreadLocalRandom.current().nextInt(20_000, 32_000);
            int free = 0;
            while (free < count && isFree(first + free)) {
                free++;
            }
            if (free == count) {
                return first;
            }
        }
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }

    private static String run(String... command) throws IOException, InterruptedException {
        Process process = start(command);
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);
        return output.strip();
    }

    private static Process start(String... command) throws IOException {
        List<String> whole = new ArrayList<>();
        whole.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        whole.add("-Xlog:disable"); // Java's own warnings would be among what the test reads.
        whole.addAll(List.of("-cp", JAR, "com.example.seats." + command[0]));
        whole.addAll(List.of(command).subList(1, command.length));
        return new ProcessBuilder(whole)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }
}
