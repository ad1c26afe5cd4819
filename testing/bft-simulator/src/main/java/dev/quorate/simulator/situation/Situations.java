package dev.quorate.simulator.situation;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Epoch;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinStarts;
import dev.quorate.core.message.Result;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.simulator.Coverage;
import dev.quorate.simulator.journal.SimEvent;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Situation;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Detects the {@link Situation}s of one run from what its correct replicas and clients notice, send and show. The drivers
 * report those that only they can see. Not thread-safe.
 */
public final class Situations {
    private static final Map<MessageType, Situation> DELIVERIES = new EnumMap<>(Map.of(
            MessageType.BATCH_BODY, Situation.BATCH_FETCHED,
            MessageType.FETCH_LOG, Situation.STREAM_GAP,
            MessageType.MIN_STARTS, Situation.STARTS_OVERDUE,
            MessageType.MIN_PAST, Situation.PAST_SENT));

    private final Coverage coverage;
    private final ClusterConfig first;

    /** The correct replicas that have ever run, by machine. */
    private final Map<ReplicaId, Standing> replicas = new TreeMap<>();

    private final ViewSituations views = new ViewSituations(replicas::containsKey);
    private ClusterConfig newest;

    /** @param first the configuration with which the run begins */
    public Situations(Coverage coverage, ClusterConfig first) {
        this.coverage = coverage;
        this.first = first;
        this.newest = first;
    }

    /** Counts a situation for the protocol of the newest epoch. */
    public void reached(Situation situation) {
        coverage.count(situation, newest.protocol());
    }

    private Standing at(ReplicaId machine) {
        return replicas.computeIfAbsent(machine, id -> new Standing(coverage, first));
    }

    /** A correct replica reports something. */
    public void noticed(ReplicaId machine, Notice notice) {
        Standing replica = at(machine);
        replica.map.noticed(notice);
        switch (notice) {
            case Notice.StateTransferStarted _ -> replica.transfers = true;
            case Notice.StateTransferFinished _ -> {
                replica.reaches(Situation.DIVERGENCE_REPAIRED, replica.diverged);
                replica.transfers = false;
                replica.diverged = false;
            }
            case Notice.Diverged _ -> {
                replica.reaches(Situation.PRIMARY_DIVERGES, replica.leadsOn(machine));
                replica.diverged = true;
            }
            case Notice.RejoinExecuted rejoin -> {
                replica.reaches(
                        Situation.REJOINS_MEET, replica.rejoiner != null && !replica.rejoiner.equals(rejoin.replica()));
                replica.rejoiner = rejoin.replica();
            }
            default -> {
                replica.reaches(
                        Situation.TRANSFER_OVERTAKEN, replica.transfers && notice instanceof Notice.CheckpointStable);
                replica.reaches(Situation.WRONG_STATE_NAMED, notice instanceof Notice.WrongState);
                replica.reaches(Situation.CHECKPOINTS_STALL, notice instanceof Notice.CheckpointsStall);
                replica.reaches(Situation.ORDERLY_STOP, notice instanceof Notice.ReadyToStop);
                replica.reaches(Situation.RESULTS_EXPIRED, notice instanceof Notice.ResultsExpired);
                replica.reaches(Situation.REQUEST_SKIPPED, notice instanceof Notice.RequestSkipped);
                replica.reaches(
                        Situation.REQUEST_EXPIRES,
                        notice instanceof Notice.RequestExpired expired
                                && expired.kind().isCall());
                views.noticed(replica, notice);
            }
        }
    }

    /** A correct replica or client shows something. */
    public void observe(Observation observation) {
        switch (observation) {
            case Observation.StatusSampled sampled -> sampled(at(sampled.replica()), sampled.status());
            case Observation.Said said ->
                sent(at(said.replica()), said.message().message());
            case Observation.Restarted restarted -> restarted(at(restarted.replica()));
            case Observation.InEpoch entered -> entered(at(entered.replica()), entered.config());
            case Observation.Rejoined rejoined -> at(rejoined.replica()).reaches(Situation.REJOINED);
            case Observation.Completed completed -> completed(completed);
            default -> {
                observeLaggards(observation);
                observeMap(observation);
                observeSpared(observation);
                observeFlow(observation);
            }
        }
    }

    private void observeLaggards(Observation observation) {
        if (observation instanceof Observation.Began began
                && began.memory().carryover().epochsWithLaggard() > 0) {
            at(began.replica()).reaches(Situation.RENEWAL_LEAVES_LAGGARD);
        }
    }

    private void observeFlow(Observation observation) {
        if (observation instanceof Observation.Handled handled) {
            at(handled.replica()).flow.handled(handled.event());
        } else if (observation instanceof Observation.Applied applied) {
            at(applied.replica()).flow.applied(applied.effect());
        }
    }

    private void observeSpared(Observation observation) {
        if (observation instanceof Observation.Applied applied) {
            at(applied.replica()).spared.applied(applied.replica(), applied.effect());
        } else if (observation instanceof Observation.Kept kept) {
            at(kept.replica()).spared.kept(kept);
        } else if (observation instanceof Observation.Synced synced) {
            at(synced.replica()).spared.onSynced();
        } else if (observation instanceof Observation.Began began) {
            at(began.replica()).spared.began(began);
        }
    }

