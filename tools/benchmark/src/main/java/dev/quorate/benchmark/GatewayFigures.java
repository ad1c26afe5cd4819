package dev.quorate.benchmark;

import static dev.quorate.benchmark.Turns.CALLERS;

import dev.quorate.benchmark.Turns.Caller;
import dev.quorate.core.ClusterFolder;
import dev.quorate.gateway.GatewayCommand;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.StoredMap;
import dev.quorate.sample.kv.cli.local.Children;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;

/**
 * Compares 64 HTTP connections to one gateway with 64 Java clients, in turns: {@code GatewayFigures DIRECTORY [SECONDS [ROUNDS]]}. Each
 * caller has one write in flight. Four replicas and the callers run in this process, and the gateway in another, with a heap of 128 MiB.
 */
public final class GatewayFigures {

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

    public static void main(String[] args) throws Exception {
        try (Turns turns = Turns.of(GatewayFigures.class, args)) {
            ClusterFolder folder = turns.start(() -> ObjectService.of(Counts.class, Stored::new), CALLERS + 1);
            Caller http = startGateway(folder, turns);
            turns.compare(CALLERS, "Java", connectClients(folder, turns), "HTTP", http);
        }
    }

    private static Caller connectClients(ClusterFolder folder, Turns turns) throws IOException {
        List<Counts> proxies = new ArrayList<>();
        for (int id = 0; id < CALLERS; id++) {
            proxies.add(ObjectClient.of(Counts.class, turns.connect(folder, id)));
            proxies.get(id).add(id); // Waits for its connections.
        }
        return Turns.repeating(number -> proxies.get(number).add(number));
    }

    private static Caller startGateway(ClusterFolder folder, Turns turns) throws IOException {
        String address = Turns.addresses(1).get(0);
        Process gateway = Children.start(new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx128m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Gateway.class.getName(),
                        folder.path().toString(),
                        "--client",
                        "" + CALLERS,
                        "--no-require-idempotency-key", // The Java clients send none either.
                        "--http",
                        address)
                .redirectError(ProcessBuilder.Redirect.INHERIT));
        turns.closeLater(gateway::destroy);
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
}
