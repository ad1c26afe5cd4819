package dev.quorate.core.smr.policy.primary;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Complaint;
import dev.quorate.core.message.Request;
import dev.quorate.core.smr.Carryover;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.Readings;
import dev.quorate.core.smr.Suspicion;
import dev.quorate.core.smr.policy.timeout.Tenure;
import dev.quorate.core.smr.view.Synchronizer;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the reasons to replace a primary that take time to show (docs/internals/tenures.md). Silence for a timeout acts at
 * once. Complaints, long waits and {@linkplain Trials comparisons} need no proof, and act after the primary's {@link Tenure}.
 *
 * <p>A replica does not ask why a primary is slow, because an attacker could shape every answer. It only allows for a request's
 * {@linkplain LargeRequests own size}, and for its own USIG or signer.
 *
 * <p>Complaints, comparisons and allowances only affect speed. Simulations override them with arbitrary answers to show that.
 */
public class PrimaryMonitor {
    /** A client repeats its COMPLAINT once in a retry. So it stands for two. */
    private static final int RETRIES_TO_STAND = 2;

    /**
     * How far this replica has come.
     *
     * @param scheduled the last position that it has given to its service
     * @param finished the last position whose work it has done
     * @param isReady whether it is a backup that would execute the next batch at once. Otherwise it cannot tell whether the primary is silent
     * @param waitedTicks the longest wait of anything that the primary could order
     */
    public record Progress(SequenceNumber scheduled, SequenceNumber finished, boolean isReady, long waitedTicks) {}

    private final Synchronizer synchronizer;
    private final Effects effects;
    private final long intervalMillis;
    private final long retryMillis;
    private final long standingTicks;
    private final Readings readings;
    private final Trials trials;
    private final ServiceLag lag;
    private final LargeRequests large;
    private final RepeatedRequests repeated;
    /** The clients that have complained in this view: each is reported once. */
    private final Set<ClientId> complainants = new TreeSet<>();

    private long tick;
    private SequenceNumber scheduledBefore = SequenceNumber.ZERO;
    private long silentTicks;
    /** Whether the primary has announced a proposal since it last ordered one. */
    private boolean hasAnnounced;
    /** How many announced proposals are not ordered here. The next may be announced before the last one is. */
    private long announced;
    /** The client that has complained last, and the tick at which that expires. */
    private ClientId complainant;

    private long complaintExpires;

    public PrimaryMonitor(ClusterConfig config, Readings readings, Synchronizer synchronizer, Effects effects) {
        Limits limits = config.limits();
        this.readings = readings;
        this.large = new LargeRequests(limits, config.n());
        this.trials = new Trials(config, synchronizer, readings);
        this.synchronizer = synchronizer;
        this.effects = effects;
        this.intervalMillis = limits.get(Limit.STATUS_INTERVAL);
        this.retryMillis = limits.get(Limit.CLIENT_RETRY);
        this.standingTicks = 1 + RETRIES_TO_STAND * retryMillis / intervalMillis;
        // A complaint tells of calls that ended up to a retry and a round trip ago.
        this.lag = new ServiceLag(2 * standingTicks);
        this.repeated = new RepeatedRequests(limits.get(Limit.SESSIONS_PER_CLIENT));
    }

    /** A view was entered: its primary is not to blame for earlier waits. */
    public void onEntered() {
        silentTicks = 0;
        hasAnnounced = false;
        announced = 0;
        complaintExpires = 0;
        complainants.clear();
        repeated.startOver();
        trials.onEntered();
    }

    public Carryover.Judging carryover() {
        return new Carryover.Judging(lag.ticks(), trials.ages());
    }

    public void inherit(Carryover.Judging earlier) {
        lag.inherit(earlier.lagTicks());
        trials.inherit(earlier.trialAges());
    }

    /** How long this replica's own service has recently taken for a batch, in status intervals. */
    public long lagTicks() {
        return lag.ticks();
    }

    /** A status interval has passed. */
    public void onTick(Progress progress) {
        tick++;
        large.onTick();
        synchronizer.setBusy(hasProposalsToFinish());
        lag.onTick(progress.scheduled(), progress.finished());
        if (!progress.scheduled().equals(scheduledBefore)) {
            silentTicks = 0;
        } else if (progress.isReady()) {
            silentTicks++;
        }
        scheduledBefore = progress.scheduled();
        silentTicks = Math.min(silentTicks, progress.waitedTicks());
        synchronizer.onTick(progress.isReady() ? Math.max(0, silentTicks - large.silentTicks()) : 0);
        pressComplaint();
        trials.onTick(progress.scheduled(), large.isBusy());
    }

