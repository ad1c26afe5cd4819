package dev.quorate.core.smr.view;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.quorum.QuorumSystem;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.smr.InstantLinks;
import dev.quorate.core.smr.Mode;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.Readings;
import dev.quorate.core.smr.TimerId;
import dev.quorate.core.smr.policy.timeout.GracePeriod;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A replica that waits for a NEW-VIEW, as the last of four. */
class OverdueTest {
    private static final View NEXT = new View(1);

    private final Effects effects = new Effects();
    private final Readings readings = new Readings(Limits.defaults());
    private Mode mode = Mode.NORMAL;
    private final Synchronizer synchronizer = new Synchronizer(
            new ReplicaId(3),
            QuorumSystem.of(Protocol.PBFT, 4),
            View.ZERO,
            ConfigAndKeys.pbft(4).replicaSealer(3),
            effects,
            Limits.defaults(),
            new GracePeriod(
                    new ReplicaId(3),
                    QuorumSystem.of(Protocol.PBFT, 4),
                    Limits.defaults(),
                    readings,
                    new InstantLinks(readings)),
            view -> {},
            () -> mode);

    /**
     * It had waited in vain, and then learned that it lacked the state without which it could not judge the NEW-VIEW. It went on
     * asking for the next view while it fetched that: one faulty replica that asked, too, had the view changed.
     */
    @Test
    void whoFallsBehindWhileItWaitsBlamesNobodyAnyMore() {
        for (int peer = 1; peer < 3; peer++) {
            synchronizer.onPeerView(new ReplicaId(peer), NEXT);
        }
        synchronizer.onTimer(new TimerId(TimerId.Kind.VIEW, NEXT));
        assertThat(suspicions()).hasSize(1);
        mode = Mode.BEHIND;
        for (int tick = 0; tick < 3 * synchronizer.timeoutTicks(); tick++) {
            synchronizer.onTick(0);
        }
        effects.take();
        synchronizer.onTick(0);
        assertThat(effects.take()).isEmpty();

        mode = Mode.NORMAL;
        synchronizer.onTimer(new TimerId(TimerId.Kind.VIEW, NEXT));
        assertThat(effects.take()).isNotEmpty();
    }

    private List<Effect> suspicions() {
        return effects.take().stream()
                .filter(effect ->
                        effect instanceof Effect.Report report && report.notice() instanceof Notice.PrimarySuspected)
                .toList();
    }
}
