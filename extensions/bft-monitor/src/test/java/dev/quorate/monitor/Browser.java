package dev.quorate.monitor;

import static dev.quorate.testing.Patience.eventually;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;

/** A headless Chromium with one page, driven through its DevTools protocol. */
final class Browser implements AutoCloseable {
    static final Path PROGRAM = Path.of("/usr/bin/chromium");

    private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();
    private final Process process;
    private WebSocket socket;

    /** @param profile a folder for the browser's files */
    Browser(Path profile) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                        PROGRAM.toString(),
                        "--headless",
                        "--no-sandbox",
                        "--disable-gpu",
                        "--disable-background-networking",
                        "--lang=en-US",
                        "--remote-debugging-port=0",
                        "--user-data-dir=" + profile,
                        "about:blank")
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().put("TMPDIR", Files.createDirectories(profile).toString());
        process = builder.start();
        try {
            HttpClient http = HttpClient.newHttpClient();
            URI page = eventually().ignoreExceptions().until(() -> page(http, profile), found -> true);
            socket = http.newWebSocketBuilder().buildAsync(page, new Answers()).join();
        } finally {
            if (socket == null) {
                close();
            }
        }
    }

    private static URI page(HttpClient http, Path profile) throws IOException, InterruptedException {
        String port = Files.readAllLines(profile.resolve("DevToolsActivePort")).get(0);
        HttpRequest list = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/json"))
                .build();
        return Tree.parse(http.send(list, BodyHandlers.ofString()).body()).elements().stream()
                .filter(target -> target.at("type").text().equals("page"))
                .map(target -> URI.create(target.at("webSocketDebuggerUrl").text()))
                .findFirst()
                .orElseThrow();
    }

    private final class Answers implements WebSocket.Listener {
        private final StringBuilder message = new StringBuilder();

        @Override
        public CompletionStage<?> onText(WebSocket from, CharSequence part, boolean isLast) {
            message.append(part);
            if (isLast) {
                answers.add(message.toString());
                message.setLength(0);
            }
            from.request(1);
            return null;
        }
    }

    /** Calls a method of the protocol, and returns its result. No events are enabled, so the next message is the answer. */
    Tree call(String method, Map<String, Object> parameters) throws InterruptedException {
        Json named = new Json();
        parameters.forEach(named::with);
        socket.sendText(
                        new Json()
                                .with("id", 1)
                                .with("method", method)
                                .with("params", named)
                                .toString(),
                        true)
                .join();
        return Tree.parse(answers.take()).at("result");
    }

    void open(String url, int width, int height) throws InterruptedException {
        resize(width, height);
        call("Page.navigate", Map.of("url", url));
    }

    void resize(int width, int height) throws InterruptedException {
        call(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", width < 600));
    }

    /** The value of a JavaScript expression as text; empty if it fails, as it does before the page has been drawn. */
    String evaluate(String expression) throws InterruptedException {
        String guarded = "try { String(" + expression + ") } catch (e) { '' }";
        return call("Runtime.evaluate", Map.of("expression", guarded))
                .at("result")
                .at("value")
                .text();
    }

    /** The visible text of an element. */
    String text(String selector) throws InterruptedException {
        return evaluate("document.querySelector('" + selector + "').innerText");
    }

    /** The middle of an element, as x and y. */
    List<Integer> middle(String selector) throws InterruptedException {
        String box = "document.querySelector('" + selector + "').getBoundingClientRect()";
        return List.of(
                Integer.valueOf(evaluate("Math.round(" + box + ".x + " + box + ".width / 2)")),
                Integer.valueOf(evaluate("Math.round(" + box + ".y + " + box + ".height / 2)")));
    }

    /** @param type {@code mousePressed} or {@code mouseReleased} */
    void mouse(String type, List<Integer> at) throws InterruptedException {
        call(
                "Input.dispatchMouseEvent",
                Map.of("type", type, "x", at.get(0), "y", at.get(1), "button", "left", "clickCount", 1));
    }

    @Override
    public void close() {
        List<ProcessHandle> children = process.descendants().toList();
        process.destroyForcibly();
        children.forEach(ProcessHandle::destroyForcibly);
        process.onExit().join();
    }
}
