package dev.quorate.core.client;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.Versions;
import dev.quorate.core.message.Answer;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.Read;
import dev.quorate.core.message.ReadReply;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.quorum.QuorumSystem;
import dev.quorate.core.smr.CongestionWindow;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Verified;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Reads that are not ordered (Castro and Liskov 1999, section 5.1; Berger, Reiser and Bessani 2021). A read counts when
 * {@code r} replicas sent the same result with the same stamp.
 *
 * <p>Once {@code n-f} replicas have answered, the others get a {@linkplain CallTimes#hedge short time} unless they are
 * {@linkplain Probes#isSilent silent}, and then the read is ordered. While reads keep failing, a growing share of them
 * is ordered immediately, and only one at a time tries the fast path. So a faulty replica cannot make them much slower
 * than ordered ones.
 *
 * <p>While fewer than {@code n-f} replicas have answered, the read may be slow or lost. From level 3 on it is then sent
 * again, and no replica runs it twice. Bulk goes only to the replicas that a {@linkplain Probes probe} shows to have
 * lost it, or to be still reading.
 */
final class PendingReads {
    /** While all fast reads fail, one read in this many tries the fast path. */
    private static final int MOST_SKIPPED = 64;

    /** A read that did not complete: it has to be ordered. */
    record Failed(long invocation, ClientEvent.Invoke invoke) {}

    private static final class Pending {
        private final long invocation;
        private final long sentAt;
        private final ClientEvent.Invoke invoke;
        private final Map<ReplicaId, ReadReply> replies = new TreeMap<>();

        /** The {@linkplain Probes#mark mark} of the last copy for each replica, once the read is late. */
        private final Map<ReplicaId, Long> marks = new TreeMap<>();

        /** When {@code n-f} replicas had answered. */
        private long answeredAt;

        private boolean isAbandoned;

        private boolean hasDigest() {
            return replies.values().stream()
                    .anyMatch(reply -> reply.answer().whole().isEmpty());
        }

        private int size() {
            return invoke.operation().length();
        }

        private Pending(long invocation, ClientEvent.Invoke invoke, long sentAt) {
            this.sentAt = sentAt;
            this.invocation = invocation;
            this.invoke = invoke;
        }
    }

    private final ClientId self;
    private final long session;
    private final Sealer sealer;
    private final ClusterConfig config;
    private final int quorum;
    private final ClientParts parts;
    private final int most;
    private final int available;
    /** For how long a read is sent again instead of being ordered. */
    private final long repeatNanos;

    private final CallTimes times;
    private final Probes probes;
    private final AnswerBudget budget;
    private final Downloads downloads;
    /** Bounds the bytes of the operations in flight. */
    private final CongestionWindow window = new CongestionWindow();
    /** The replicas without a channel. The client keeps this set up to date. */
    private final Set<ReplicaId> disconnected;

    private final Map<Long, Pending> pending = new TreeMap<>();
    private long lastNumber;
    private long operationBytes;
    /** How many reads have failed since the last success, and how many more skip the fast path as a result. */
    private int failures;

    private int toSkip;

    PendingReads(
            ClusterConfig config,
            ClientId self,
            long session,
            Sealer sealer,
            ClientParts parts,
            CallTimes times,
            Probes probes,
            AnswerBudget budget,
            Downloads downloads,
            Set<ReplicaId> disconnected) {
        this.self = self;
        this.session = session;
        this.sealer = sealer;
        this.config = config;
        this.quorum = parts.readQuorum(QuorumSystem.of(config.protocol(), config.n()));
        this.parts = parts;
        this.most = config.limits().get(Limit.REQUESTS_PER_SESSION);
        this.available = config.n() - config.f();
        this.repeatNanos = config.versions().has(Versions.Feature.REPEATED_READS)
                ? config.limits().period(Limit.CLIENT_TIMEOUT).toNanos()
                : 0;
        this.times = times;
        this.probes = probes;
        this.budget = budget;
        this.downloads = downloads;
        this.disconnected = disconnected;
        window.configure(times.configuredRetry());
    }

    int size() {
        return pending.size();
    }

    boolean hasRoom() {
        return operationBytes < window.bytes();
    }

    Optional<Downloads.Awaited> awaiting(RequestId id) {
        return Optional.ofNullable(pending.get(id.number()))
                .filter(read -> isOwn(id) && !read.isAbandoned)
                .map(read -> new Downloads.Awaited(read.sentAt, times.deadlineOf(read.invocation)));
    }

    /** Decides whether the next read takes the fast path. Otherwise it is ordered. */
    boolean admitsNext() {
        if (toSkip > 0) {
            toSkip--;
            return false;
        }
        return pending.size() < (failures > 1 ? 1 : most) && config.n() - disconnected.size() >= quorum;
    }

    void start(long invocation, ClientEvent.Invoke invoke, List<ClientEffect> effects) {
        long number = ++lastNumber;
        pending.put(number, new Pending(invocation, invoke, times.now()));
        operationBytes += invoke.operation().length();
        effects.add(new ClientEffect.SendToAll(message(number)));
        startTimer(number, times.retry(invoke.operation().length()), effects);
    }

    private Verified<Read> message(long number) {
        return sealer.seal(new Read(
                new RequestId(self, session, number), pending.get(number).invoke.operation()));
    }

    private static void startTimer(long number, long nanos, List<ClientEffect> effects) {
        effects.add(new ClientEffect.StartTimer(timer(number), Duration.ofNanos(nanos)));
    }

    /**
     * Resends a read. Small reads are resent without probing: they cost less than a probe, and no replica sends its
     * result twice.
     */
    private void repeat(long number, Pending read, List<ClientEffect> effects) {
        if (operationBytes <= Admission.BULK_BYTES) {
            effects.add(new ClientEffect.SendToAll(message(number)));
        } else {
            for (int i = 0; i < config.n(); i++) {
                ReplicaId replica = new ReplicaId(i);
                read.marks.putIfAbsent(replica, probes.mark());
                if (!read.replies.containsKey(replica) && !probes.isInTransit(replica, read.marks.get(replica))) {
                    read.marks.remove(replica);
                    effects.add(new ClientEffect.Send(replica, message(number)));
                }
            }
        }
        startTimer(number, times.retry(0), effects);
    }

    /** Whether the read belongs to this session. Reads keep the initial session id, because eviction affects only requests. */
    boolean isOwn(RequestId read) {
        return read.client().equals(self) && read.session() == session;
    }

    record Completed(long invocation, long ticket, Result result) {}

    /** Counts a reply. Returns the read that it completes. */
    Optional<Completed> receive(ReadReply reply, List<ClientEffect> effects) {
        long number = reply.read().number();
        Pending read = pending.get(number);
        if (read == null) {
            return Optional.empty();
        }
        ReadReply earlier = read.replies.get(reply.replica());
        if (earlier != null && (earlier.answer().whole().isPresent() || !parts.agree(earlier, reply))) {
            return Optional.empty();
        }
        read.replies.put(reply.replica(), reply); // A downloaded result replaces its digest.
        if (earlier == null && read.replies.size() <= available) {
            read.answeredAt = times.now();
        }
        List<Answer> matching = matching(read, reply);
        Optional<Result> result =
                matching.stream().flatMap(answer -> answer.whole().stream()).findFirst();
        if (matching.size() < quorum || result.isEmpty() || result.get().outcome() != Result.Outcome.OK) {
            if (earlier == null && read.replies.size() == available && isPossible(number, read)) {
                effects.add(new ClientEffect.StartTimer(timer(number), times.hedge(times.now() - read.sentAt)));
            }
            return Optional.empty();
        }
        if (read.hasDigest()) {
            probes.onDelivered(Reply.chosen(reply.read(), config), times.now() - read.answeredAt);
        }
        long latency = times.now() - read.sentAt;
        if (operationBytes > Admission.BULK_BYTES) {
            window.onMeasured(latency, times.now());
            window.resize(read.size(), latency, operationBytes);
        }
        budget.onAnswer(result.get().value().length());
        failures = 0;
        toSkip = 0;
        end(number, effects);
        return Optional.of(new Completed(read.invocation, read.invoke.ticket(), result.get()));
    }

    /** Returns the reads that can no longer complete, whatever the remaining replicas answer. */
    List<Failed> hopeless(List<ClientEffect> effects) {
        return List.copyOf(pending.keySet()).stream()
                .flatMap(number -> hopeless(number, effects).stream())
                .toList();
    }

    /** Fails and returns all reads in flight, which the replicas will no longer answer. */
    List<Failed> endAll(List<ClientEffect> effects) {
        return new TreeMap<>(pending)
                .entrySet().stream()
                        .map(read -> fail(read.getKey(), read.getValue(), effects))
                        .toList();
    }

    /** Returns the read of that number if it can no longer complete. */
    Optional<Failed> hopeless(long number, List<ClientEffect> effects) {
        Pending read = pending.get(number);
        return read == null || isPossible(number, read) ? Optional.empty() : Optional.of(fail(number, read, effects));
    }

    private Stream<ReplicaId> awaited(Pending read) {
        return config.replicas().stream()
                .map(ClusterConfig.ReplicaInfo::id)
                .filter(replica -> !read.replies.containsKey(replica)
                        && !disconnected.contains(replica)
                        && (read.replies.size() < available || !probes.isSilent(replica)));
    }

    private boolean isOffered(long number, Pending read) {
        RequestId id = new RequestId(self, session, number);
        return read.replies.keySet().stream()
                .anyMatch(replica -> downloads.isOffered(replica, MessageType.READ_REPLY, id));
    }

    private boolean isPossible(long number, Pending read) {
        long open = awaited(read).count();
        return (open > 0 || isOffered(number, read))
                && (open >= quorum
                        || read.replies.values().stream()
                                .anyMatch(said ->
                                        !isError(said) && matching(read, said).size() + open >= quorum));
    }

    /** An error reply carries no information about the state. */
    private static boolean isError(ReadReply said) {
        return said.answer().whole().stream().anyMatch(result -> result.outcome() != Result.Outcome.OK);
    }

    private List<Answer> matching(Pending read, ReadReply said) {
        return read.replies.values().stream()
                .filter(other -> parts.agree(said, other))
                .map(ReadReply::answer)
                .toList();
    }

    /** The read has timed out. Returns it if it has to be ordered instead. */
    Optional<Failed> expired(long number, List<ClientEffect> effects) {
        Pending read = pending.get(number);
        if (read == null) {
            return Optional.empty();
        }
        long latency = times.now() - read.sentAt;
        if (read.replies.size() < available) {
            if (latency < repeatNanos) {
                repeat(number, read, effects);
                return Optional.empty();
            }
            window.onLoss();
        } else if (read.hasDigest()) {
            long left = read.answeredAt + probes.patience() - times.now();
            if (left > 0 || downloads.isArriving(MessageType.READ_REPLY, new RequestId(self, session, number))) {
                startTimer(number, left > 0 ? left : times.pollInterval(), effects);
                return Optional.empty();
            }
            probes.probe(Reply.chosen(new RequestId(self, session, number), config));
        }
        awaited(read).forEach(probes::onLate);
        return Optional.of(fail(number, read, effects));
    }

    /** The deadline of an invocation has passed. Returns the ticket of its read, which is still in flight. */
    Optional<Long> abandoned(long invocation) {
        Optional<Pending> late = pending.values().stream()
                .filter(read -> read.invocation == invocation)
                .findFirst();
        late.ifPresent(read -> read.isAbandoned = true);
        return late.map(read -> read.invoke.ticket());
    }

    private Failed fail(long number, Pending read, List<ClientEffect> effects) {
        toSkip = (1 << failures) - 1;
        failures += 1 << failures < MOST_SKIPPED ? 1 : 0;
        end(number, effects);
        return new Failed(read.invocation, read.invoke);
    }

    private void end(long number, List<ClientEffect> effects) {
        operationBytes -= pending.remove(number).size();
        effects.add(new ClientEffect.StopTimer(timer(number)));
    }

    private static ClientTimer timer(long number) {
        return new ClientTimer(ClientTimer.Kind.READ, number);
    }
}
