package dev.quorate.core.client;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.Reply;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Gets a large result that enough replicas vouch for by its digest. The {@linkplain Reply#chosen chosen replica} sends it unasked. If
 * that one is {@linkplain CallTimes#hedge late}, the client asks those that vouch, one after the other: one of them is correct.
 */
final class WholeResults {
    private final CallTimes times;
    private final Set<ReplicaId> disconnected;
    /** The replicas that were late, and have sent nothing since. Nobody waits for them. */
    private final Set<ReplicaId> silent = new TreeSet<>();

    private int n;

    /** @param disconnected the replicas to which the channel broke; kept up to date by the caller */
    WholeResults(CallTimes times, Set<ReplicaId> disconnected) {
        this.times = times;
        this.disconnected = disconnected;
    }

    void configure(int replicas) {
        n = replicas;
        silent.clear();
    }

    /** A replica has replied to any request. */
    void onReply(ReplicaId replica) {
        silent.remove(replica);
    }

    /** Enough replicas vouch for the result, and another reply has not brought it. */
    void onMissing(Outstanding request, List<ClientEffect> effects) {
        ReplicaId chosen = Reply.chosen(request.id(), n);
        boolean hasAsked = request.wholeAwaited.keySet().stream().anyMatch(replica -> !replica.equals(chosen));
        if (hasAsked) {
            return;
        }
        if (request.replies.containsKey(chosen) || disconnected.contains(chosen) || silent.contains(chosen)) {
            askNext(request, effects);
        } else if (request.wholeAwaited.isEmpty()) {
            await(request, chosen, effects);
        }
    }

    /** A replica has changed its answer, for example because it no longer keeps the result. Waiting for it is pointless. */
    void onRetracted(Outstanding request, ReplicaId replica, List<ClientEffect> effects) {
        if (request.wholeAwaited.containsKey(replica)) {
            askNext(request, effects);
        }
    }

    /** @param request null if it is not outstanding any more */
    void onTimer(Outstanding request, List<ClientEffect> effects) {
        if (request != null && !request.wholeAwaited.isEmpty()) {
            ReplicaId chosen = Reply.chosen(request.id(), n);
            if (!request.replies.containsKey(chosen)) {
                silent.add(chosen);
            }
            askNext(request, effects);
        }
    }

    /** When all have been asked, the session's retransmission timer takes over. */
    private void askNext(Outstanding request, List<ClientEffect> effects) {
        int chosen = Reply.chosen(request.id(), n).value();
        for (int i = 1; i < n; i++) {
            ReplicaId next = new ReplicaId((chosen + i) % n);
            if (request.replies.containsKey(next)
                    && !disconnected.contains(next)
                    && !request.wholeAwaited.containsKey(next)) {
                effects.add(new ClientEffect.Send(next, request.request));
                await(request, next, effects);
                return;
            }
        }
    }

    private void await(Outstanding request, ReplicaId from, List<ClientEffect> effects) {
        request.wholeAwaited.put(from, times.now());
        effects.add(new ClientEffect.StartTimer(timer(request), times.hedge(times.now() - request.sentAt)));
    }

    /** A replica's reply has completed the request. */
    void onComplete(Outstanding request, ReplicaId replica, List<ClientEffect> effects) {
        if (request.wholeAwaited.containsKey(replica)) {
            times.onDelivery(replica, times.now() - request.wholeAwaited.get(replica));
        }
        if (!request.wholeAwaited.isEmpty()) {
            effects.add(new ClientEffect.StopTimer(timer(request)));
        }
    }

    private static ClientTimer timer(Outstanding request) {
        return new ClientTimer(ClientTimer.Kind.WHOLE, request.id().number());
    }
}
