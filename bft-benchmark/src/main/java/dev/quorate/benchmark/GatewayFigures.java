package dev.quorate.benchmark;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Protocol;
import dev.quorate.core.Replica;
import dev.quorate.core.Versions;
import dev.quorate.gateway.GatewayCommand;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.StoredMap;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import picocli.CommandLine;

/**
 * Compares 64 HTTP connections to one gateway with 64 Java clients, in turns: {@code GatewayFigures DIRECTORY [SECONDS [ROUNDS]]}. Each
 * caller has one write under way. Four replicas and the callers run in this process, and the gateway in another, with a heap of 128 MiB.
 */
public final class GatewayFigures {
    private static final int CALLERS = 64;

    private GatewayFigures() {}

    /** The service. */
    public interface Counts {
        long add(int key);
    }

    private static final class Stored implements Counts {
        private final StoredMap<Integer, Long> counts = new StoredMap<>();

        @Override
        public long add(int key) {
            return counts.merge(key, 1L, Long::sum);
        }
    }

    /** The gateway's process. */
    public static final class Gateway {
        private Gateway() {}

        public static void main(String[] args) {
            System.exit(new CommandLine(new GatewayCommand(Counts.class)).execute(args));
        }
    }

    /** One caller's work. */
    private interface Caller {
        long callsUntil(int number, long endNanos) throws IOException;
    }

    public static void main(String[] args) throws Exception {
        if (args.length < 1 || args.length > 3) {
            System.err.println("usage: GatewayFigures DIRECTORY [SECONDS [ROUNDS]]");
            System.exit(2);
        }
        int seconds = args.length > 1 ? Integer.parseInt(args[1]) : 20;
        int rounds = args.length > 2 ? Integer.parseInt(args[2]) : 5;
        Path path = Files.createTempDirectory(Files.createDirectories(Path.of(args[0])), "cluster");
        ClusterFolder folder =
                ClusterFolder.create(path, ClusterFolder.Choices.of(Protocol.PBFT), addresses(4), CALLERS + 1);
        folder.setVersions(Versions.newest(ObjectService.of(Counts.class, Stored::new)));
        List<AutoCloseable> open = new ArrayList<>();
        try {
            for (int id = 0; id < 4; id++) {
                Replica replica = folder.start(id, ObjectService.of(Counts.class, Stored::new));
                open.add(replica);
            }
            Caller http = startGateway(folder, open);
            compare(connectClients(folder, open), http, seconds, rounds);
        } finally {
            Collections.reverse(open);
            for (AutoCloseable each : open) {
                each.close();
            }
        }
    }

    private static void compare(Caller java, Caller http, int seconds, int rounds) throws Exception {
        List<Double> ratios = new ArrayList<>();
        for (int round = 0; round <= rounds; round++) {
            double ofJava = rate(java, seconds);
            double ofHttp = rate(http, seconds);
            System.out.printf(
                    Locale.ROOT,
                    "%-8s Java %6.0f calls/s, HTTP %6.0f calls/s, ratio %.2f%n",
                    round == 0 ? "warm-up" : "round " + round,
                    ofJava,
                    ofHttp,
                    ofHttp / ofJava);
            if (round > 0) {
                ratios.add(ofHttp / ofJava);
            }
        }
        Collections.sort(ratios);
        System.out.printf(
                Locale.ROOT,
                "HTTP / Java: median %.2f, from %.2f to %.2f%n",
                ratios.get(rounds / 2),
                ratios.get(0),
                ratios.get(rounds - 1));
    }

    private static double rate(Caller caller, int seconds) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(CALLERS);
        try {
            long start = System.nanoTime();
            long end = start + TimeUnit.SECONDS.toNanos(seconds);
            List<Callable<Long>> work = IntStream.range(0, CALLERS)
                    .<Callable<Long>>mapToObj(number -> () -> caller.callsUntil(number, end))
                    .toList();
            long calls = 0;
            for (Future<Long> done : threads.invokeAll(work)) {
                calls += done.get();
            }
            return calls * 1e9 / (System.nanoTime() - start);
        } finally {
            threads.shutdown();
        }
    }

    private static Caller connectClients(ClusterFolder folder, List<AutoCloseable> open) throws IOException {
        List<Counts> proxies = new ArrayList<>();
        for (int id = 0; id < CALLERS; id++) {
            BftClient client = folder.connect(id);
            open.add(client);
            proxies.add(ObjectClient.of(Counts.class, client));
            proxies.get(id).add(id); // Waits for its connections.
        }
        return (number, end) -> {
            long calls = 0;
            for (; System.nanoTime() - end < 0; calls++) {
                proxies.get(number).add(number);
            }
            return calls;
        };
    }

    private static Caller startGateway(ClusterFolder folder, List<AutoCloseable> open) throws IOException {
        String address = addresses(1).get(0);
        Process gateway = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx128m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Gateway.class.getName(),
                        folder.path().toString(),
                        "--client",
                        "" + CALLERS,
                        "--http",
                        address)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        open.add(gateway::destroy);
        if (gateway.inputReader().lines().noneMatch(line -> line.startsWith("The gateway listens"))) {
            throw new IOException("the gateway did not start");
        }
        String token = Files.readString(folder.path().resolve("gateway.token")).strip();
        int port = Integer.parseInt(address.substring(address.indexOf(':') + 1));
        return (number, end) -> post(port, token, "{\"key\":" + number + "}", end);
    }

    /** A bare socket, so that the callers take little of the CPU time that the cluster needs. */
    private static long post(int port, String token, String body, long endNanos) throws IOException {
        byte[] request = ("POST /Counts/add HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer " + token
                        + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body)
                .getBytes(StandardCharsets.UTF_8);
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            BufferedReader in =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
            long calls = 0;
            for (; System.nanoTime() - endNanos < 0; calls++) {
                socket.getOutputStream().write(request);
                String status = in.readLine();
                // The body is one line, after an empty one.
                String answer = in.lines()
                        .dropWhile(line -> !line.isEmpty())
                        .skip(1)
                        .findFirst()
                        .orElse("");
                if (!"HTTP/1.1 200 OK".equals(status)) {
                    throw new IOException("the gateway answered " + status + " " + answer);
                }
            }
            return calls;
        }
    }

    private static List<String> addresses(int count) throws IOException {
        if (count == 0) {
            return new ArrayList<>();
        }
        // It stays open meanwhile, so that the ports differ.
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            List<String> all = addresses(count - 1);
            all.add("127.0.0.1:" + free.getLocalPort());
            return all;
        }
    }
}
