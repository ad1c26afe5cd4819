package dev.quorate.gateway.http;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.quorate.core.InvocationException;
import dev.quorate.core.Limit;
import dev.quorate.gateway.ScriptedClient;
import dev.quorate.objects.LocalClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.ReadOnly;
import dev.quorate.testing.LocalEffectsOnly;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** What a gateway does about blocked threads, stalled callers and hostile text, and what its log says. */
class UnattendedTest {
    private static final Semaphore BLOCK = new Semaphore(0);

    public interface Odd {
        @LocalEffectsOnly
        record Word(String text) {
            public Word {
                if (text.equals("block")) {
                    BLOCK.acquireUninterruptibly();
                } else if (text.startsWith("refuse")) {
                    throw new IllegalArgumentException(text);
                }
            }
        }

        default void say(Word word) {}

        /** Each letter takes six bytes in JSON. */
        @ReadOnly
        default String large() {
            return "\1".repeat(4 << 20);
        }
    }

    static final class Empty implements Odd {}

    private final LocalClient client = LocalClient.of(ObjectService.of(Odd.class, Empty::new));

    @Test
    void aBlockedConstructorHoldsUpNobodyElseAndEndsTheGateway() throws IOException {
        try (Loopback gateway = new Loopback(client, Odd.class)) {
            gateway.send("POST /Odd/say", Loopback.TOKEN + "Content-Length: 25\r\n", "{\"word\":{\"text\":\"block\"}}");
            Patience.eventually().until(BLOCK::hasQueuedThreads);
            assertThat(gateway.post("/Odd/say", "{'word':{'text':'a'}}")).startsWith("HTTP/1.1 200");
            for (int i = 0; i < Health.PATIENCE_CHECKS; i++) {
                assertThat(gateway.server.check()).isEmpty();
            }
            assertThat(gateway.server.check().orElseThrow()).contains("does not return", "Word.<init>");
            BLOCK.release();
        }
    }

    @Test
    void aClosedClientEndsTheGatewayButALateStatusDoesNot() {
        ScriptedClient scripted = new ScriptedClient();
        Health health = new Health(scripted, Optional.empty(), new AtomicLong()::incrementAndGet);
        scripted.outage = new InvocationException(InvocationException.Reason.TIMEOUT, "silent");
        health.check();
        assertThat(health.whyNotReady()).as("while large results arrive").isEmpty();
        scripted.outage = new InvocationException(InvocationException.Reason.CLOSED, "revoked");
        health.check();
        assertThat(health.failure()).contains("revoked");
    }

    @Test
    void aGatewayThatReadsLocallyIsReadableWithoutAWorkingCluster() {
        ScriptedClient cluster = new ScriptedClient();
        cluster.outage = new InvocationException(InvocationException.Reason.TIMEOUT, "silent");
        Health plain = new Health(cluster, Optional.empty(), () -> 0);
        Health local = new Health(cluster, Optional.of(new LocalSource(client, 0)), () -> 0);
        plain.check();
        local.check();
        assertThat(plain.whyNotReadable()).isPresent();
        assertThat(local.whyNotReady()).isPresent();
        assertThat(local.whyNotReadable()).isEmpty();

        local.drain();
        assertThat(local.whyNotReadable()).contains("the gateway is stopping");
    }

    @Test
    @Tag("long")
    void anAnswerGetsTheMemoryOfACallerThatDoesNotRead() throws IOException {
        client.setLimit(Limit.MAX_RESULT_BYTES, 5 << 20);
        Memory memory = new Memory(25 << 20, Capacity.PATIENCE.dividedBy(2));
        try (Loopback gateway = new Loopback(client, Odd.class, new Capacity(3, 1, 1000, 8, memory))) {
            Socket stalled = gateway.send("POST /Odd/large", Loopback.TOKEN, "");
            assertThat(Loopback.status(stalled)).isEqualTo(200);
            assertThat(gateway.post("/Odd/large", "").length()).isGreaterThan(24 << 20);
            assertThat(stalled.getInputStream().transferTo(OutputStream.nullOutputStream()))
                    .isLessThan(24 << 20);
        }
    }

    @Test
    void theLogHasOnePlainLineForARefusalWithoutTheCallersDataAndCannotBeFlooded() throws IOException {
        List<ILoggingEvent> lines = new CopyOnWriteArrayList<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                if (event.getFormattedMessage().startsWith("mine ")) {
                    lines.add(event);
                }
            }
        };
        appender.start();
        try (Loopback gateway = new Loopback(client, Odd.class)) {
            Patience.eventually().until(() -> LoggerFactory.getLogger(RequestLog.class) instanceof Logger);
            ((Logger) LoggerFactory.getLogger(RequestLog.class)).setLevel(Level.INFO);
            ((Logger) LoggerFactory.getLogger(RequestLog.class)).addAppender(appender);
            for (int i = 0; i <= RequestLog.WARNINGS_PER_MINUTE; i++) {
                Loopback.status(gateway.send("GET /%0Aforged", "X-Request-Id: mine\r\n", ""));
            }
            assertThat(lines).as("of strangers").hasSizeBetween(5, 10);
            int ofStrangers = lines.size();
            String mine = Loopback.TOKEN + "X-Request-Id: mine\r\n";
            for (int i = 0; i <= RequestLog.WARNINGS_PER_MINUTE; i++) {
                gateway.post("/forged", mine, "");
            }
            assertThat(gateway.post("/Odd/say", mine, "{'word':{'text':'refuse\\n\\u001bforged'}}"))
                    .contains("x-request-id: mine", "forged");
            assertThat(lines.stream()
                            .skip(ofStrangers)
                            .filter(line -> line.getLevel().equals(Level.WARN)))
                    .hasSize(RequestLog.WARNINGS_PER_MINUTE + 1)
                    .allMatch(line -> line.getThrowableProxy() == null);
            assertThat(lines.get(0).getFormattedMessage()).contains("GET - 401");
            assertThat(lines.get(lines.size() - 1).getFormattedMessage())
                    .contains("POST /Odd/say 400")
                    .endsWith("invalid-request");

            int before = lines.size();
            assertThat(Loopback.status(gateway.send("forged /Odd/say", mine, "")))
                    .isEqualTo(405);
            assertThat(gateway.post("/Odd/say?forged=1", mine, "")).contains(" 400 ");
            assertThat(gateway.post("/Odd/say", mine, "{'word':forged}")).contains(" 400 ");
            assertThat(lines)
                    .hasSize(before + 3)
                    .noneMatch(line -> line.getFormattedMessage().contains("forged"));
            assertThat(RequestLog.describe(new IllegalStateException("forged")))
                    .contains("IllegalStateException at")
                    .doesNotContain("forged");
        } finally {
            ((Logger) LoggerFactory.getLogger(RequestLog.class)).detachAppender(appender);
        }
    }
}
