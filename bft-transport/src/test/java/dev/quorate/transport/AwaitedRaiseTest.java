package dev.quorate.transport;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.quorate.core.BftClient;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.KeyRange;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReadResult;
import dev.quorate.core.StateMap;
import dev.quorate.crypto.Bytes;
import dev.quorate.junit.TestCluster;
import dev.quorate.testing.FirstCasesInGate;
import dev.quorate.testing.OldLevels;
import dev.quorate.testing.Patience;
import dev.quorate.transport.driver.NettyReplica;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** A cluster below the oldest level that is served, and its clients before and after the raise. */
@Isolated("The replicas of other tests write to the same logger")
class AwaitedRaiseTest {
    private static final byte[] KEY = {1};

    private static final class Echo extends MapService {
        @Override
        protected byte[] execute(Operation operation, StateMap state) {
            return operation.toByteArray();
        }

        @Override
        protected ReadResult read(Operation operation, StateMap state) {
            return ReadResult.of(operation.toByteArray());
        }

        @Override
        protected boolean mayWatch(ClientId client, KeyRange range, StateMap state) {
            return true;
        }
    }

    private enum Call {
        ORDERED(client -> client.invoke(KEY)),
        FAST_READ(client -> client.read(KEY)),
        LOCAL_READ(client -> client.readingFrom(1).read(KEY)),
        RECEIPT(client -> client.invokeWithReceipt(KEY)),
        WATCH(client -> client.watch(KeyRange.key(Bytes.wrap(KEY))));

        @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
        final Function<BftClient, CompletableFuture<?>> start;

        Call(Function<BftClient, CompletableFuture<?>> start) {
            this.start = start;
        }
    }

    private static TestCluster open(Protocol protocol, int level) {
        return OldLevels.open(
                TestCluster.of(Echo::new)
                        .protocol(protocol)
                        .fastReads(true)
                        .eachReplica((replica, number) -> replica.localReaders(Set.of(new ClientId(1)))),
                level);
    }

    @ParameterizedTest
    @CsvSource({"PBFT, 1", "MINBFT, 1", "PBFT, 6", "MINBFT, 6"})
    @FirstCasesInGate
    void aClientIsRefusedWithAdviceUntilTheRaise(Protocol protocol, int level) {
        try (TestCluster cluster = open(protocol, level)) {
            for (Call call : Call.values()) {
                OldLevels.requireAdvice(level, call.start.apply(cluster.client(1)));
            }

            cluster.change(ClusterChange::raiseLevel);
            cluster.awaitCaughtUp();

            for (Call call : Call.values()) {
                assertThat(call.start.apply(cluster.client(1))).as("%s", call).succeedsWithin(Patience.LIMIT);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"PBFT, 1, false", "PBFT, 5, true", "MINBFT, 5, false", "MINBFT, 1, true"})
    @FirstCasesInGate
    void aClientWithAFileFromBeforeTheRaiseIsServed(Protocol protocol, int level, boolean startsFirst)
            throws IOException {
        try (TestCluster cluster = open(protocol, level)) {
            ClusterConfig before = cluster.config();
            cluster.change(ClusterChange::raiseLevel);
            cluster.awaitCaughtUp();

            for (Call call : Call.values()) {
                if (startsFirst) {
                    cluster.stopAll();
                }
                try (BftClient client = cluster.folder().connect(before, 1)) {
                    CompletableFuture<?> first = call.start.apply(client);
                    cluster.startAll();

                    assertThat(first).as("%s", call).succeedsWithin(Patience.LIMIT);
                }
            }
        }
    }

    @Test
    void aReplicaLogsTheCommand() {
        Logger logger = (Logger) LoggerFactory.getLogger(NettyReplica.class);
        Level level = logger.getLevel();
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(lines);
        try {
            OldLevels.open(TestCluster.of(Echo::new).replicas(1), 3).close();
        } finally {
            logger.detachAppender(lines);
            logger.setLevel(level);
        }

        assertThat(lines.list)
                .map(ILoggingEvent::getFormattedMessage)
                .anySatisfy(line -> assertThat(line).contains("at level 3", "upgrade level DIR 8"));
    }
}
