package dev.quorate.simulator.fault;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.fault.Trigger.Moment;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.observation.Observation;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Watches the correct replicas, and begins each fault that waits for a {@link Trigger}. Each begins at most once. */
final class Triggers {
    private static final Map<MessageType, Moment> SENDING = Map.ofEntries(
            Map.entry(MessageType.PRE_PREPARE, Moment.SENDS_PROPOSAL),
            Map.entry(MessageType.MIN_PREPARE, Moment.SENDS_PROPOSAL),
            Map.entry(MessageType.COMMIT, Moment.SENDS_COMMIT),
            Map.entry(MessageType.MIN_COMMIT, Moment.SENDS_COMMIT),
            Map.entry(MessageType.CHECKPOINT, Moment.SENDS_CHECKPOINT),
            Map.entry(MessageType.VIEW_CHANGE, Moment.SENDS_VIEW_CHANGE),
            Map.entry(MessageType.MIN_VIEW_CHANGE, Moment.SENDS_VIEW_CHANGE),
            Map.entry(MessageType.NEW_VIEW, Moment.SENDS_NEW_VIEW),
            Map.entry(MessageType.MIN_NEW_VIEW, Moment.SENDS_NEW_VIEW),
            Map.entry(MessageType.MIN_ACCEPT, Moment.SENDS_ACCEPT),
            Map.entry(MessageType.REJOIN, Moment.SENDS_REJOIN),
            Map.entry(MessageType.HANDOVER, Moment.SENDS_HANDOVER));

    private static final Map<Class<? extends Notice>, Moment> NOTICING = Map.of(
            Notice.Committed.class, Moment.COMMITS,
            Notice.CheckpointStable.class, Moment.MOVES_WINDOW,
            Notice.ViewEntered.class, Moment.ENTERS_VIEW,
            Notice.StateTransferStarted.class, Moment.STARTS_TRANSFER,
            Notice.StateTransferFinished.class, Moment.FINISHES_TRANSFER,
            Notice.Diverged.class, Moment.NOTICES_DIVERGENCE,
            Notice.StateDamaged.class, Moment.NOTICES_DAMAGE,
            Notice.RejoinExecuted.class, Moment.EXECUTES_REJOIN);

    private static final class Armed {
        private final Fault fault;
        private final Trigger trigger;
        private int seen;

        private Armed(Fault fault, Trigger trigger) {
            this.fault = fault;
            this.trigger = trigger;
        }
    }

    private final World world;
    private final Consumer<Fault> begin;
    private final List<Armed> armed = new ArrayList<>();
    private boolean disarmed;

    Triggers(World world, Consumer<Fault> begin) {
        this.world = world;
        this.begin = begin;
        world.observe(this::observe);
        world.onNotice((replica, notice) -> reached(NOTICING.get(notice.getClass()), replica));
    }

    void arm(Fault fault, Trigger trigger) {
        armed.add(new Armed(fault, trigger));
    }

    /** No more faults begin. */
    void disarm() {
        disarmed = true;
        armed.clear();
    }

    private void observe(Observation observation) {
        if (observation instanceof Observation.Said said) {
            reached(SENDING.get(said.message().message().type()), said.replica());
        } else if (observation instanceof Observation.InEpoch entered) {
            reached(Moment.ENTERS_EPOCH, entered.replica());
        } else if (observation instanceof Observation.MapStored stored) {
            reached(Moment.STORES_MAP, stored.replica());
        } else if (observation instanceof Observation.Handled handled
                && handled.event() instanceof Event.NodesImported imported) {
            reached(Moment.IMPORTS_NODES, handled.replica());
            if (imported.progress().isWhole()) {
                reached(Moment.COMPLETES_IMPORT, handled.replica());
            }
        }
    }

    /** @param moment null if the event is not one */
    private void reached(Moment moment, ReplicaId replica) {
        for (Iterator<Armed> all = armed.iterator(); all.hasNext(); ) {
            Armed one = all.next();
            if (one.trigger.moment() != moment) {
                continue;
            }
            Peer subject = new Peer.OfReplica(replica);
            boolean counts = !one.trigger.hitsOnlySubject() || one.fault.group().contains(subject);
            if (counts && ++one.seen == one.trigger.occurrence()) {
                all.remove();
                fire(one.trigger.hitsOnlySubject() ? one.fault.hitting(subject) : one.fault, one.trigger);
            }
        }
    }

    private void fire(Fault fault, Trigger trigger) {
        world.coverage().count("fault triggered: " + trigger.moment());
        if (fault.kind().isOfNetwork() && trigger.delayNanos() == 0) {
            begin.accept(fault);
            return;
        }
        // A replica cannot crash inside its own step. Faults of its disk do that.
        world.scheduler().after(trigger.delayNanos(), () -> {
            if (!disarmed) {
                begin.accept(fault);
            }
        });
    }
}