    /**
     * A reservation alone earns the primary no notice, because a faulty client can make it in vain. Otherwise calls fail under
     * {@code f} faulty primaries in the row {@code primary-feigns-full-uplink}.
     */
    private boolean hasProposalsToFinish() {
        return (synchronizer.isPrimary() || announced > 0) ? large.isBusy() : large.ordersMuch();
    }

    public void onStable(SequenceNumber checkpoint) {
        trials.onStable(checkpoint);
    }

    /** Whether a request of this size gives the primary extra time. */
    public boolean isVeryLarge(long bytes) {
        return large.ticksForCall(bytes) > 0;
    }

    /** Whether a request of this size is very large even at the measured throughput. */
    public boolean takesLong(long bytes) {
        return large.takesLong(bytes);
    }

    /** A request of this size is on its way to the primary, or has a reservation. */
    public void onAnnounced(long bytes) {
        large.onAnnounced(bytes);
    }

    /** The primary is about to propose a request of this size. Fetching it took time too, so its silence starts over, but only once. */
    public void onProposalAnnounced(long bytes) {
        large.onAnnounced(bytes);
        silentTicks = hasAnnounced ? silentTicks : 0;
        hasAnnounced = true;
        announced++;
    }

    /** Whether the primary has said that it is sending such a proposal, and is still excused. */
    public boolean awaitsProposal() {
        return announced > 0 && excusesSilence();
    }

    /** Whether the primary may be sending a very large proposal, and has more than half a timeout left for that. */
    public boolean excusesSilence() {
        return large.silentTicks() > 0 && silentTicks - large.silentTicks() < synchronizer.timeoutTicks() / 2;
    }

    /** By how many status intervals a very large proposal may hold up the primary's messages. */
    public long ticksForProposal() {
        return large.silentTicks();
    }

    // --- complaints

    /**
     * A position has been given to the service, with these new requests.
     *
     * @param followsSnapshot whether it may have to wait for a snapshot, which the primary can force
     */
    public void onScheduled(List<Request> requests, boolean followsSnapshot) {
        hasAnnounced = false;
        if (announced > 0 && requests.stream().anyMatch(request -> isVeryLarge(request.weight()))) {
            announced--;
        }
        requests.forEach(request -> large.onOrdered(request.weight()));
        lag.onGiven(readings.wallClockMillis(), !followsSnapshot);
        if (!requests.isEmpty()) {
            trials.onCallsOrdered();
        }
    }

    /** The service has finished the next position. */
    public void onExecuted() {
        lag.onFinished(readings.wallClockMillis());
    }

    /** How long a call may take on average before its client complains. */
    public long ticksForCall() {
        return 1 + (retryMillis / 2 + synchronizer.millisForUis()) / intervalMillis;
    }

    /** A request has waited in the pool for so many ticks. */
    public void onWaited(long ticks, Request request) {
        if (ticks >= overdueTicks(request.weight())) {
            synchronizer.suspect(Suspicion.WORK_WAITS, "a request of " + request.client());
        }
    }

    /** Something else has waited for so many ticks. */
    public void onWaited(long ticks, String what) {
        if (ticks >= overdueTicks(0)) {
            synchronizer.suspect(Suspicion.WORK_WAITS, what);
        }
    }

    /** A client has sent a request to all replicas. Doing that for long is a complaint, too: older clients have no other. */
    public void onRepeated(Request request, boolean isExcused) {
        large.onAnnounced(request.weight());
        if (repeated.isOverdue(request.id(), tick, overdueTicks(request.weight())) && !isExcused) {
            accept(request.client());
        }
    }

    public void onComplaint(Complaint complaint) {
        long forUis = synchronizer.millisForUis();
        if (complaint.isComparison()) {
            // A call waits for the batches before it, and then for its own.
            LongSummaryStatistics lags = lag.millis();
            trials.onComparison(
                    complaint, 2 * (long) lags.getAverage() + forUis, 2 * Math.max(0, lags.getMax()) + forUis);
        } else if (complaint.lateMillis() > forUis + allowanceTicks(complaint.bytes()) * intervalMillis) {
            accept(complaint.client());
        }
    }

    /** Work of this size counts as a complaint once it has waited so long. */
    private long overdueTicks(long bytes) {
        return synchronizer.tenureTicks() + allowanceTicks(bytes);
    }

    protected long allowanceTicks(long bytes) {
        return large.ticksForCall(bytes);
    }

    private void accept(ClientId client) {
        if (complainants.add(client)) {
            effects.report(new Notice.ClientComplains(client, synchronizer.primary()));
        }
        complainant = client;
        complaintExpires = tick + standingTicks;
        pressComplaint();
    }

    private void pressComplaint() {
        if (tick < complaintExpires) {
            synchronizer.suspect(Suspicion.CLIENT_COMPLAINS, complainant);
        }
    }
}
