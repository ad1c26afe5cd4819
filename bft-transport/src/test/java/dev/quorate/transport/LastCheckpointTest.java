package dev.quorate.transport;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.quorate.core.BftClient;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.junit.TestCluster;
import dev.quorate.testing.Counter;
import dev.quorate.transport.driver.NettyReplica;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/** Operators rely on the log to say whether a replica has operations to replay. Two of three MinBFT replicas run. */
@Isolated("The replicas of other tests write to the same logger")
class LastCheckpointTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(NettyReplica.class);
    private final Level level = logger.getLevel();
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

    @RegisterExtension
    final TestCluster cluster = TestCluster.of(Counter::new)
            .protocol(Protocol.MINBFT)
            .limit(Limit.CHECKPOINT_INTERVAL, 2)
            .limit(Limit.WINDOW, 4)
            .manualStart()
            .build();

    @BeforeEach
    void start() {
        lines.start();
        logger.setLevel(Level.INFO);
        logger.addAppender(lines);
        cluster.start(0);
        cluster.start(1);
    }

    @AfterEach
    void close() {

        logger.detachAppender(lines);
        logger.setLevel(level);
    }

    /** The first operation is at position 2, after the request for the time. */
    private void execute(int operations) throws Exception {
        BftClient client = cluster.client(0); // It stays open, because closing takes a position.
        for (int i = 0; i < operations; i++) {
            client.invoke(Counter.add(1)).get();
        }
    }

    private long warnings() {
        return lines.list.stream()
                .filter(line -> line.getFormattedMessage().contains("without a last checkpoint"))
                .count();
    }

    /** After the checkpoint at 4, the primary orders the starts of the streams at 5. */
    @Test
    void aBatchWithoutOperationsIsNoReasonToWarn() throws Exception {
        execute(3);
        eventually().until(() -> cluster.replica(0).status().executed().value() == 5);
        eventually().until(() -> cluster.replica(1).status().stable().value() == 4);

        cluster.kill(1);
        cluster.stop(0);

        assertThat(warnings()).isZero();
    }

    @Test
    void everyReplicaWithOperationsAfterItsLastCheckpointWarns() throws Exception {
        execute(2);
        eventually().until(() -> cluster.replica(1).status().executed().value() >= 3);

        cluster.kill(1);
        cluster.stop(0);

        assertThat(warnings()).isEqualTo(2);
    }
}
