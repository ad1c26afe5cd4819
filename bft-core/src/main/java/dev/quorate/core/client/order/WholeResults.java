package dev.quorate.core.client.order;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientTimer;
import dev.quorate.core.client.link.CallTimes;
import dev.quorate.core.client.link.Links;
import dev.quorate.core.client.link.Probes;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.Reply;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/**
 * Gets a large result that enough replicas vouch for by its digest. The {@linkplain Reply#chosen chosen replica} sends or offers it. The
 * client asks another one when every copy is {@linkplain Probes lost or overdue}. But it has at most {@code f+1} copies in transit,
 * because one of those comes from a correct replica. All times are in nanoseconds.
 */
final class WholeResults {
    /**
     * An attempt to get the result from one replica, which has at least {@code hedge} to deliver unless it replies
     * without the result.
     */
    record Attempt(long since, long mark, long hedge, boolean hasFailed) {
        private Attempt failed() {
            return new Attempt(since, mark, hedge, true);
        }
    }

    private final Links links;
    private final CallTimes times;
    private final Probes probes;
    private final BiConsumer<Outstanding, List<ClientEffect>> forget;

    /** @param forget ends a request whose result nobody wants any more */
    WholeResults(Links links, BiConsumer<Outstanding, List<ClientEffect>> forget) {
        this.links = links;
        this.times = links.times;
        this.probes = links.probes;
        this.forget = forget;
    }

    /**
     * Handles a reply after which an executed request still lacks its whole result.
     *
     * @param retracts whether its sender has changed its answer, for example because it no longer keeps the result
     */
    void onMissing(Outstanding request, Reply reply, boolean retracts, List<ClientEffect> effects) {
        ReplicaId chosen = Reply.chosen(request.id(), links.config());
        Attempt attempt = request.attempts.get(reply.replica());
        if (request.attempts.isEmpty()) {
            Attempt first = attempt(request);
            request.attempts.put(chosen, request.replies.containsKey(chosen) ? first.failed() : first);
            if (request.replies.containsKey(chosen) || links.isDisconnected(chosen) || probes.isSilent(chosen)) {
                review(request, effects);
            } else {
                reviewIn(untilOverdue(first, request), request, effects);
            }
        } else if (attempt != null
                && !attempt.hasFailed()
                && (retracts
                        || reply.replica().equals(chosen)
                        || reply.answer().whole().isPresent())) {
            request.attempts.put(reply.replica(), attempt.failed());
            review(request, effects);
        }
    }

    private Attempt attempt(Outstanding request) {
        return new Attempt(
                times.now(),
                probes.mark(),
                times.hedge(times.now() - request.sentAt).toNanos(),
                false);
    }

    /** A replica has answered a probe, or its channel has broken. */
    void onPassed(ReplicaId replica, Collection<Outstanding> requests, List<ClientEffect> effects) {
        requests.stream()
                .filter(request -> request.attempts.containsKey(replica))
                .toList()
                .forEach(request -> review(request, effects));
    }

    /** @param request null if it is not outstanding any more */
    void onTimer(Outstanding request, List<ClientEffect> effects) {
        if (request != null && !request.attempts.isEmpty()) {
            review(request, effects);
        }
    }

    private void review(Outstanding request, List<ClientEffect> effects) {
        if (request.call.hasEnded()) {
            effects.add(new ClientEffect.StopTimer(timer(request)));
            forget.accept(request, effects);
            return;
        }
        List<ReplicaId> sending = request.attempts.keySet().stream()
                .filter(replica -> isSending(replica, request))
                .toList();
        long wait = sending.stream()
                .filter(replica -> !probes.isSilent(replica))
                .mapToLong(replica -> untilOverdue(request.attempts.get(replica), request))
                .max()
                .orElse(0);
        if (wait <= 0 && links.downloads.isArriving(MessageType.REPLY, request.id())) {
            wait = times.pollInterval();
        } else if (wait <= 0) {
            sending.forEach(probes::probe);
            request.attempts.keySet().stream()
                    .filter(replica -> !request.replies.containsKey(replica))
                    .forEach(probes::onLate);
            wait = next(request, sending)
                    .map(replica -> ask(request, replica, effects))
                    .orElse(Long.MAX_VALUE);
        }
        reviewIn(wait, request, effects);
    }

    private void reviewIn(long wait, Outstanding request, List<ClientEffect> effects) {
        effects.add(
                new ClientEffect.StartTimer(timer(request), Duration.ofNanos(Math.min(wait, times.configuredRetry()))));
    }

    private boolean isSending(ReplicaId replica, Outstanding request) {
        Attempt attempt = request.attempts.get(replica);
        return links.downloads.isOffered(replica, MessageType.REPLY, request.id())
                || (!attempt.hasFailed() && probes.isInTransit(replica, attempt.mark(), attempt.since()));
    }

    /**
     * The time until an attempt is overdue. The wait for a large answer is capped at a third of the call's remaining
     * time, so that another attempt can succeed.
     */
    private long untilOverdue(Attempt attempt, Outstanding request) {
        long patience = Math.min(probes.patience(), (request.call.timesOutAt() - attempt.since()) / 3);
        return attempt.since() + Math.max(attempt.hedge(), patience) - times.now();
    }

    /** Picks the next replica in rotation, preferring those that have replied. None is asked twice within a retry interval. */
    private Optional<ReplicaId> next(Outstanding request, List<ReplicaId> sending) {
        if (sending.size() > links.config().f()) {
            return Optional.empty();
        }
        int chosen = Reply.chosen(request.id(), links.config()).value();
        // Spreads the share of a dead replica over all others.
        long round = request.id().number() / links.config().n() * request.id().session();
        return IntStream.rangeClosed(1, links.config().n())
                .map(i -> i == links.config().n()
                        ? 0
                        : 1 + Math.floorMod(i - 1 + round, links.config().n() - 1))
                .mapToObj(i -> new ReplicaId((chosen + i) % links.config().n()))
                .filter(replica -> !sending.contains(replica) && !links.isDisconnected(replica))
                .filter(replica -> sinceAsked(request, replica) >= times.configuredRetry())
                .max(Comparator.<ReplicaId>comparingLong(replica -> sinceAsked(request, replica))
                        .thenComparing(request.replies::containsKey));
    }

    private long sinceAsked(Outstanding request, ReplicaId replica) {
        Attempt attempt = request.attempts.get(replica);
        return attempt == null ? Long.MAX_VALUE : times.now() - attempt.since();
    }

    /** Returns how long the replica may take. */
    private long ask(Outstanding request, ReplicaId replica, List<ClientEffect> effects) {
        Attempt attempt = attempt(request);
        request.attempts.put(replica, attempt);
        effects.add(new ClientEffect.Send(replica, request.request));
        return untilOverdue(attempt, request);
    }

    /** A replica's reply has completed the request. */
    void onComplete(Outstanding request, ReplicaId replica, List<ClientEffect> effects) {
        if (request.attempts.containsKey(replica)) {
            probes.onDelivered(replica, sinceAsked(request, replica));
        }
        if (!request.attempts.isEmpty()) {
            effects.add(new ClientEffect.StopTimer(timer(request)));
        } else if (request.hasDigest()) {
            probes.onDelivered(Reply.chosen(request.id(), links.config()), 0);
        }
    }

    private static ClientTimer timer(Outstanding request) {
        return new ClientTimer(ClientTimer.Kind.WHOLE, request.id().number());
    }
}
