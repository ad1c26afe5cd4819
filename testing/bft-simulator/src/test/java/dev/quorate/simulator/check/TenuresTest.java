package dev.quorate.simulator.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.smr.Carryover;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.core.smr.TimerId;
import dev.quorate.core.smr.ViewPatience;
import dev.quorate.simulator.crypto.SimulatedSignatures;
import dev.quorate.simulator.kernel.Seed;
import dev.quorate.simulator.node.Members;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Tenures;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One replica of seven, so the third primary is the first with a long tenure. */
final class TenuresTest {
    private static final ReplicaId SELF = new ReplicaId(6);
    private static final ClusterConfig CONFIG = Members.create(
                    new Seed(1), Protocol.PBFT, SimulatedSignatures.NAME, 7, 1, Limits.defaults())
            .config();
    private static final long LONG_TICKS = 20 * CONFIG.limits().ticks(Limit.VIEW_TIMEOUT);

    private final Tenures tenures = new Tenures();
    private View view = View.ZERO;

    @BeforeEach
    void start() {
        begin(Carryover.NONE);
    }

    @Test
    void theFirstFPrimariesHaveShortTenuresHoweverManyViewsAreSkipped() {
        assertThat(mayBeLong()).isFalse();
        enter(3);
        assertThat(mayBeLong()).isFalse();
        assertThat(mustBeLong()).isFalse();
        enter(4);
        assertThat(mayBeLong()).isTrue();
        assertThat(mustBeLong()).isTrue();
    }

    @Test
    void aLongTenureEndsAfterTwentyTimeouts() {
        enter(1, 2);
        tick(LONG_TICKS);
        assertThat(mayBeLong()).isTrue();
        tick(1);
        assertThat(mayBeLong()).isFalse();
    }

    @Test
    void shortTenuresReturnAfterAPrimaryThatHasLasted() {
        enter(1, 2);
        tick(5 * LONG_TICKS);
        enter(3);
        assertThat(mayBeLong()).isFalse();
        assertThat(mustBeLong()).isFalse();
    }

    @Test
    void aRestartedReplicaMayHaveForgottenItsCount() {
        enter(1, 2);
        begin(Carryover.NONE);
        assertThat(mayBeLong()).isTrue();
        assertThat(mustBeLong()).isFalse();
    }

    @Test
    void aRenewalKeepsTheCountUnlessWorkMayBeStuck() {
        enter(1, 2);
        renew(0);
        enter(1, 2, 3, 4);
        assertThat(mustBeLong()).isTrue();
        renew(1);
        enter(1, 2, 3, 4);
        assertThat(mayBeLong()).isTrue();
        assertThat(mustBeLong()).isFalse();
    }

    private boolean mayBeLong() {
        return tenures.mayBeInLongTenure(SELF);
    }

    private boolean mustBeLong() {
        return tenures.owesLongTenure(SELF, view);
    }

    private void renew(int doublings) {
        view = View.ZERO;
        Carryover.Tenure running = new Carryover.Tenure(SELF, 0, 0, 0, false);
        begin(new Carryover(new Carryover.Timing(doublings, 0, Optional.of(running)), new TreeMap<>()));
    }

    private void begin(Carryover carryover) {
        SequenceNumber zero = SequenceNumber.ZERO;
        ProtocolStatus status = new ProtocolStatus(
                view, SELF, zero, zero, zero, 0, false, 0, 0, 0, 0, ViewPatience.NONE, Optional.empty());
        Event.Recovered memory = new Event.Recovered(new TreeMap<>(), List.of(), false, false, Map.of(), carryover);
        tenures.observe(new Observation.Began(0, SELF, SELF, CONFIG, memory, status));
    }

    private void enter(long... numbers) {
        for (long number : numbers) {
            view = new View(number);
            report(new Notice.ViewLeft(view));
            report(new Notice.ViewEntered(view, view.primary(CONFIG.n())));
        }
    }

    private void report(Notice notice) {
        tenures.observe(new Observation.Applied(0, SELF, new Effect.Report(notice)));
    }

    private void tick(long ticks) {
        Event tick = new Event.TimerFired(new TimerId(TimerId.Kind.STATUS, View.ZERO));
        for (long i = 0; i < ticks; i++) {
            tenures.observe(new Observation.Handled(0, SELF, tick));
        }
    }
}
