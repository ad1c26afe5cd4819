package dev.quorate.transport.report;

import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.Trouble;
import dev.quorate.core.message.Stripe;
import dev.quorate.core.runtime.Membership;
import dev.quorate.core.runtime.ReplicaNames;
import dev.quorate.core.service.LogText;
import dev.quorate.core.smr.Notice;
import dev.quorate.transport.channel.Rejections;
import dev.quorate.transport.thread.LogThrottle;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Counts and logs what the protocol reports, each kind at a bounded rate. For the replica thread; the counts may be read by
 * any.
 */
final class NoticeLog implements Consumer<Notice> {
    private static final Logger LOG = LoggerFactory.getLogger(NoticeLog.class);

    private volatile Membership membership;
    private final Rejections rejections;
    private final FaultyPeers faulty;
    private final Map<Class<? extends Notice>, LogThrottle> throttles = new HashMap<>();
    private final LongAdder batchesCommitted = new LongAdder();
    private final LongAdder requestsExecuted = new LongAdder();
    private final LongAdder equivocationsSeen = new LongAdder();
    private final LongAdder checkpointStalls = new LongAdder();
    private volatile boolean fetchingState;

    /** @param faulty is told who has lied */
    NoticeLog(Membership membership, Rejections rejections, FaultyPeers faulty) {
        this.membership = membership;
        this.rejections = rejections;
        this.faulty = faulty;
    }

    /** Notices name replicas by their ids in this epoch from now on. */
    void enter(Membership next) {
        membership = next;
        fetchingState = false;
    }

    boolean fetchingState() {
        return fetchingState;
    }

    /** The current members that have lied lately, in the order of their ids. */
    List<ReplicaId> liars() {
        return faulty.lately(membership.config());
    }

    long batchesCommitted() {
        return batchesCommitted.sum();
    }

    long requestsExecuted() {
        return requestsExecuted.sum();
    }

    long equivocations() {
        return equivocationsSeen.sum();
    }

    long checkpointStalls() {
        return checkpointStalls.sum();
    }

    @Override
    public void accept(Notice notice) {
        if (notice instanceof Notice.RequestExecuted) {
            requestsExecuted.increment();
        } else if (notice instanceof Notice.Committed) {
            batchesCommitted.increment();
        } else if (notice instanceof Notice.Rejected rejected) {
            onRejected(rejected);
        } else if (notice instanceof Notice.Equivocation proof) {
            equivocationsSeen.increment();
            caught(proof.replica(), "it signed both " + proof.first() + " and " + proof.second());
        } else if (notice instanceof Notice.WrongState wrong) {
            caught(
                    wrong.replica(),
                    "at " + wrong.sequenceNumber() + " it vouches for a state that differs from the one that a quorum"
                            + " vouches for. Either its service is not deterministic, or its machine is faulty");
        } else if (!views(notice) && !states(notice)) {
            LOG.debug("{}: {}", membership.self(), notice);
        }
    }

    private void caught(ReplicaId liar, String proof) {
        long lies = faulty.caught(liar, membership.config());
        if (lies > 0) {
            String times = lies == 1 ? "" : " (" + lies + " times since the last report)";
            LOG.warn("{}: {} is faulty: {}{}", nameOf(membership.self()), nameOf(liar), proof, times);
        }
    }

    private boolean views(Notice notice) {
        switch (notice) {
            case Notice.PrimarySuspected suspected ->
                log(
                        Level.INFO,
                        notice,
                        "suspects " + nameOf(suspected.primary()) + ", the primary of " + suspected.view() + ": "
                                + suspected.reason());
            case Notice.ClientComplains complaint ->
                log(
                        Level.INFO,
                        notice,
                        "hears from " + complaint.client() + " that its calls are slow under "
                                + nameOf(complaint.primary()));
            case Notice.PrimariesRotate _ ->
                log(
                        Level.WARN,
                        notice,
                        "hears complaints under every primary, so the replicas take turns to lead. If calls really are"
                                + " slow, reduce the load, or raise clientRetryMillis to four times their latency. If only one"
                                + " client complains, check its network, or revoke it");
            case Notice.ViewEntered entered ->
                log(Level.INFO, notice, "entered " + entered.view() + "; the primary is " + nameOf(entered.primary()));
            default -> {
                return false;
            }
        }
        return true;
    }

