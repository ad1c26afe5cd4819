package dev.quorate.testing;

import static dev.quorate.testing.Patience.eventually;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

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
import java.util.stream.Collectors;

/** A headless Chromium with one page, driven through its DevTools protocol. */
public final class Browser implements AutoCloseable {
    private static final Path PROGRAM = Path.of("/usr/bin/chromium");

    private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();
    private final Process process;
    private WebSocket socket;

    /** Keeps its files in the folder {@code profile}. Skips the test if Chromium is not installed. */
    public Browser(Path profile) throws IOException {
        assumeTrue(Files.isExecutable(PROGRAM), "there is no Chromium");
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
        return Document.parse(http.send(list, BodyHandlers.ofString()).body()).elements().stream()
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
    private Document call(String method, Map<String, Object> parameters) throws InterruptedException {
        socket.sendText(json(Map.of("id", 1, "method", method, "params", parameters)), true)
                .join();
        return Document.parse(answers.take()).at("result");
    }

    private static String json(Object value) {
        if (value instanceof Map<?, ?> members) {
            return members.entrySet().stream()
                    .map(member -> json(member.getKey()) + ":" + json(member.getValue()))
                    .collect(Collectors.joining(",", "{", "}"));
        }
        return value instanceof String text ? '"' + text.replaceAll("[\"\\\\]", "\\\\$0") + '"' : value.toString();
    }

    public void open(String url, int width, int height) throws InterruptedException {
        resize(width, height);
        call("Page.navigate", Map.of("url", url));
    }

    public void resize(int width, int height) throws InterruptedException {
        call(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", width < 600));
    }

    /** As in the browser's settings, where 16 is the default. */
    public void setTextSize(int pixels) throws InterruptedException {
        call("Page.setFontSizes", Map.of("fontSizes", Map.of("standard", pixels)));
    }

    /** The texts of the selected elements that do not fit into them. */
    public String cutOff(String selector) throws InterruptedException {
        return evaluate(
                "[...document.querySelectorAll('" + selector + "')].filter(e => e.scrollWidth > e.clientWidth + 1"
                        + " || e.scrollHeight > e.clientHeight + 1).map(e => e.textContent).join() || 'none'");
    }

    /** The value of a JavaScript expression as text; empty if it fails, as it does before the page has been drawn. */
    public String evaluate(String expression) throws InterruptedException {
        String guarded = "try { String(" + expression + ") } catch (e) { '' }";
        return call("Runtime.evaluate", Map.of("expression", guarded))
                .at("result")
                .at("value")
                .text();
    }

    /** The visible text of an element. */
    public String text(String selector) throws InterruptedException {
        return evaluate("document.querySelector('" + selector + "').innerText");
    }

    /** The middle of an element, as x and y. */
    public List<Integer> middle(String selector) throws InterruptedException {
        String box = "document.querySelector('" + selector + "').getBoundingClientRect()";
        return List.of(
                Integer.valueOf(evaluate("Math.round(" + box + ".x + " + box + ".width / 2)")),
                Integer.valueOf(evaluate("Math.round(" + box + ".y + " + box + ".height / 2)")));
    }

    /** Sends an event of the type {@code mousePressed} or {@code mouseReleased}. */
    public void mouse(String type, List<Integer> at) throws InterruptedException {
        call(
                "Input.dispatchMouseEvent",
                Map.of("type", type, "x", at.get(0), "y", at.get(1), "button", "left", "clickCount", 1));
    }

    public void click(String selector) throws InterruptedException {
        evaluate("document.querySelector('" + selector + "').scrollIntoView()");
        click(middle(selector));
    }

    public void click(List<Integer> at) throws InterruptedException {
        mouse("mousePressed", at);
        mouse("mouseReleased", at);
    }

    @Override
    public void close() {
        List<ProcessHandle> children = process.descendants().toList();
        process.destroyForcibly();
        children.forEach(ProcessHandle::destroyForcibly);
        process.onExit().join();
    }
}
