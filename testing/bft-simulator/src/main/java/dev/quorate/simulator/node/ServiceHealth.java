package dev.quorate.simulator.node;

import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Read;
import dev.quorate.core.message.ReadReply;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.crypto.Digest;
import dev.quorate.simulator.node.service.ErraticPredictor;
import dev.quorate.simulator.node.service.ErraticService;
import dev.quorate.simulator.node.service.PlainWrapper;
import dev.quorate.simulator.node.service.ServiceOnMap;
import dev.quorate.simulator.observation.Exemption;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Situation;
import dev.quorate.simulator.observation.Violation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** What faults have done to the service of one machine, across its restarts. */
public final class ServiceHealth {
    /** How long an operator takes to restart a replica that has halted. */
    private static final long OPERATOR_NANOS = 100_000_000;

    private final World world;
    private final SimReplica replica;

    /** The service of the last process, or what it wraps if it runs on a map; null before the first start. */
    private ReplicatedService service;

    private ErraticPredictor.Outlook outlook = ErraticPredictor.Outlook.RIGHT;

    /** The last position that the replica had executed when its state was last corrupted. */
    private Optional<SequenceNumber> corruptedAfter = Optional.empty();

    /** The highest position that the checkers have seen it execute since its last start, once it was corrupted. */
    private SequenceNumber executed = SequenceNumber.ZERO;

    /** The first root that it vouched for at each position, once it was corrupted. */
    private final Map<SequenceNumber, Digest> roots = new TreeMap<>();

    private boolean acceptsChangedResults;
    private boolean hasWrappedMap;
    private int setting;

    ServiceHealth(World world, SimReplica replica) {
        this.world = world;
        this.replica = replica;
    }

    /** The service of a new process. */
    ReplicatedService newService() {
        ReplicatedService made = world.newService();
        hasWrappedMap = made instanceof PlainWrapper;
        ReplicatedService inner = made instanceof PlainWrapper wrapper ? wrapper.wrapped() : made;
        service = inner instanceof ServiceOnMap onMap ? onMap.wrapped() : inner;
        if (service instanceof ErraticService erratic) {
            erratic.declare(setting);
        }
        setOutlook(outlook);
        return made;
    }

    /** What an erratic service declares from its next start on; 0 is right. */
    public void setSetting(int setting) {
        this.setting = setting;
    }

    boolean hasWrappedMap() {
        return hasWrappedMap;
    }

    /** Whether the service is one that only faults make diverge, and none has. */
    public boolean isSound() {
        return service instanceof ErraticService && corruptedAfter.isEmpty();
    }

    /** Has no effect on a service that does not predict. */
    public void setOutlook(ErraticPredictor.Outlook outlook) {
        this.outlook = outlook;
        if (service instanceof ErraticPredictor predictor) {
            predictor.setOutlook(outlook);
        }
    }

    /** Corrupts the state of the running service. From now on the replica may diverge. */
    public void corrupt(ErraticService.Corruption how) {
        Optional<ProtocolStatus> status = replica.status();
        if (status.isPresent() && service instanceof ErraticService erratic) {
            erratic.corrupt(how);
            replica.exempt(Exemption.CORRUPTED_SERVICE);
            corruptedAfter = Optional.of(status.get().executed());
            executed = status.get().executed().isAfter(executed) ? status.get().executed() : executed;
        }
    }

    /** Whether the state is still wrong, although the checkpoint at {@code stable} shows it. */
    public boolean needsRepair(SequenceNumber stable) {
        return corruptedAfter.filter(stable::isAfter).isPresent()
                && service instanceof ErraticService erratic
                && erratic.isCorrupt();
    }

    /**
     * Once the state was corrupted, the checkers see neither its results nor its checkpoint roots, nor the positions that
     * a repair executes again. They see all else.
     */
    void show(Observation observation) {
        if (observation instanceof Observation.Restarted) {
            executed = SequenceNumber.ZERO;
        }
        if (corruptedAfter.isEmpty()) {
            world.show(observation);
        } else if (observation instanceof Observation.Executed done) {
            showWithoutResults(done);
        } else if (observation instanceof Observation.ReplicaHalted halted
                && halted.cause() == Effect.Halt.Cause.CHANGED_RESULTS) {
            // A restart has undone the corruption, so the replay gives other results. The operator follows the advice.
            acceptsChangedResults = true;
            world.situations().reached(Situation.REPLAY_DIFFERS);
            world.scheduler().after(OPERATOR_NANOS, () -> replica.restart(true));
        } else if (!(observation instanceof Observation.CheckpointTaken)
                && !correctsItself(observation)
                && !answersLocalRead(observation)) {
            world.show(observation);
        }
    }

    /** A local read is only as true as its replica's state, and no quorum outvotes a corrupted one. */
    private static boolean answersLocalRead(Observation observation) {
        return observation instanceof Observation.Applied step
                && step.effect() instanceof Effect.SendToClient send
                && send.reply().message() instanceof ReadReply reply
                && Read.isLocal(reply.read());
    }

    /** Whether it vouches for another root than before. After a repair it may, once that checkpoint is stable. */
    private boolean correctsItself(Observation observation) {
        return observation instanceof Observation.Said said
                && said.message().message() instanceof Checkpoint own
                && !roots.computeIfAbsent(own.sequenceNumber(), at -> own.root())
                        .equals(own.root());
    }

    private void showWithoutResults(Observation.Executed done) {
        if (done.sequenceNumber().isAfter(executed)) {
            executed = done.sequenceNumber();
            world.show(new Observation.Executed(
                    done.atNanos(),
                    done.replica(),
                    executed,
                    done.requests(),
                    done.operations(),
                    done.given(),
                    List.of(),
                    done.timers()));
        }
    }

    /** A replica whose state was corrupted is right to report that it has diverged. */
    void violated(Violation violation) {
        if (corruptedAfter.isEmpty() || !Invariant.DIVERGED.isViolatedBy(violation)) {
            world.violated(violation);
        }
    }

    /** Whether this start accepts changed results. */
    boolean takeAcceptance() {
        boolean accepts = acceptsChangedResults;
        acceptsChangedResults = false;
        return accepts;
    }
}
