package dev.quorate.core.client;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Epoch;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.InvocationException;
import dev.quorate.core.Limit;
import dev.quorate.core.ProvenEntries;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.StateProof;
import dev.quorate.core.message.FetchProof;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.ProofReply;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.wire.Sealer;
import dev.quorate.crypto.Bytes;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * The proofs that a client waits for. Each begins as an ordered request, whose result names a checkpoint. Then the
 * client asks one replica after the other for a proof at that checkpoint or a later one, until it has verified an
 * answer. Each replica gets twice the time of the one before, beginning with twice that of the ordered request, or the
 * {@linkplain Probes#patience time for a large answer}. At most {@code f+1} answers are in transit, and a replica is
 * asked again only if its answer is lost.
 *
 * <p>Some outcomes are decided only after a full round through the replicas. A refusal counts if {@code f+1} replicas
 * give it. A proof that lacks old handovers counts if {@code n-f} replicas have answered, in any round, and no answer
 * has more handovers. A new member has none from before it joined.
 *
 * <p>Bound: {@code W_c} proofs, each with one earlier proof and one refusal of each replica.
 */
final class PendingProofs {

    private record Sent(long at, long mark) {}

    private static final class Fetch {
        private final long invocation;
        private final ClientEvent.Prove wish;

        /** Null until the checkpoint is known. */
        private FetchProof message;

        /** The replicas in the order in which they are asked. */
        private List<ReplicaId> order = List.of();

        /** The replicas that were asked in this round. */
        private final Set<ReplicaId> asked = new TreeSet<>();

        /** The replicas whose answer is still accepted, even if it is late, and when each was asked. */
        private final Map<ReplicaId, Sent> unanswered = new TreeMap<>();

        /** The latest fetch sent to any replica. A replica holds its answer until the checkpoint, so older probes prove nothing. */
        private Sent latest;

        /** The replicas that have answered in this epoch. */
        private final Set<ReplicaId> answered = new TreeSet<>();

        /** How long the last replica was waited for, in nanoseconds. */
        private long patience;
        /** The replica that is currently being asked; null between rounds. */
        private ReplicaId current;

        private final Map<ReplicaId, Result> refusals = new TreeMap<>();

        /** Of the valid proofs so far, the one whose handovers reach back furthest; null if there is none. */
        private StateProof best;

        private Fetch(long invocation, ClientEvent.Prove wish) {
            this.invocation = invocation;
            this.wish = wish;
        }
    }

    /** By invocation. */
    private final Map<Long, Fetch> open = new TreeMap<>();

    private final CallTimes times;
    private final Probes probes;
    private final AnswerBudget budget;
    private final Downloads downloads;
    private final Set<ReplicaId> disconnected;
    private ClusterConfig config;
    private Sealer sealer;

    /** @param disconnected the replicas to which the channel broke; kept up to date by the caller */
    PendingProofs(
            CallTimes times, Probes probes, AnswerBudget budget, Downloads downloads, Set<ReplicaId> disconnected) {
        this.times = times;
        this.probes = probes;
        this.budget = budget;
        this.downloads = downloads;
        this.disconnected = disconnected;
    }

    void configure(ClusterConfig inForce, Sealer by) {
        config = inForce;
        sealer = by;
    }

    /** How many proofs are being fetched. */
    int size() {
        return open.isEmpty() ? 0 : fetching().size();
    }

    Optional<Downloads.Awaited> awaiting(RequestId id) {
        return open.values().stream()
                .filter(fetch -> fetch.latest != null && fetch.message.id().equals(id))
                .map(fetch -> new Downloads.Awaited(fetch.latest.at(), times.deadlineOf(fetch.invocation)))
                .findFirst();
    }

    boolean mayAdd() {
        return open.size() < config.limits().get(Limit.REQUESTS_PER_SESSION);
    }

    /** Registers a proof whose checkpoint request is about to be ordered. */
    void add(long invocation, ClientEvent.Prove wish) {
        open.put(invocation, new Fetch(invocation, wish));
    }

    /** Handles the result of an invocation's request. Returns whether the invocation continues by fetching a proof. */
    boolean onResult(Outstanding request, Result result, List<ClientEffect> effects) {
        Fetch fetch = open.get(request.invocation);
        if (fetch == null || result.outcome() != Result.Outcome.OK) {
            open.remove(request.invocation);
            return false;
        }
        SequenceNumber checkpoint =
                new SequenceNumber(result.value().unsafeBuffer().getLong());
        long since =
                fetch.wish.checker().map(checker -> checker.epoch().number()).orElse(0L);
        fetch.message = new FetchProof(request.id(), fetch.wish.query(), checkpoint, since);
        fetch.patience = times.hedge(times.now() - request.sentAt).toNanos();
        startOver(fetch, request.replies.keySet(), effects); // Replicas that replied are up, so ask them first.
        return true;
    }

    /** A new epoch has begun, in which the replicas may have other ids. */
    void startOver(List<ClientEffect> effects) {
        fetching().forEach(fetch -> startOver(fetch, new TreeSet<>(), effects));
    }

    private void startOver(Fetch fetch, Set<ReplicaId> first, List<ClientEffect> effects) {
        int n = config.n();
        int chosen = Reply.chosen(fetch.message.id(), config).value();
        fetch.order = IntStream.range(0, n)
                .mapToObj(i -> new ReplicaId((chosen + i) % n))
                .sorted(Comparator.comparing(replica -> !first.contains(replica)))
                .toList();
        fetch.asked.clear();
        fetch.unanswered.clear();
        fetch.answered.clear();
        fetch.refusals.clear();
        fetch.best = null;
        askNext(fetch, effects);
    }

    /** A snapshot of the fetches whose checkpoint is known. */
    private List<Fetch> fetching() {
        return open.values().stream().filter(fetch -> fetch.message != null).toList();
    }

    private void askNext(Fetch fetch, List<ClientEffect> effects) {
        List<ReplicaId> unasked = fetch.order.stream()
                .filter(replica -> !fetch.asked.contains(replica) && !disconnected.contains(replica))
                .toList();
        long sending = fetch.unanswered.keySet().stream()
                .filter(replica -> isInTransit(fetch, replica, fetch.latest))
                .count();
        if (!unasked.isEmpty() && sending > config.f()) {
            effects.add(new ClientEffect.StartTimer(timer(fetch.invocation), Duration.ofNanos(times.pollInterval())));
            return;
        }
        fetch.current = unasked.stream()
                .filter(replica -> !isInTransit(fetch, replica, fetch.unanswered.get(replica)))
                .findFirst()
                .orElse(null);
        if (fetch.current != null) {
            fetch.asked.add(fetch.current);
            fetch.latest = new Sent(times.now(), probes.mark());
            fetch.unanswered.put(fetch.current, fetch.latest);
            effects.add(new ClientEffect.Send(fetch.current, sealer.seal(fetch.message)));
        }
        long retry = times.retry(0);
        fetch.patience =
                fetch.current == null ? retry : Math.max(probes.patience(), Math.min(retry, 2 * fetch.patience));
        Optional<Result> settled = fetch.current == null ? settled(fetch) : Optional.empty();
        settled.ifPresentOrElse(
                result -> complete(fetch, result, effects),
                () -> effects.add(
                        new ClientEffect.StartTimer(timer(fetch.invocation), Duration.ofNanos(fetch.patience))));
    }

    private boolean isInTransit(Fetch fetch, ReplicaId replica, Sent question) {
        return question != null
                && (downloads.isOffered(replica, MessageType.PROOF_REPLY, fetch.message.id())
                        || probes.isInTransit(replica, question.mark(), question.at()));
    }

    /** The outcome of a full round, if it was conclusive. */
    private Optional<Result> settled(Fetch fetch) {
        Collection<Result> refusals = fetch.refusals.values();
        return Optional.ofNullable(fetch.best)
                .filter(proof -> fetch.answered.size() >= config.n() - config.f())
                .map(proof -> Result.ok(proof.encode()))
                .or(() -> refusals.stream()
                        .filter(refusal -> Collections.frequency(refusals, refusal) > config.f())
                        .findFirst());
    }

    void receive(ProofReply reply, List<ClientEffect> effects) {
        for (Fetch fetch : fetching()) {
            if (fetch.message.id().equals(reply.fetch()) && fetch.unanswered.containsKey(reply.replica())) {
                long delay =
                        times.now() - fetch.unanswered.remove(reply.replica()).at();
                fetch.answered.add(reply.replica());
                judge(fetch, reply, effects);
                if (fetch.best != null && (fetch.wish.checker().isPresent() || fetch.best.oldestEpoch() == 0)) {
                    measure(reply, delay);
                    complete(fetch, Result.ok(fetch.best.encode()), effects);
                } else if (reply.replica().equals(fetch.current)) {
                    askNext(fetch, effects);
                }
            }
        }
    }

    private void measure(ProofReply reply, long delay) {
        int bytes = reply.result().value().length();
        budget.onAnswer(bytes);
        if (bytes > Admission.BULK_BYTES) {
            probes.onDelivered(reply.replica(), delay);
        }
    }

    private void judge(Fetch fetch, ProofReply reply, List<ClientEffect> effects) {
        Result result = reply.result();
        if (result.outcome() == Result.Outcome.REFUSED) {
            fetch.refusals.put(reply.replica(), result);
        } else if (result.outcome() == Result.Outcome.OK) {
            try {
                StateProof proof = StateProof.decode(result.value());
                ProvenEntries proven = proof.check(config);
                if (proven.query().equals(fetch.message.query())
                        && !fetch.message.notBefore().isAfter(proven.position())) {
                    keep(fetch, reply.replica(), proof);
                } else {
                    effects.add(new ClientEffect.Contradicted(reply.replica()));
                }
            } catch (InvalidProofException e) {
                if (e.reason() != RejectionReason.WRONG_EPOCH) { // An earlier release may prove the end of an epoch.
                    effects.add(new ClientEffect.Contradicted(reply.replica()));
                }
            }
        }
    }

    /** A proof that the checker would refuse counts as that replica's refusal. */
    private static void keep(Fetch fetch, ReplicaId from, StateProof proof) {
        try {
            if (fetch.wish.checker().isPresent()) {
                proof.check(fetch.wish.checker().get());
            }
            if (fetch.best == null || Epoch.isBefore(proof.oldestEpoch(), fetch.best.oldestEpoch())) {
                fetch.best = proof;
            }
        } catch (InvalidProofException e) {
            fetch.refusals.put(from, Result.refused(Bytes.wrap(e.getMessage().getBytes(StandardCharsets.UTF_8))));
        }
    }

    private void complete(Fetch fetch, Result result, List<ClientEffect> effects) {
        open.remove(fetch.invocation);
        effects.add(new ClientEffect.StopTimer(timer(fetch.invocation)));
        effects.add(new ClientEffect.StopTimer(new ClientTimer(ClientTimer.Kind.DEADLINE, fetch.invocation)));
        effects.add(new ClientEffect.Complete(fetch.wish.ticket(), result));
    }

    /** Asks the next replica, because the current one is late or the pause between rounds is over. */
    void onTimer(long invocation, List<ClientEffect> effects) {
        Fetch fetch = open.get(invocation);
        if (fetch != null) {
            if (fetch.current == null) {
                fetch.asked.clear();
            }
            askNext(fetch, effects);
        }
    }

    /** The channel to a replica has broken or come up. Fetches sent to it may be lost. */
    void onChannelChanged(ReplicaId replica, List<ClientEffect> effects) {
        for (Fetch fetch : fetching()) {
            if (fetch.unanswered.remove(replica) != null) {
                fetch.asked.remove(replica);
            }
            boolean mayResume =
                    fetch.current == null && !disconnected.contains(replica) && !fetch.asked.contains(replica);
            if (mayResume || replica.equals(fetch.current)) {
                askNext(fetch, effects);
            }
        }
    }

    /** Drops a proof whose deadline has passed. Reports the timeout, unless the checkpoint request is still open. */
    void giveUp(long invocation, List<ClientEffect> effects) {
        Fetch fetch = open.remove(invocation);
        if (fetch != null && fetch.message != null) {
            effects.add(new ClientEffect.StopTimer(timer(invocation)));
            effects.add(new ClientEffect.Fail(fetch.wish.ticket(), InvocationException.Reason.TIMEOUT));
        }
    }

    private static ClientTimer timer(long invocation) {
        return new ClientTimer(ClientTimer.Kind.PROOF, invocation);
    }
}
