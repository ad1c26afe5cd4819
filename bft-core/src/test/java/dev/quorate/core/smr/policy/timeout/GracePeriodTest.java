package dev.quorate.core.smr.policy.timeout;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.smr.Suspicion;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.smr.TimerId;
import dev.quorate.core.smr.replica.CommonParts;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Replica 1 has left for view 2, and a quorum is there. The timeout is ten status intervals, and a short tenure thirty. */
class GracePeriodTest extends TestParts {
    private static final View NEXT = new View(2);

    private record Probe(ReplicaId peer, long tick) {}

    private final List<Probe> probes = new ArrayList<>();
    private final long[] roundTrips = new long[7];
    private long tickMillis = 100;

    GracePeriodTest() {
        leave(4);
    }

    /** Of seven replicas, the next primary has a short tenure. Of four, it has a long one. */
    private void leave(int n) {
        use(ConfigAndKeys.of(Protocol.PBFT, n, 4, SMALL), new CommonParts());
        IntStream.range(2, n).forEach(peer -> parts.synchronizer.onPeerView(id(peer), NEXT));
    }

    private void tick(long silentTicks) {
        parts.readings.onClock(parts.readings.wallClockMillis() + tickMillis);
        parts.readings.onTick();
        parts.synchronizer.onTick(silentTicks);
        parts.inTransit.probe((peer, tick) -> probes.add(new Probe(peer, tick)));
        probes.stream()
                .filter(probe -> probe.tick() + roundTrips[probe.peer().value()] == parts.readings.ticks())
                .forEach(probe -> parts.inTransit.onAnswer(probe.peer(), probe.tick()));
    }

    private int ticksUntilItAsks(IntConsumer interval) {
        return IntStream.range(1, 200)
                .filter(tick -> !step(() -> interval.accept(tick))
                        .sent(ReqViewChange.class)
                        .isEmpty())
                .findFirst()
                .orElseThrow();
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 100, 10", "999, 0, 100, 10", "999, 4, 100, 25", "999, 999, 100, 61", "0, 0, 150, 61"})
    void onlyASlowQuorumOrASlowMachineExtendsTheWaitForANewView(long toPrimary, long toBackup, long millis, int ticks) {
        roundTrips[2] = toPrimary;
        roundTrips[3] = toBackup;
        tickMillis = millis;

        assertThat(ticksUntilItAsks(tick -> {
                    tick(0);
                    if (tick == 10) {
                        parts.synchronizer.onTimer(new TimerId(TimerId.Kind.VIEW, NEXT));
                    }
                }))
                .isEqualTo(ticks);
    }

    @ParameterizedTest
    @CsvSource({"0, 25", "1, 29"})
    void aSilenceAmongSlowPeersIsExtendedOnce(int batches, int ticks) {
        enterSlowly();
        repeat(batches, parts.synchronizer::onProgress);

        assertThat(ticksUntilItAsks(this::tick)).isEqualTo(ticks);
    }

    @Test
    void aLongTenureKeepsRunning() {
        enterSlowly();

        assertThat(ticksUntilItAsks(this::complain)).isEqualTo(200 - 20);
    }

    private void complain(int tick) {
        tick(0);
        parts.synchronizer.suspect(Suspicion.CLIENT_COMPLAINS, "a client");
    }

    @Test
    void aShortTenureStandsStill() {
        leave(7);
        enterSlowly();

        assertThat(ticksUntilItAsks(this::complain))
                .as("two ticks passed before the round trip showed")
                .isEqualTo(24 + 30 - 2);
    }

    @Test
    void aPrimaryCannotStretchItsTenureByRepeatedSilences() {
        leave(7);
        enterSlowly();

        assertThat(ticksUntilItAsks(tick -> {
                    if (tick % 25 == 1) {
                        parts.synchronizer.onProgress();
                    }
                    tick(tick % 25);
                    parts.synchronizer.suspect(Suspicion.CLIENT_COMPLAINS, "a client");
                }))
                .isEqualTo(30 - 2);
    }

    @Test
    void aDisconnectedPrimaryGetsNoGrace() {
        enterSlowly();

        assertThat(ticksUntilItAsks(tick -> parts.synchronizer.onDisconnected(id(2))))
                .isEqualTo(1);
    }

    @Test
    void aDisconnectedPrimaryStaysSuspectWhileItsNewViewIsOverdue() {
        Arrays.fill(roundTrips, 999);
        parts.synchronizer.onDisconnected(id(2));
        repeat(10, () -> tick(0));
        parts.synchronizer.onTimer(new TimerId(TimerId.Kind.VIEW, NEXT));

        repeat(
                20,
                () -> assertThat(step(() -> tick(0)).sent(ReqViewChange.class)).hasSize(1));
    }

    @Test
    void roundTripsAreMeasuredWhileAQuorumGathers() {
        gather();

        tick(0);

        assertThat(probes).isNotEmpty();
    }

    @Test
    void theTimeUntilAQuorumHasGatheredDoesNotUseUpTheGracePeriod() {
        gather();
        tickMillis = 150;
        repeat(100, () -> tick(0));
        IntStream.of(2, 3).forEach(peer -> parts.synchronizer.onPeerView(id(peer), NEXT));
        repeat(10, () -> tick(0));
        parts.synchronizer.onTimer(new TimerId(TimerId.Kind.VIEW, NEXT));

        assertThat(step().sent(ReqViewChange.class)).isEmpty();
    }

    /** Starts again, and leaves for the next view before any peer has. */
    private void gather() {
        use(keys, new CommonParts());
        IntStream.of(2, 3).forEach(peer -> parts.synchronizer.onPeerViewRequest(id(peer), NEXT));
    }

    @Test
    void aSilenceIsExtendedIfThePeersHaveOnlyJustBecomeSlow() {
        repeat(5, () -> tick(0));
        parts.synchronizer.enter(NEXT);
        parts.synchronizer.onProgress();
        Arrays.fill(roundTrips, 4);

        assertThat(ticksUntilItAsks(this::tick)).isEqualTo(29);
    }

    private void enterSlowly() {
        Arrays.fill(roundTrips, 4);
        repeat(20, () -> tick(0));
        parts.synchronizer.enter(NEXT);
    }
}
