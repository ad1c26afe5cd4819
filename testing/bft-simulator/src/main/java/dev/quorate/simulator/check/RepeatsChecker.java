package dev.quorate.simulator.check;

import dev.quorate.core.message.AnswerPart;
import dev.quorate.core.message.BatchBody;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.StatePart;
import dev.quorate.core.message.Stripe;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.policy.link.BatchId;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.simulator.fault.RunPlan;
import dev.quorate.simulator.journal.SimEvent;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.observation.Exemption;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Words;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks {@code bounded-repeats} on the wire, between correct members, while the links lose nothing and keep their order.
 *
 * <p>It tracks state parts and frames above 16 KiB after the faults heal.
 * Frames are <i>copies</i> if they bring one receiver the same batch for the same position, or the same request, result or
 * part, whatever the sender or message type. A Byzantine primary may propose one batch at many positions, and each needs its proposal.
 * A proposal's stripes together are its first copy. Counting begins afresh with each start, epoch and view, and leaves out
 * the answers to {@linkplain OldFetches fetches from before}.
 *
 * <p>At most two copies may be in flight on a link. Without faulty members, later copies may also total no more bytes than the
 * first copies, plus two of the largest frames per replica. Forwarded requests do not count towards that total after a PBFT
 * backup has refused a proposal's time or prediction, until that position commits or the view or epoch ends: backups cannot tell
 * whether the primary holds them. Nor does each peer's first copy of a manifest of up to 16 KiB, because a state transfer asks
 * all peers for it.
 */
public final class RepeatsChecker {
    /** Smaller frames may be repeated by a timer. */
    private static final int BULK_BYTES = 16 << 10;
    /** The original, and one that the receiver has asked for before the original arrived. */
    private static final int COPIES_IN_TRANSIT = 2;
    /** For each replica, so many of the largest frames may be repeated beyond the bound. */
    private static final int SPARE_COPIES = 2;

    /** The body is equal for all frames that carry the same bulk, whoever sends them. */
    private record Delivery(Peer to, Object body) {}

    private record Copy(Peer from, MessageType type, long arrivedNanos) {}

    private final World world;
    private final RunPlan plan;
    private final ClusterView cluster;
    /** Looked up only, never iterated over. */
    private final Map<Delivery, List<Copy>> copies = new HashMap<>();

    /** The batches that were sent in stripes, so that each whole copy is a repeat. Looked up only. */
    private final Set<Object> striped = new HashSet<>();

    /** The bytes of each result that have arrived in parts, from any replica. Looked up only. */
    private final Map<RequestId, Long> fetched = new HashMap<>();

    /** Frames that were sent before this time do not count. */
    private long sinceNanos;

    private long neededBytes;
    private long repeatedBytes;
    private long largestBytes;
    private boolean isStopped;

    private final RefusedProposals refused = new RefusedProposals();
    private final OldFetches oldFetches = new OldFetches();

    public RepeatsChecker(World world, RunPlan plan, ClusterView cluster) {
        this.world = world;
        this.plan = plan;
        this.cluster = cluster;
    }

    /** From now on the run cuts links on purpose. */
    public void stop() {
        isStopped = true;
    }

    /** A new life, epoch or view may need everything once more. */
    public void observe(Observation observation) {
        refused.observe(observation);
        if (observation instanceof Observation.Began
                || (observation instanceof Observation.Applied applied
                        && applied.effect() instanceof Effect.Report report
                        && report.notice() instanceof Notice.ViewEntered)) {
            sinceNanos = world.now();
            copies.clear();
            striped.clear();
            fetched.clear();
        } else if (observation instanceof Observation.Applied applied
                && applied.effect() instanceof Effect.Broadcast all
                && world.now() > cluster.calmSinceNanos()
                && Stripe.isUsedFor(all.message().frame().length(), cluster.config())
                && body(all.message().message()) instanceof BatchId batch) {
            striped.add(batch);
        }
    }

    public void journaled(SimEvent event) {
        if (event instanceof SimEvent.Delivered frame && frame.validation() instanceof Validation.Accepted accepted) {
            Message message = accepted.message().message();
            boolean hasState =
                    message instanceof StatePart part && part.content().length() > 0;
            int bulk = message instanceof Stripe stripe
                    ? stripe.proposalBytes()
                    : frame.frame().length();
            boolean answersOldFetch =
                    oldFetches.removeAnsweredBy(frame.from(), frame.to(), message, frame.sentAtNanos());
            long countedSince = Math.max(sinceNanos, cluster.calmSinceNanos());
            if (frame.sentAtNanos() > countedSince) {
                if ((bulk > BULK_BYTES || hasState) && !answersOldFetch && isJudged(frame)) {
                    judge(frame, message);
                }
            } else if (frame.atNanos() > countedSince && isJudged(frame)) {
                oldFetches.add(frame.from(), frame.to(), message, frame.atNanos());
            }
        }
    }

