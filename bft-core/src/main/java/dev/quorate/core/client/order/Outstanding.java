package dev.quorate.core.client.order;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.client.call.Call;
import dev.quorate.core.message.Answer;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.smr.policy.link.CongestionWindow;
import dev.quorate.core.wire.Verified;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** A request that has not got its result yet, and what each replica has answered. */
public final class Outstanding {
    /** A request's progress. Only requests in flight count against the {@link CongestionWindow}. */
    enum State {
        IN_FLIGHT,
        /** It waits to be sent again. */
        LOST,
        /** Enough replicas vouch for its result, but the whole result may still be missing. */
        EXECUTED
    }

    public final Call call;
    Verified<Request> request;
    /** The latest answer of each replica, so at most n entries. */
    final Map<ReplicaId, Answer> replies = new TreeMap<>();

    /** For a receipt: each replica's latest reply with a valid signature. */
    final Map<ReplicaId, Reply> signed = new TreeMap<>();

    /** The latest attempt to get the whole result from each replica. */
    final Map<ReplicaId, WholeResults.Attempt> attempts = new TreeMap<>();

    /** The replicas to which the request is resent once they admit it. */
    final Set<ReplicaId> owed = new TreeSet<>();

    // When it began to wait for its turn, when it was sent first and last, and how long the replicas may work on it; in
    // nanoseconds.
    long beganAt;
    long firstSentAt;
    long sentAt;
    long allowance;

    /** How many requests were outstanding when it was first sent, including itself. */
    int outstandingAtStart;

    /** How long after its first transmission enough replicas vouched for its result. */
    long untilExecuted;

    State state = State.IN_FLIGHT;
    boolean wasResent;

    Outstanding(Call call, Verified<Request> request) {
        this.call = call;
        this.request = request;
    }

    public RequestId id() {
        return request.message().id();
    }

    /** The bytes of its operation. */
    int size() {
        return call.size();
    }

    /** Whether a replica says that the result is large. */
    boolean hasDigest() {
        for (Answer answer : replies.values()) {
            if (answer.whole().isEmpty()) {
                return true;
            }
        }
        return false;
    }

    /** Replaces the request with a newly sealed copy, and forgets the replies. */
    void startOver(Verified<Request> again) {
        request = again;
        state = State.IN_FLIGHT;
        owed.clear();
        replies.clear();
        signed.clear();
        attempts.clear();
    }

    /**
     * Records a reply. It replaces the replica's earlier one, because a replica may know more after a restart.
     *
     * @return whether the replica has changed its answer
     */
    boolean keep(Reply reply) {
        Answer now = reply.answer();
        Answer before = replies.get(reply.replica());
        boolean repeats = before != null && before.matches(now);
        if (!repeats || now.whole().isPresent()) {
            replies.put(reply.replica(), now);
        }
        return before != null && !repeats;
    }

    /** The result bytes that are held from a replica. */
    long heldFrom(ReplicaId replica) {
        Answer counted = replies.get(replica);
        Answer ofReceipt = signed.containsKey(replica) ? signed.get(replica).answer() : null;
        return (counted == null ? 0L : counted.value().length())
                + (ofReceipt == null || ofReceipt.equals(counted)
                        ? 0
                        : ofReceipt.value().length());
    }

    /** Keeps only the digest of a replica's answer. */
    void dropWhole(ReplicaId replica) {
        replies.computeIfPresent(replica, (from, answer) -> answer.digestOnly());
        signed.computeIfPresent(
                replica,
                (from, reply) -> new Reply(
                        from, reply.view(), reply.request(), reply.answer().digestOnly(), reply.signature()));
    }

    /** Whether replicas have given different results, none of which has a quorum. */
    boolean isDisputed() {
        return state != State.EXECUTED && call != Call.NONE && groups().size() > 1;
    }

    /** The replicas that have given a result, grouped by it. */
    Collection<List<ReplicaId>> groups() {
        Map<Answer, List<ReplicaId>> groups = new LinkedHashMap<>();
        replies.forEach((replica, answer) -> groups.computeIfAbsent(answer.digestOnly(), any -> new ArrayList<>())
                .add(replica));
        groups.keySet().removeIf(AcceptedResults::isForgotten);
        return groups.values();
    }

    /** An answer that {@code quorum} replicas have given, with the whole result if any of them sent it. Null if there is none. */
    Answer agreed(int quorum) {
        if (replies.size() < quorum) {
            return null;
        }
        for (Answer candidate : replies.values()) {
            Answer fullest = candidate;
            int matching = 0;
            for (Answer answer : replies.values()) {
                if (answer.matches(candidate)) {
                    matching++;
                    fullest = answer.whole().isPresent() ? answer : fullest;
                }
            }
            if (matching >= quorum) {
                return fullest;
            }
        }
        return null;
    }
}
