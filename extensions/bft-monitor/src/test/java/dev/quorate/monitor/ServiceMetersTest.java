package dev.quorate.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.Protocol;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.StateMap;
import dev.quorate.core.timer.MapTimers;
import dev.quorate.crypto.Bytes;
import dev.quorate.junit.TestCluster;
import dev.quorate.testing.FirstCasesInGate;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/** What an operator learns of quotas and timers. */
@Isolated
class ServiceMetersTest {
    private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            lines.add(event.getFormattedMessage());
        }
    };

    /** Each call sets a timer that fails, and takes a tenth of the quota. */
    private static final class Failing extends MapService {
        private final MapTimers timers = new MapTimers(this, Bytes.fromHex("fe"), (timer, state) -> {
            throw new IllegalStateException("on purpose");
        });

        Failing() {
            measureQuota(Limit.QUOTA_MIB, read -> state().size() / 10.0);
        }

        @Override
        protected byte[] execute(Operation call, StateMap state) throws Exception {
            timers.set(call, state, call.bytes(), call.time());
            state.put(call.bytes(), call.bytes());
            return new byte[0];
        }
    }

    @BeforeEach
    void listen() {
        appender.start();
        root.addAppender(appender);
    }

    @AfterEach
    void stopListening() {
        root.detachAppender(appender);
    }

    @ParameterizedTest
    @EnumSource
    @FirstCasesInGate
    void pausedTimersFillAQuotaAndThenFailOneByOne(Protocol protocol) {
        try (TestCluster cluster =
                TestCluster.of(Failing::new).protocol(protocol).open()) {
            MeterRegistry meters = new SimpleMeterRegistry();
            new ReplicaMeters(meters).watch(cluster.replica(0));
            cluster.change(change -> change.limit(Limit.TIMERS_PER_BATCH, 0));
            IntStream.range(0, 6)
                    .forEach(key ->
                            cluster.client(0).invoke(new byte[] {(byte) key}).join());

            cluster.await(
                    "the gauge",
                    () -> meters.get("quorate.quota.used.ratio")
                                    .tag("limit", "quotaMib")
                                    .gauge()
                                    .value()
                            == 0.6);
            assertThat(meters.get("quorate.call").tag("method", "").timer().count())
                    .isEqualTo(6);
            assertThat(meters.get("quorate.timers.paused").gauge().value()).isOne();
            assertThat(lines)
                    .filteredOn(line -> line.startsWith("A quota is filling up"))
                    .isNotEmpty()
                    .allMatch(line -> line.contains("the service has used 50 %"));

            cluster.change(change -> change.limit(Limit.TIMERS_PER_BATCH, 2));
            cluster.await(
                    "the count to include retries",
                    () -> meters.get("quorate.timers.failed").functionCounter().count() >= 12);
            cluster.await(
                    "each key in the log",
                    () -> IntStream.range(0, 6)
                            .allMatch(key -> lines.toString().contains("A timer failed: key 0x0" + key)));
        }
    }

    @Test
    void aSteadyLoadIsToldWhenItsQuotaWillBeFull() {
        try (TestCluster cluster = TestCluster.of(Failing::new).open()) {
            MeterRegistry meters = new SimpleMeterRegistry();
            new ReplicaMeters(meters).watch(cluster.replica(0));
            Gauge remaining = meters.get("quorate.quota.remaining")
                    .tag("limit", "quotaMib")
                    .gauge();
            cluster.change(change -> change.limit(Limit.TIMERS_PER_BATCH, 0));
            assertThat(remaining.value()).isInfinite();

            for (int key = 0; key < 4; key++) {
                cluster.client(0).invoke(new byte[] {(byte) key}).join();
                cluster.advance(Duration.ofMinutes(10));
            }
            cluster.await("the forecast", () -> Double.isFinite(remaining.value()));
            assertThat(remaining.value()).as("six more steps").isGreaterThanOrEqualTo(3600);
            assertThat(lines).anyMatch(line -> line.startsWith("A quota will be full") && line.endsWith("quotaMib"));
        }
    }

    @Test
    void aClientThatFillsAndFreesItsQuotaDoesNotFloodTheLog() {
        Failing service = new Failing();
        service.measureQuota(
                Limit.TOOLBOX_QUOTA_PERCENT, read -> read.sequenceNumber().value() % 2);
        IntStream.concat(IntStream.range(0, 100), IntStream.range(200_000, 200_100))
                .mapToObj(at -> Operation.ofFastRead(new ClientId(1), new SequenceNumber(at), Bytes.EMPTY))
                .forEach(read -> service.serviceMap().quotas().measure(read, Optional.empty()));

        assertThat(lines)
                .filteredOn(line -> line.startsWith("A quota is filling up"))
                .hasSize(2);
    }
}