    private boolean isJudged(SimEvent.Delivered frame) {
        return !isStopped && plan.healed().reordering() == 0 && isCorrect(frame.from()) && isCorrect(frame.to());
    }

    private boolean isCorrect(Peer member) {
        return member instanceof Peer.OfClient client
                ? client.id().value() < plan.clients().size()
                : cluster.correctReplicas().stream()
                        .anyMatch(replica -> replica.peer().equals(member));
    }

    private void judge(SimEvent.Delivered frame, Message message) {
        world.judged(Invariant.BOUNDED_REPEATS);
        List<Copy> earlier =
                copies.computeIfAbsent(new Delivery(frame.to(), body(message)), first -> new ArrayList<>());
        long inTransit = earlier.stream()
                .filter(copy -> copy.from().equals(frame.from()) && copy.arrivedNanos() > frame.sentAtNanos())
                .count();
        // All stripes together count as one copy, or their redundancy would excuse repeats.
        int length = message instanceof Stripe stripe
                ? stripe.proposalBytes() / Math.max(1, cluster.config().n() - 1)
                : frame.frame().length();
        boolean isNeeded = earlier.isEmpty() && !striped.contains(body(message)) && !exceedsResult(message);
        neededBytes += isNeeded ? length : 0;
        // Backups cannot tell why nothing is ordered, and the primary may have refused the request.
        boolean isInsisting = refused.exist() && message instanceof Request && frame.from() instanceof Peer.OfReplica;
        repeatedBytes += isNeeded || isInsisting || isFirstManifestOfSender(frame, message, earlier) ? 0 : length;
        largestBytes = Math.max(largestBytes, length);
        if (inTransit >= COPIES_IN_TRANSIT) {
            fail("A copy was sent while " + inTransit + " others were in transit on its link", frame, earlier);
        } else if (!plan.faulty().isEmpty() || plan.byzantineClients() > 0) {
            world.exempt(Exemption.PROVOKED_REPEATS);
        } else if (repeatedBytes
                > neededBytes + SPARE_COPIES * largestBytes * cluster.config().n()) {
            fail("Members needed " + neededBytes + " bytes, and got " + repeatedBytes + " more", frame, earlier);
        }
        earlier.add(new Copy(frame.from(), message.type(), frame.atNanos()));
    }

    /** Copies of a result may be cut differently, so its parts are counted by their bytes. */
    private boolean exceedsResult(Message message) {
        return message instanceof AnswerPart part
                && part.answer().type() == MessageType.REPLY
                && fetched.merge(part.answer().call(), (long) part.content().length(), Long::sum)
                        > part.answer().bytes();
    }

    /** A transfer asks every peer for the manifest, which also leases the state.  */
    private static boolean isFirstManifestOfSender(SimEvent.Delivered frame, Message message, List<Copy> earlier) {
        return message instanceof StatePart part
                && part.part() == 0
                && frame.frame().length() <= BULK_BYTES
                && earlier.stream().noneMatch(copy -> copy.from().equals(frame.from()));
    }

    static Object body(Message message) {
        return switch (message) {
            case PrePrepare proposal -> new BatchId(proposal.sequenceNumber(), proposal.digest());
            case MinPrepare proposal -> new BatchId(proposal.sequenceNumber(), proposal.digest());
            case BatchBody fetched -> BatchId.of(fetched);
            case StatePart part ->
                List.of(
                        part.sequenceNumber(),
                        part.part(),
                        part.nodes(),
                        part.content().length());
            case Request request -> request.id();
            case Reply reply -> reply.request();
            default -> message;
        };
    }

    private void fail(String what, SimEvent.Delivered frame, List<Copy> earlier) {
        List<String> before = earlier.stream()
                .map(copy -> copy.type() + " from " + copy.from() + " at " + Words.at(copy.arrivedNanos()))
                .toList();
        cluster.failUnlessExempt(Invariant.BOUNDED_REPEATS.violated(
                what + ", although the links lose nothing. After " + before + ", " + frame.words()));
    }
}
