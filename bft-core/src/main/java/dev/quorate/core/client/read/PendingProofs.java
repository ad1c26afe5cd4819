package dev.quorate.core.client.read;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Epoch;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.ProvenEntries;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.StateProof;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.client.ClientTimer;
import dev.quorate.core.client.call.AnswerBudget;
import dev.quorate.core.client.call.Call;
import dev.quorate.core.client.call.Calls;
import dev.quorate.core.client.link.CallTimes;
import dev.quorate.core.client.link.Downloads;
import dev.quorate.core.client.link.Links;
import dev.quorate.core.client.link.Probes;
import dev.quorate.core.client.order.Outstanding;
import dev.quorate.core.message.FetchProof;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.ProofReply;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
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
public final class PendingProofs {

    private record Sent(long at, long mark) {}

    private static final class Fetch {
        private final Call call;
        private final Optional<ClusterConfig> checker;
        private final FetchProof message;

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
        /** The reply that has brought it. */
        private ProofReply bestReply;

        private Fetch(Call call, RequestId request, SequenceNumber checkpoint) {
            ClientEvent.Prove wish = call.proof().orElseThrow();
            this.call = call;
            checker = wish.checker();
            long since = checker.map(known -> known.epoch().number()).orElse(0L);
            message = new FetchProof(request, wish.query(), checkpoint, since);
        }

        /** Whether no other proof could be better than this one, which has passed its checks. */
        private boolean isMetBy(StateProof proof) {
            return checker.isPresent() || proof.oldestEpoch() == 0;
        }
    }

    /** By the number of the call. */
    private final Map<Long, Fetch> open = new TreeMap<>();

    private final Links links;
    private final CallTimes times;
    private final Probes probes;
    private final Calls calls;
    private final AnswerBudget budget;

    public PendingProofs(Links links, Calls calls, AnswerBudget budget) {
        this.links = links;
        this.times = links.times;
        this.probes = links.probes;
        this.calls = calls;
        this.budget = budget;
    }

    /** How many proofs are being fetched. */
    public int size() {
        return open.size();
    }

    public long heldFrom(ReplicaId replica) {
        return open.values().stream()
                .filter(fetch -> fetch.best != null && fetch.bestReply.replica().equals(replica))
                .mapToLong(fetch -> fetch.bestReply.result().value().length())
                .sum();
    }

    public Optional<Downloads.Awaited> awaiting(RequestId id) {
        return open.values().stream()
                .filter(fetch -> fetch.latest != null && fetch.message.id().equals(id))
                .map(fetch -> new Downloads.Awaited(fetch.latest.at(), fetch.call.timesOutAt()))
                .findFirst();
    }

    /** Begins to fetch the proof for a request whose result names a checkpoint. */
    public void start(Outstanding request, Result result, List<ClientEffect> effects) {
        SequenceNumber checkpoint =
                new SequenceNumber(result.value().unsafeBuffer().getLong());
        Fetch fetch = new Fetch(request.call, request.id(), checkpoint);
        open.put(fetch.call.number, fetch);
        fetch.call.enter(Call.State.PROVING, atEnd -> {
            open.remove(fetch.call.number);
            atEnd.add(new ClientEffect.StopTimer(timer(fetch)));
        });
        fetch.patience = times.hedge(times.now() - request.sentAt()).toNanos();
        startOver(fetch, request.repliers(), effects); // Replicas that replied are up, so ask them first.
    }

    /** A new epoch has begun, in which the replicas may have other ids. */
    public void startOver(List<ClientEffect> effects) {
        fetching().forEach(fetch -> startOver(fetch, new TreeSet<>(), effects));
    }

