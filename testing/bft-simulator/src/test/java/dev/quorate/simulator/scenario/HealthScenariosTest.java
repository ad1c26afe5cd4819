package dev.quorate.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterHealth;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaHealth;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.simulator.node.Ending;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A replica that keeps up, but whose votes do not count, is left out by the status, by {@code may-stop} and by the probes alike. */
final class HealthScenariosTest {
    private static final Duration MOMENT = Duration.ofSeconds(4);

    private Scenario scenario;
    private int n;

    private void start(Protocol protocol) {
        n = protocol == Protocol.PBFT ? 4 : 3;
        scenario = (protocol == Protocol.PBFT ? Scenario.pbft(n) : Scenario.minbft(n)).start();
        IntStream.range(0, n).forEach(replica -> setClock(replica, 0));
        scenario.runFor(MOMENT);
        assertHealthy();
    }

    private void setClock(int replica, int aheadSeconds) {
        scenario.replica(replica).setWallClockOffset(Duration.ofSeconds(aheadSeconds));
    }

    private ReplicaStatus status(int replica) {
        return scenario.replica(replica).reportedStatus().orElseThrow();
    }

    private ClusterHealth cluster() {
        return ClusterHealth.of(
                scenario.config(0),
                IntStream.range(0, n).boxed().collect(Collectors.toMap(ReplicaId::new, this::status)));
    }

    private void assertMayStop(int replica, boolean expected) {
        assertThat(cluster().mayStop(new ReplicaId(replica))).as("the command").isEqualTo(expected);
        assertThat(ClusterHealth.mayStop(scenario.config(replica), status(replica)))
                .as("the probe")
                .isEqualTo(expected);
    }

    private void assertHealthy() {
        assertThat(cluster().state()).isEqualTo(ClusterHealth.State.HEALTHY);
        assertMayStop(1, true);
    }

    private void assertLeftOut(int replica, ReplicaHealth health) {
        assertThat(status(replica).health()).isEqualTo(health);
        assertThat(cluster().state()).isEqualTo(ClusterHealth.State.DEGRADED);
        IntStream.range(0, n).forEach(each -> assertMayStop(each, each == replica));
    }

    private void write(int times) {
        for (int i = 0; i < times; i++) {
            scenario.client(0).invoke("add x 1");
            scenario.runUntil(scenario.client(0)::isIdle, MOMENT).runFor(Duration.ofSeconds(1));
        }
    }

    @ParameterizedTest
    @CsvSource({"PBFT, 2, 12", "PBFT, 0, -12", "MINBFT, 2, -12", "MINBFT, 0, 12"})
    void aWrongClockShowsInAnIdleCluster(Protocol protocol, int replica, int seconds) {
        start(protocol);
        setClock(replica, seconds);
        scenario.runFor(MOMENT);
        assertLeftOut(replica, ReplicaHealth.WRONG_CLOCK);

        setClock(replica, 0);
        scenario.runFor(MOMENT);
        assertHealthy();
    }

    @Test
    void driftShowsBeforeItMatters() {
        start(Protocol.PBFT);
        setClock(2, -3);
        scenario.runFor(MOMENT);
        assertHealthy();
        assertThat(status(2).details().clockOffset().orElseThrow().toMillis()).isBetween(-3000L, -2900L);
        assertThat(status(1).details().clockOffset()).contains(Duration.ZERO);
    }

    @Test
    void twoClocksThatDriftApartAreNoQuorum() {
        start(Protocol.MINBFT);
        setClock(0, -6);
        setClock(2, 6);
        scenario.runFor(MOMENT);
        assertMayStop(1, false);
        assertThat(cluster().mayStop(new ReplicaId(2))).isTrue();
    }

    @Test
    void aDelayIsNoWrongClock() {
        start(Protocol.PBFT);
        Valve late = scenario.hold(Flow.all().to(2));
        write(12);
        late.open();
        for (int step = 0; step < 80; step++) {
            scenario.runFor(Duration.ofMillis(50));
            assertThat(status(2).details().clockOffset().orElse(Duration.ZERO)).isZero();
        }
        assertHealthy();
    }

    @Test
    void aReplicaWhoseServiceHangsIsLeftOut() {
        start(Protocol.MINBFT);
        scenario.replica(2).hangService();
        write(8);
        assertLeftOut(2, ReplicaHealth.BLOCKED);
    }

    /** A rolling restart asks until it hears yes, so one wrong moment is enough. */
    @ParameterizedTest
    @CsvSource({"PBFT, 12", "PBFT, -12", "MINBFT, 12", "MINBFT, -12"})
    void aReplicaThatBootsWithAWrongClockNeverCounts(Protocol protocol, int seconds) {
        start(protocol);
        scenario.replica(2).crash(Ending.KILLED);
        scenario.runFor(MOMENT.multipliedBy(2));
        setClock(2, seconds);
        scenario.restart(2);
        for (int step = 0; step < 80; step++) {
            scenario.runFor(Duration.ofMillis(50));
            assertMayStop(1, false);
        }
        assertLeftOut(2, ReplicaHealth.WRONG_CLOCK);
    }

    @Test
    void aUsigWithoutReserveShowsInAnIdleCluster() {
        start(Protocol.MINBFT);
        scenario.budget(2).exhaust();
        scenario.runFor(MOMENT);
        assertLeftOut(2, ReplicaHealth.ABSTAINING);

        scenario.budget(2).raise();
        scenario.runFor(MOMENT);
        assertHealthy();
    }

    @Test
    void replicasThatAbstainTogetherKeepNamingTheCause() {
        start(Protocol.MINBFT);
        IntStream.range(0, n).forEach(replica -> scenario.budget(replica).exhaust());
        for (int step = 0; step < 20; step++) {
            scenario.runFor(Duration.ofMillis(200));
            assertThat(status(1).health()).isEqualTo(ReplicaHealth.ABSTAINING);
        }
    }

    /** A faulty primary can make a backup abstain, and then fall silent. The next primary has that backup's vote. */
    @Test
    void aPeerThatAbstainsDoesNotTakeTheOthersOutOfService() {
        start(Protocol.PBFT);
        setClock(2, 12);
        write(12);
        setClock(2, 0);
        scenario.lose(Flow.all().from(0));
        scenario.runFor(MOMENT.multipliedBy(2));
        assertThat(status(2).health()).isEqualTo(ReplicaHealth.ABSTAINING);
        assertThat(status(1).health()).isEqualTo(ReplicaHealth.READY);
    }
}
