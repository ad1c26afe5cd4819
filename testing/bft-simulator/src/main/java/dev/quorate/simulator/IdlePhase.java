package dev.quorate.simulator;

import dev.quorate.core.Limit;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.simulator.journal.SimEvent;
import dev.quorate.simulator.node.SimReplica;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.observation.Exemption;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Violation;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;

/**
 * The last phase of a run, in which nobody calls and the faulty members are gone. Whatever these have left behind, the correct
 * replicas have to become quiet: they may still compare how far they are, but send no request, batch, state or vote.
 */
final class IdlePhase {
    private static final long SECOND = 1_000_000_000;
    private static final long TIMEOUT_NANOS = 120 * SECOND;
    /** Nothing is repeated more rarely than once in an idle status interval, and a clock may run at half speed. */
    private static final int SILENT_INTERVALS = 3;

    /** A service whose timers fire in so many batches of this phase is not idle. */
    private static final int BUSY_BATCHES = 20;

    private static final Set<MessageType> PERMITTED = EnumSet.of(
            MessageType.STATUS,
            MessageType.MIN_STATUS,
            MessageType.CHECKPOINT,
            MessageType.CROSS_CHECK,
            MessageType.FETCH_LOG,
            MessageType.FETCH_COMMITTED,
            MessageType.COMMITTED);

    private final World world;
    private final SimCluster cluster;
    private long lastNanos;
    private Optional<SimEvent> last = Optional.empty();

    IdlePhase(World world, SimCluster cluster) {
        this.world = world;
        this.cluster = cluster;
    }

    /**
     * Runs the phase.
     *
     * @param runUntil runs the world up to a time
     * @param timers each batch in which they fire renews the timeout
     * @param timersEnd whether the timers die out. Those of a user's service may repeat for ever
     * @return what went wrong, if anything
     */
    Optional<Violation> run(LongConsumer runUntil, TimerWatch timers, boolean timersEnd) {
        world.judged(Invariant.QUIET);
        List<Peer> correct =
                cluster.correctReplicas().stream().map(SimReplica::peer).toList();
        world.journal().listen(event -> watch(event, correct));
        long silence = SILENT_INTERVALS
                * cluster.config().limits().period(Limit.IDLE_STATUS_INTERVAL).toNanos();
        long began = world.now();
        int firedBefore = timers.batches();
        lastNanos = world.now();
        while (world.violation().isEmpty() && world.now() < lastNanos + silence) {
            if (!timersEnd && timers.batches() >= firedBefore + BUSY_BATCHES) {
                world.exempt(Exemption.REPEATING_TIMERS);
                break;
            }
            if (lastNanos > Math.max(began, timers.firedNanos()) + TIMEOUT_NANOS) {
                return Optional.of(Invariant.QUIET.violated(
                        "after " + TIMEOUT_NANOS / SECOND + " s without calls or faulty members, correct replicas"
                                + " still send messages: " + last.orElseThrow().words()));
            }
            runUntil.accept(lastNanos + silence);
        }
        return Optional.empty();
    }

    private void watch(SimEvent event, List<Peer> correct) {
        if (event instanceof SimEvent.Delivered delivered
                && correct.contains(delivered.from())
                && correct.contains(delivered.to())
                && delivered.validation() instanceof Validation.Accepted accepted
                && !PERMITTED.contains(accepted.message().message().type())) {
            lastNanos = event.atNanos();
            last = Optional.of(event);
        }
    }
}
