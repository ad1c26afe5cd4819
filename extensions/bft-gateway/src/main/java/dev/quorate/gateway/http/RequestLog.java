package dev.quorate.gateway.http;

import dev.quorate.core.service.LogText;
import dev.quorate.gateway.api.Problem;
import dev.quorate.operator.inspect.ProblemKind;
import dev.quorate.transport.thread.LogThrottle;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * One line for each request with a token, and lines at a bounded rate for all others. A line holds nothing that the caller
 * has sent but the request's id and trace, so it omits the messages of problems and exceptions. Lines are escaped all the same. For the event loop only.
 */
final class RequestLog {
    private static final Logger LOG = LoggerFactory.getLogger(RequestLog.class);

    /** Of each topic, for callers with a token. */
    static final int WARNINGS_PER_MINUTE = 100;

    static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final int MAX_FRAMES = 8;
    private static final Pattern ID = Pattern.compile("[\\w.:-]{1,64}");

    /** W3C Trace Context. A later version may append fields, which are not logged. */
    private static final Pattern TRACE = Pattern.compile("([0-9a-f]{2}-[0-9a-f]{32}-[0-9a-f]{16}-[0-9a-f]{2})(-.*)?");

    private final Map<String, Integer> warnings = new HashMap<>();
    private final Map<String, LogThrottle> strangers = new HashMap<>();
    private long minuteStartNanos = System.nanoTime();

    /** The id that a caller or its proxy has given, if that is plain; otherwise a new one. */
    static String id(String given) {
        return given != null && ID.matcher(given).matches()
                ? given
                : HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong());
    }

    /** How a line shows a {@code traceparent} header; empty if that is null or malformed. */
    static String trace(String given) {
        Matcher trace = TRACE.matcher(Objects.requireNonNullElse(given, ""));
        return trace.matches() ? " traceparent=" + trace.group(1) : "";
    }

    /** Names a slow call together with a position, by which the replicas' logs find it. Asking for that is not free, so it is bounded. */
    void slow(String line, Supplier<CompletableFuture<String>> position) {
        if (count("slow") <= WARNINGS_PER_MINUTE) {
            var _ = position.get().thenAccept(where -> LOG.warn("Slow call: {}, {}", LogText.of(line), where));
        }
    }

    private int count(String topic) {
        if (System.nanoTime() - minuteStartNanos > TimeUnit.MINUTES.toNanos(1)) {
            minuteStartNanos = System.nanoTime();
            warnings.clear();
        }
        return warnings.merge(topic, 1, Integer::sum);
    }

    void info(boolean hasToken, Supplier<String> line) {
        if (!hasToken) {
            ofStranger(Level.INFO, "", line);
        } else if (LOG.isInfoEnabled()) {
            LOG.info(LogText.of(line.get()));
        }
    }

    /** A declared exception and a missing outcome are ordinary answers. */
    void problem(boolean hasToken, Supplier<String> request, Problem problem) {
        Supplier<String> line = () -> request.get() + " " + problem.kind().title()
                + (problem.getCause() == null ? "" : ": " + describe(problem.getCause()));
        if (problem.kind() == ProblemKind.EXCEPTION || problem.kind() == ProblemKind.NO_OUTCOME) {
            info(hasToken, line);
        } else {
            warn(hasToken, problem.kind().title(), line);
        }
    }

    void warn(boolean hasToken, String topic, Supplier<String> line) {
        if (!hasToken) {
            ofStranger(Level.WARN, topic, line);
            return;
        }
        int count = count(topic);
        if (count > WARNINGS_PER_MINUTE) {
            info(hasToken, line);
        } else {
            LOG.warn(
                    "{}{}",
                    LogText.of(line.get()),
                    count == WARNINGS_PER_MINUTE
                            ? " (for the rest of this minute, such lines are logged at INFO)"
                            : "");
        }
    }

    private void ofStranger(Level level, String topic, Supplier<String> line) {
        strangers
                .computeIfAbsent(topic, any -> new LogThrottle())
                .log(left -> LOG.atLevel(level).log("{}{}", LogText.of(line.get()), left));
    }

    /** An exception without its message, which may quote the request or its result. */
    static String describe(Throwable thrown) {
        return thrown.getClass().getName() + where(thrown.getStackTrace());
    }

    /** The top of a stack, in one line. It leaves out the JDK's frames, which would hide those of the service. */
    static String where(StackTraceElement[] stack) {
        return Stream.of(stack)
                .filter(frame -> !"java.base".equals(frame.getModuleName()))
                .limit(MAX_FRAMES)
                .map(frame -> " at " + frame)
                .collect(Collectors.joining());
    }
}