    private boolean states(Notice notice) {
        switch (notice) {
            case Notice.StateTransferStarted started -> {
                fetchingState = true;
                log(Level.INFO, notice, "is fetching the state at " + started.stable());
            }
            case Notice.StateTransferFinished finished -> {
                fetchingState = false;
                log(Level.INFO, notice, "has the state at " + finished.stable() + ", or executed past it");
            }
            case Notice.FellBehind behind ->
                log(
                        Level.WARN,
                        notice,
                        "fell behind: it executed up to " + behind.executed()
                                + ", but its peers have discarded the log up to " + behind.stable()
                                + ". That is normal after a restart. Otherwise give it a faster machine or network");
            case Notice.CheckpointsStall stall -> {
                checkpointStalls.increment();
                log(
                        Level.WARN,
                        notice,
                        "has stopped executing, because the checkpoint at " + stall.sequenceNumber()
                                + " does not become stable: " + stall.agreeing() + " vouch for this replica's state, "
                                + stall.differing() + " for a different one, and the others for none. Check those that"
                                + " differ or do not answer. " + Trouble.ADVICE);
            }
            case Notice.Diverged diverged ->
                log(
                        Level.ERROR,
                        notice,
                        "diverged at " + diverged.sequenceNumber() + ": its state is " + diverged.own()
                                + ", but a quorum, or this replica before a restart, had " + diverged.stable()
                                + ". Either the service is not deterministic, or this machine is faulty. The "
                                + "replica will fetch the correct state and then vote again");
            case Notice.StateDamaged damaged ->
                log(
                        Level.ERROR,
                        notice,
                        "found its state damaged: " + damaged.reason()
                                + ". It repairs the state from its peers, and then votes again. Check this machine's disk");
            case Notice.RejoinExecuted rejoin ->
                log(
                        Level.INFO,
                        notice,
                        "has executed the REJOIN of " + nameOf(rejoin.replica()) + ", at " + rejoin.sequenceNumber());
            case Notice.Rejoined rejoined ->
                log(
                        Level.INFO,
                        notice,
                        "rejoined: it votes again, from the checkpoint at " + rejoined.stable() + " on");
            case Notice.TooManyRejoin tooMany ->
                log(
                        Level.ERROR,
                        notice,
                        "cannot rejoin: too many replicas lost their stores ("
                                + tooMany.replicas().stream().map(this::nameOf).toList()
                                + "), so nothing can be ordered any more. Reattach an original disk, never a copy, or stop all replicas, and create a"
                                + " new cluster from the surviving stores with the commands 'backup --stores' and 'restore'");
            default -> {
                return false;
            }
        }
        return true;
    }

    private void log(Level level, Notice notice, String what) {
        throttles
                .computeIfAbsent(notice.getClass(), kind -> new LogThrottle())
                .log(note -> LOG.atLevel(level).log("{} {}{}", nameOf(membership.self()), LogText.of(what), note));
    }

    /** A stripe of the right view is rejected only for the proposal that it completes, which counts like an invalid frame. */
    private void onRejected(Notice.Rejected rejected) {
        if (rejected.message().message() instanceof Stripe stripe && rejected.reason() != RejectionReason.WRONG_VIEW) {
            rejections.rejected(rejected.reason(), stripe.replica(), "stripes of an invalid proposal");
        } else {
            rejections.unfitting(rejected.reason(), rejected.message());
        }
    }

    private String nameOf(ReplicaId replica) {
        return ReplicaNames.of(membership.config(), replica);
    }
}