    private void startOver(Fetch fetch, Set<ReplicaId> first, List<ClientEffect> effects) {
        int n = links.config().n();
        int chosen = Reply.chosen(fetch.message.id(), links.config()).value();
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

    /** A copy, since a fetch may end meanwhile. */
    private List<Fetch> fetching() {
        return List.copyOf(open.values());
    }

    private void askNext(Fetch fetch, List<ClientEffect> effects) {
        List<ReplicaId> unasked = fetch.order.stream()
                .filter(replica -> !fetch.asked.contains(replica) && !links.isDisconnected(replica))
                .toList();
        long sending = fetch.unanswered.keySet().stream()
                .filter(replica -> isInTransit(fetch, replica, fetch.latest))
                .count();
        if (!unasked.isEmpty() && sending > links.config().f()) {
            effects.add(new ClientEffect.StartTimer(timer(fetch), Duration.ofNanos(times.pollInterval())));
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
            effects.add(new ClientEffect.Send(fetch.current, links.seal(fetch.message)));
        }
        long retry = times.retry(0);
        fetch.patience =
                fetch.current == null ? retry : Math.max(probes.patience(), Math.min(retry, 2 * fetch.patience));
        Optional<Result> settled = fetch.current == null ? settled(fetch) : Optional.empty();
        settled.ifPresentOrElse(
                result -> calls.complete(fetch.call, result, effects),
                () -> effects.add(new ClientEffect.StartTimer(timer(fetch), Duration.ofNanos(fetch.patience))));
    }

    private boolean isInTransit(Fetch fetch, ReplicaId replica, Sent question) {
        return question != null
                && (links.downloads.isOffered(replica, MessageType.PROOF_REPLY, fetch.message.id())
                        || probes.isInTransit(replica, question.mark(), question.at()));
    }

    /** The outcome of a full round, if it was conclusive. */
    private Optional<Result> settled(Fetch fetch) {
        Collection<Result> refusals = fetch.refusals.values();
        return Optional.ofNullable(fetch.best)
                .filter(proof -> fetch.answered.size() >= links.available())
                .map(proof -> Result.ok(proof.encode()))
                .or(() -> refusals.stream()
                        .filter(refusal -> Collections.frequency(refusals, refusal)
                                > links.config().f())
                        .findFirst());
    }

    public void receive(ProofReply reply, List<ClientEffect> effects) {
        for (Fetch fetch : fetching()) {
            if (fetch.message.id().equals(reply.fetch()) && fetch.unanswered.containsKey(reply.replica())) {
                long delay =
                        times.now() - fetch.unanswered.remove(reply.replica()).at();
                fetch.answered.add(reply.replica());
                judge(fetch, reply, effects);
                if (fetch.best != null && fetch.isMetBy(fetch.best)) {
                    measure(reply, delay);
                    calls.complete(fetch.call, Result.ok(fetch.best.encode()), effects);
                } else if (reply.replica().equals(fetch.current)) {
                    askNext(fetch, effects);
                }
            }
        }
    }

    private void measure(ProofReply reply, long delay) {
        int bytes = reply.result().value().length();
        budget.onAnswer(bytes);
        if (bytes > Links.BULK_BYTES) {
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
                ProvenEntries proven = proof.check(links.config());
                if (proven.query().equals(fetch.message.query())
                        && !fetch.message.notBefore().isAfter(proven.position())) {
                    keep(fetch, reply, proof);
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
    private void keep(Fetch fetch, ProofReply reply, StateProof proof) {
        try {
            if (fetch.checker.isPresent()) {
                proof.check(fetch.checker.get());
            }
            boolean isBetter = fetch.best == null || Epoch.isBefore(proof.oldestEpoch(), fetch.best.oldestEpoch());
            if (isBetter
                    && (fetch.isMetBy(proof)
                            || links.unvouched.admits(
                                    reply.replica(), reply.result().value().length()))) {
                fetch.best = proof;
                fetch.bestReply = reply;
            }
        } catch (InvalidProofException e) {
            fetch.refusals.put(
                    reply.replica(), Result.refused(Bytes.wrap(e.getMessage().getBytes(StandardCharsets.UTF_8))));
        }
    }

    /** Asks the next replica, because the current one is late or the pause between rounds is over. */
    public void onTimer(long number, List<ClientEffect> effects) {
        Fetch fetch = open.get(number);
        if (fetch != null) {
            if (fetch.current == null) {
                fetch.asked.clear();
            }
            askNext(fetch, effects);
        }
    }

    /** The channel to a replica has broken or come up. Fetches sent to it may be lost. */
    public void onChannelChanged(ReplicaId replica, List<ClientEffect> effects) {
        for (Fetch fetch : fetching()) {
            if (fetch.unanswered.remove(replica) != null) {
                fetch.asked.remove(replica);
            }
            boolean mayResume =
                    fetch.current == null && !links.isDisconnected(replica) && !fetch.asked.contains(replica);
            if (mayResume || replica.equals(fetch.current)) {
                askNext(fetch, effects);
            }
        }
    }

    private static ClientTimer timer(Fetch fetch) {
        return new ClientTimer(ClientTimer.Kind.PROOF, fetch.call.number);
    }
}
