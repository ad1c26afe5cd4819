package dev.quorate.project.soak;

import dev.quorate.project.Daemon;
import dev.quorate.testing.Patience;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Calls the bank through the gateway. An {@link IOException} means that a retry may help. */
final class HttpBank {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Set<Integer> TRANSIENT = Set.of(429, 503, 504);

    private final Member gateway;

    /** Where the watch resumes. */
    private String lastEvent;

    HttpBank(Member gateway) {
        this.gateway = gateway;
    }

    long transfer(String key) throws IOException, InterruptedException {
        Map<String, Object> arguments = Map.of("id", key, "from", 3, "to", 4, "cents", 7);
        return post(request("transfer").header("Idempotency-Key", key), arguments, Long.class);
    }

    Bank.Summary summary() throws IOException, InterruptedException {
        return post(request("summary"), Map.of(), Bank.Summary.class);
    }

    String document(int length) throws IOException, InterruptedException {
        return post(request("document"), Map.of("length", length), String.class);
    }

    /** Follows the log until the stream ends. */
    void watch(Observations.Watcher watcher, Runnable onEvent) throws IOException, InterruptedException {
        HttpRequest.Builder request = request("log/watch");
        if (lastEvent != null) {
            request.header("Last-Event-ID", lastEvent);
        }
        try (BufferedReader stream = new BufferedReader(new InputStreamReader(send(request), StandardCharsets.UTF_8))) {
            Map<String, String> event = new HashMap<>();
            for (String line = stream.readLine(); line != null; line = stream.readLine()) {
                String[] field = line.split(": ", 2);
                if (field.length == 2) {
                    event.put(field[0], field[1]);
                } else if (line.isEmpty()) {
                    dispatch(event, watcher);
                    event.clear();
                    onEvent.run();
                }
            }
        }
    }

    private void dispatch(Map<String, String> event, Observations.Watcher watcher) throws IOException {
        String kind = event.getOrDefault("event", "");
        if (kind.equals("problem")) {
            throw new IOException(event.get("data"));
        } else if (kind.equals("gap")) {
            watcher.onGap();
        }
        for (JsonNode change : JSON.readTree(event.getOrDefault("data", "[]"))) {
            if (!change.get("value").isNull()) {
                watcher.onLine(change.get("key").asLong(), change.get("value").asString(""));
            }
        }
        lastEvent = event.getOrDefault("id", lastEvent);
    }

    private HttpRequest.Builder request(String route) throws IOException {
        String token = Files.readString(gateway.home().resolve("gateway.token")).strip();
        return gateway.request("/Bank/" + route).timeout(Patience.LIMIT).header("Authorization", "Bearer " + token);
    }

    private static <T> T post(HttpRequest.Builder request, Map<String, Object> arguments, Class<T> result)
            throws IOException, InterruptedException {
        request.POST(HttpRequest.BodyPublishers.ofByteArray(JSON.writeValueAsBytes(arguments)));
        try (InputStream answer = send(request)) {
            return JSON.convertValue(JSON.readTree(answer.readAllBytes()), result);
        }
    }

    private static InputStream send(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<InputStream> answer = Daemon.HTTP.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
        if (answer.statusCode() == 200) {
            return answer.body();
        }
        try (InputStream body = answer.body()) {
            String problem = new String(body.readAllBytes(), StandardCharsets.UTF_8);
            if (TRANSIENT.contains(answer.statusCode())) {
                throw new IOException(problem);
            }
            throw new IllegalStateException(problem);
        }
    }
}
