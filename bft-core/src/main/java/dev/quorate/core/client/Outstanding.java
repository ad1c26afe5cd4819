package dev.quorate.core.client;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.Answer;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.Request;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Digest;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A request that has not got its result yet, and what each replica has answered. */
final class Outstanding {
    final long invocation;
    final long ticket;
    Verified<Request> request;
    /** At most one of each replica: bounded by n. */
    final Map<ReplicaId, Answer> replies = new TreeMap<>();

    long delayMillis;
    boolean askedForWhole;

    Outstanding(long invocation, long ticket, Verified<Request> request, long delayMillis) {
        this.invocation = invocation;
        this.ticket = ticket;
        this.request = request;
        this.delayMillis = delayMillis;
    }

    /** Replaces the request with a newly sealed copy, and forgets the replies. */
    void startOver(Verified<Request> again) {
        request = again;
        replies.clear();
        askedForWhole = false;
    }

    /** Each replica's latest reply counts: one that has restarted may know more than before. */
    void keep(Reply reply) {
        replies.merge(
                reply.replica(),
                reply.answer(),
                (before, now) ->
                        before.digest().equals(now.digest()) && now.whole().isEmpty() ? before : now);
    }

    List<Answer> matching(Digest digest) {
        return replies.values().stream()
                .filter(answer -> answer.digest().equals(digest))
                .toList();
    }
}
