package dev.quorate.core.service;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.read.ListAppender;
import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.Operation;
import dev.quorate.core.ReadResult;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.smr.Effect;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class LogTextTest {
    private static final String FORGED = "Zoë\r\nERROR forged\033[2J";
    private static final String ESCAPED = "Zoë\\u000d\\u000aERROR forged\\u001b[2J";

    @Test
    void whatAServiceThrowsReachesTheBackEndEscaped() {
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        Logger logger = (Logger) LoggerFactory.getLogger(ServiceRunner.class);
        logger.addAppender(log);
        try {
            new ServiceRunner(new Quoting(), CallRules.newest(), 0)
                    .read(new Effect.Read(new RequestId(new ClientId(0), 1, 1), Bytes.EMPTY));
        } finally {
            logger.detachAppender(log);
        }

        assertThat(log.list)
                .anySatisfy(event -> assertThat(ThrowableProxyUtil.asString(event.getThrowableProxy()))
                        .contains(
                                "IllegalStateException: " + ESCAPED,
                                "IOException: " + ESCAPED,
                                "ArithmeticException: " + ESCAPED,
                                "Quoting.read")
                        .doesNotContain("\033"));
    }

    @Test
    void aHarmlessExceptionKeepsItsType() {
        Exception harmless = new IllegalStateException("Zoë", new IOException());
        assertThat(LogText.of(harmless)).isSameAs(harmless);
    }

    @Test
    void longTextsAndCyclesAreCut() {
        Exception first = new IOException("x".repeat(1 << 20));
        first.initCause(new IOException(FORGED, first));

        assertThat(LogText.of(first))
                .hasRootCauseMessage("java.io.IOException: " + ESCAPED)
                .message()
                .hasSizeLessThan(5_000);
    }

    private static final class Quoting implements ReplicatedService {
        @Override
        public byte[] execute(Operation operation) {
            return new byte[0];
        }

        @Override
        public ReadResult read(Operation operation) {
            RuntimeException e = new IllegalStateException(FORGED, new IOException(FORGED));
            e.addSuppressed(new ArithmeticException(FORGED));
            throw e;
        }

        @Override
        public void snapshot(SnapshotWriter out) {}

        @Override
        public void restore(SnapshotReader in) {}
    }
}