    private void observeMap(Observation observation) {
        if (observation instanceof Observation.Handled handled) {
            at(handled.replica()).map.handled(handled.event());
        } else if (observation instanceof Observation.Applied applied
                && applied.effect() instanceof Effect.ImportNodes step) {
            at(applied.replica()).map.imports(step);
        } else if (observation instanceof Observation.ClientHandled step
                && step.event() instanceof ClientEvent.ReplyReceived received
                && received.reply()
                        .message()
                        .answer()
                        .whole()
                        .equals(Optional.of(Result.error(Result.Outcome.EXPIRED)))) {
            reached(Situation.OLD_TIME_WITHHELD);
        } else if (observation instanceof Observation.MapStored stored) {
            at(stored.replica()).map.onStored();
        } else if (observation instanceof Observation.StateKept kept) {
            at(kept.replica()).map.onKept();
        }
    }

    /** Some messages are a situation by themselves, if a correct replica has sent them. */
    public void journaled(SimEvent event) {
        if (event instanceof SimEvent.Delivered delivered
                && delivered.validation() instanceof Validation.Accepted accepted
                && delivered.from() instanceof Peer.OfReplica sender) {
            Situation situation = DELIVERIES.get(accepted.message().message().type());
            if (situation != null && replicas.containsKey(sender.id())) {
                at(sender.id()).reaches(situation);
            }
        }
    }

    /** A correct member has closed its store in order. */
    public void closed(ReplicaId machine) {
        at(machine).spared.onClosed();
    }

    /** A correct member's process ends, for whatever reason. */
    public void stopped(ReplicaId machine) {
        Standing replica = at(machine);
        ProtocolStatus status = replica.status;
        if (status != null) {
            replica.reaches(
                    Situation.CRASH_WITH_OPEN_PROPOSALS,
                    replica.leadsOn(machine) && status.ordered().isAfter(status.executed()));
            replica.reaches(Situation.CRASH_IN_REJOIN, status.rejoining().isPresent());
            replica.reaches(
                    Situation.CRASH_WITHOUT_FIRST_STATE,
                    replica.transfers && replica.config.epoch().begin().isAfter(status.executed()));
        }
        replica.reaches(Situation.CRASH_IN_VIEW_CHANGE, replica.viewsLeft > 0);
        replica.reaches(Situation.CRASH_IN_TRANSFER, replica.transfers);
        replica.reaches(Situation.CRASH_IN_REPAIR, replica.diverged);
        replica.map.onStopped();
        replica.forget();
        replica.reaches(
                Situation.ALL_DOWN,
                replicas.size() > 1 && replicas.values().stream().allMatch(one -> one.status == null));
    }

    private void sampled(Standing replica, ProtocolStatus status) {
        long end = status.stable().value() + replica.config.limits().get(Limit.WINDOW);
        boolean advanced = replica.status != null && status.ordered().isAfter(replica.status.ordered());
        replica.reaches(Situation.WINDOW_FULL, advanced && status.ordered().value() == end);
        replica.status = status;
    }

    private void sent(Standing replica, Message message) {
        replica.reaches(
                Situation.STARTS_ORDERED,
                message instanceof MinPrepare proposal
                        && proposal.batch()
                                .flatMap(Batch::ofReplica)
                                .filter(MinStarts.class::isInstance)
                                .isPresent());
        views.sent(replica, message);
    }

    /** After a stop it is in the first epoch, unless it shows another one. Without a stop, its epoch has ended. */
    private void restarted(Standing replica) {
        if (replica.status == null) {
            replica.config = first;
        }
    }

    private void entered(Standing replica, ClusterConfig next) {
        if (replica.status != null) {
            boolean isChange = next.epoch().number() > replica.config.epoch().number();
            replica.reaches(Situation.CHANGE_DISPLACES_REJOIN, isChange && replica.rejoiner != null);
            replica.reaches(Situation.PROTOCOL_CHANGES, next.protocol() != replica.config.protocol());
            replica.reaches(Situation.EPOCH_ENDS_IN_VIEW_CHANGE, replica.viewsLeft > 0);
            replica.map.onEpochEnded();
            replica.reaches(
                    Situation.EPOCHS_APART,
                    newest.epoch().number() >= replica.config.epoch().number() + 2);
        }
        replica.forget();
        replica.config = next;
        if (Epoch.isBefore(newest.epoch().code(), next.epoch().code())) {
            newest = next;
        }
    }

    private void completed(Observation.Completed completed) {
        switch (completed.result().outcome()) {
            case SESSION_EVICTED -> reached(Situation.SESSION_EVICTED);
            case NUMBER_TOO_OLD -> reached(Situation.RESULT_FORGOTTEN);
            case RESULT_TOO_LARGE -> reached(Situation.RESULT_TOO_LARGE);
            default -> {
                if (completed.request().isEmpty()) {
                    reached(Situation.FAST_READ);
                }
            }
        }
    }
}
