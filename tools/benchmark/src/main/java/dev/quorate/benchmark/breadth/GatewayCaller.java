package dev.quorate.benchmark.breadth;

import dev.quorate.benchmark.compare.GatewayProcess;
import dev.quorate.sample.kv.cli.shared.KvFolder;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;

/** Calls the {@link Shelf} through a gateway. Like JDBC, it blocks on one connection that stays open, and needs no other thread. */
record GatewayCaller(GatewayProcess gateway) implements Side.Foreign, AutoCloseable {
    @Override
    public List<Row> scan(long from, int count) throws IOException {
        return Json.rows(send(request("scan"), "{\"from\":\"" + from + "\",\"count\":" + count + "}"));
    }

    @Override
    public List<Row> byName(String from, int count) throws IOException {
        return Json.rows(send(request("byName"), "{\"from\":\"" + from + "\",\"count\":" + count + "}"));
    }

    @Override
    public void putDocument(int key, String json) throws IOException {
        HttpURLConnection http = request("putDocument");
        http.setRequestProperty("Idempotency-Key", UUID.randomUUID().toString());
        send(http, "{\"key\":" + key + ",\"document\":" + json + "}");
    }

    @Override
    public String document(int key) throws IOException {
        return send(request("document"), "{\"key\":" + key + "}");
    }

    private HttpURLConnection request(String method) throws IOException {
        URI address = URI.create("http://" + KvFolder.HOST + ":" + gateway.port() + "/Shelf/" + method);
        HttpURLConnection http = (HttpURLConnection) address.toURL().openConnection(Proxy.NO_PROXY);
        http.setRequestProperty("Authorization", "Bearer " + gateway.token());
        http.setRequestProperty("Content-Type", "application/json");
        http.setDoOutput(true);
        return http;
    }

    private static String send(HttpURLConnection http, String body) throws IOException {
        try (OutputStream out = http.getOutputStream()) {
            out.write(body.getBytes(StandardCharsets.UTF_8));
        }
        boolean isRefused = http.getResponseCode() >= HttpURLConnection.HTTP_BAD_REQUEST;
        try (InputStream in = isRefused ? http.getErrorStream() : http.getInputStream()) {
            String answer = in == null ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8);
            if (isRefused) {
                throw new IOException("the gateway has answered " + http.getResponseCode() + " " + answer);
            }
            return answer;
        }
    }

    @Override
    public void close() {
        gateway.close();
    }
}
