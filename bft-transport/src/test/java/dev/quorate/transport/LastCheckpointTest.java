package dev.quorate.transport;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.Replica;
import dev.quorate.junit.Ports;
import dev.quorate.testing.Counter;
import dev.quorate.testing.Patience;
import dev.quorate.transport.driver.NettyReplica;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/** Operators rely on the log to say whether a replica has operations to replay. Two of three MinBFT replicas run. */
@Isolated("The replicas of other tests write to the same logger")
class LastCheckpointTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(NettyReplica.class);
    private final Level level = logger.getLevel();
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private final List<Replica> replicas = new ArrayList<>();

    @TempDir
    private Path directory;

    private ClusterFolder folder;

    @BeforeEach
    void start() throws Exception {
        lines.start();
        logger.setLevel(Level.INFO);
        logger.addAppender(lines);
        ClusterFolder.Choices choices = ClusterFolder.Choices.of(Protocol.MINBFT)
                .withLimits(Patience.limits().with(Limit.CHECKPOINT_INTERVAL, 2).with(Limit.WINDOW, 4));
        folder = ClusterFolder.create(directory.resolve("cluster"), choices, Ports.addresses(3), 1);
        replicas.add(folder.start(0, new Counter()));
        replicas.add(folder.start(1, new Counter()));
    }

    @AfterEach
    void close() {
        replicas.forEach(Replica::close);
        logger.detachAppender(lines);
        logger.setLevel(level);
    }

    private void execute(int operations) throws Exception {
        try (BftClient client = folder.connect(0)) {
            for (int i = 0; i < operations; i++) {
                client.invoke(Counter.add(1)).get();
            }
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
        execute(4);
        eventually().until(() -> replicas.get(0).status().executed().value() == 5);
        eventually().until(() -> replicas.get(1).status().stable().value() == 4);

        closeAtOnce(replicas.get(1));
        replicas.get(0).close();

        assertThat(warnings()).isZero();
    }

    @Test
    void everyReplicaWithOperationsAfterItsLastCheckpointWarns() throws Exception {
        execute(1);

        closeAtOnce(replicas.get(1));
        replicas.get(0).close();

        assertThat(warnings()).isEqualTo(2);
    }

    private static void closeAtOnce(Replica replica) {
        Thread.currentThread().interrupt();
        replica.close();
        assertThat(Thread.interrupted()).isTrue();
    }
}
