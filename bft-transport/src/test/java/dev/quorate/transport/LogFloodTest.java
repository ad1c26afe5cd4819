package dev.quorate.transport;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.quorate.testing.ClusterKeys;
import dev.quorate.transport.driver.NettyReplica;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Whoever connects again and again does not fill a disk with log lines. */
@Tag("long")
class LogFloodTest {
    /** Ids that no other test has: they log at the same time. */
    private static final int SELF = 41;

    private static final int OTHER = 40;
    private static final int CLIENT = 39;
    private static final int ROUNDS = 20;
    private static final int MOST_LINES = 10;

    private final Logger logger = (Logger) LoggerFactory.getLogger("dev.quorate.transport");
    private final Lines lines = new Lines();
    private ClusterKeys cluster;
    private NettyReplica replica;

    @BeforeEach
    void start() throws IOException {
        cluster = ClusterKeys.of(SELF + 1, CLIENT + 1);
        replica = ReplicaRig.start(cluster, SELF, new FakeProtocol());
        logger.setLevel(Level.INFO);
        lines.start();
        logger.addAppender(lines);
    }

    @AfterEach
    void close() {
        logger.detachAppender(lines);
        replica.close();
    }

    @Test
    void aClientThatBreaksTlsIsNotWorthALineEachTime() throws IOException {
        for (int i = 0; i < ROUNDS; i++) {
            try (TestPeer peer = TestPeer.member(cluster, cluster.port(SELF), cluster.client(CLIENT), 1)) {
                peer.sendPlain(new byte[100]);
                peer.awaitClosed();
            }
        }
        assertThat(lines.texts).hasSizeLessThan(MOST_LINES);
    }

    @Test
    void aReplicaThatReconnectsIsNotWorthALineEachTime() throws IOException {
        for (int i = 0; i < ROUNDS; i++) {
            TestPeer.member(cluster, cluster.port(SELF), cluster.replica(OTHER), 0)
                    .close();
        }
        assertThat(lines.texts).isNotEmpty().hasSizeLessThan(MOST_LINES);
    }

    private static final class Lines extends AppenderBase<ILoggingEvent> {
        private final List<String> texts = new CopyOnWriteArrayList<>();

        @Override
        protected void append(ILoggingEvent event) {
            String text = event.getFormattedMessage();
            if (text.contains("replica " + SELF) || text.contains("client " + CLIENT)) {
                texts.add(text);
            }
        }
    }
}
