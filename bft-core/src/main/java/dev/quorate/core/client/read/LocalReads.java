package dev.quorate.core.client.read;

import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.InvocationException.Reason;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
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
import dev.quorate.core.message.AnswerPart;
import dev.quorate.core.message.ClientMessage;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.Obstacle;
import dev.quorate.core.message.Read;
import dev.quorate.core.message.ReadReply;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.Watch;
import dev.quorate.core.message.WatchReply;
import dev.quorate.crypto.Bytes;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.function.Supplier;

/**
 * Reads that one trusted replica answers alone (docs/internals/sessions.md, "Local reads"). Each names the session's last executed
 * request, which the replica checks, and needs an answer from no earlier a position than this client has seen. Until then it is
 * repeated, but never sent elsewhere. All times are in nanoseconds.
 *
 * <p>Bounds: {@code W_c} reads and {@value #MAX_BYTES} bytes in flight, or fewer if their answers are large, and {@value #OPEN_PER_SENT}
 * times as many reads in all.
 */
public final class LocalReads {
    private static final int OPEN_PER_SENT = 64;
    private static final int MAX_BYTES = 1 << 20;
    private static final long SHORTEST_PAUSE = Duration.ofMillis(1).toNanos();

    private static final class Pending {
        private final Call call;
        private final ClientEvent.ReadLocally wish;
        private final long beganAt;

        /** Null until it is sent in this epoch. */
        private RequestId id;

        private ReplicaId replica;
        private long after;
        private SequenceNumber notBefore;

        /** The {@linkplain Probes#mark mark} of its last copy. */
        private long mark;

        private String delay = "did not answer in time";

        private Pending(Call call, ClientEvent.ReadLocally wish, long beganAt) {
            this.call = call;
            this.wish = wish;
            this.beganAt = beganAt;
        }
    }

    private final Links links;
    private final CallTimes times;
    private final Calls calls;
    private final Supplier<Optional<RequestId>> lastExecuted;

    /** By the number of the call. */
    private final Map<Long, Pending> pending = new LinkedHashMap<>();

    private final SequencedSet<Pending> unsent = new LinkedHashSet<>();
    private final AnswerBudget budget = new AnswerBudget(this::inFlight);

    private ReplicaKeys keys = ReplicaKeys.NONE;
    private long bytesInFlight;

    public LocalReads(Links links, Calls calls, Supplier<Optional<RequestId>> lastExecuted) {
        this.links = links;
        this.times = links.times;
        this.calls = calls;
        this.lastExecuted = lastExecuted;
    }

    /** Begins an epoch. All reads are sent again. */
    public void configure() {
        budget.configure(links.config());
        keys = keys.followedBy(links.config());
        bytesInFlight = 0;
        unsent.clear();
        unsent.addAll(pending.values());
        unsent.forEach(read -> read.id = null);
    }

    private int inFlight() {
        return pending.size() - unsent.size();
    }

    public void start(ClientEvent.ReadLocally wish, List<ClientEffect> effects) {
        Call call = calls.open(new ClientEvent.Read(wish.ticket(), wish.operation()));
        if (pending.size() >= (long) OPEN_PER_SENT * maxInFlight()) {
            calls.fail(call, Reason.OVERLOADED, effects);
            return;
        }
        Pending read = new Pending(call, wish, times.now());
        pending.put(call.number, read);
        unsent.add(read);
        call.enter(Call.State.READING, ending -> release(read, ending));
        sendWaiting(effects);
        if (unsent.contains(read)) {
            startTimer(read, times.timeout(), effects);
        }
    }

    private int maxInFlight() {
        return links.config().limits().get(Limit.REQUESTS_PER_SESSION);
    }

    private void release(Pending read, List<ClientEffect> effects) {
        pending.remove(read.call.number);
        bytesInFlight -= unsent.remove(read) ? 0 : read.call.size();
        effects.add(new ClientEffect.StopTimer(timer(read)));
    }

    /** Called at the end of each event. */
    public void sendWaiting(List<ClientEffect> effects) {
        while (!unsent.isEmpty() && inFlight() < maxInFlight() && bytesInFlight < MAX_BYTES && budget.room(0) > 0) {
            Pending read = unsent.getFirst();
            Optional<ReplicaInfo> replica = keys.holder(read.wish.replica().key());
            if (replica.isEmpty()) {
                fail(read, Reason.REFUSED, "has left the cluster: choose another one to read from", effects);
                continue;
            }
            Optional<RequestId> last = lastExecuted.get();
            read.id = new RequestId(
                    links.self,
                    last.map(RequestId::session).orElse(links.firstSession),
                    Read.FIRST_LOCAL + read.call.number);
            read.replica = replica.get().id();
            read.after = last.map(RequestId::number).orElse(0L);
            read.notBefore = links.seen.position();
            unsent.remove(read);
            bytesInFlight += read.call.size();
            send(read, effects);
        }
    }

    private void send(Pending read, List<ClientEffect> effects) {
        if (!links.downloads.isOffered(read.replica, MessageType.READ_REPLY, read.id)) {
            ClientMessage message = read.wish
                    .range()
                    .<ClientMessage>map(
                            range -> new Watch(read.id, Watch.Kind.POSITION, range, new SequenceNumber(read.after)))
                    .orElseGet(() -> new Read(read.id, read.call.operation(), read.after));
            effects.add(new ClientEffect.Send(read.replica, links.seal(message)));
            read.mark = links.probes.mark();
        }
        startTimer(read, times.retry(read.call.size()), effects);
    }

    public void onTimer(long number, List<ClientEffect> effects) {
        Pending read = pending.get(number);
        if (read == null) {
            return;
        } else if (times.now() - read.call.timesOutAt() >= 0) {
            fail(read, Reason.TIMEOUT, read.delay, effects);
        } else if (read.id == null) {
            startTimer(read, times.timeout(), effects);
        } else if (read.call.size() > Links.BULK_BYTES && links.probes.isInTransit(read.replica, read.mark)) {
            startTimer(read, times.configuredRetry(), effects); // Another copy would only queue behind the last one.
        } else {
            send(read, effects);
        }
    }

    public void onConnected(ReplicaId replica, List<ClientEffect> effects) {
        pending.values().stream()
                .filter(read -> read.id != null && read.replica.equals(replica))
                .forEach(read -> send(read, effects));
    }

    public void receive(ReadReply reply, List<ClientEffect> effects) {
        find(reply.read()).filter(read -> read.replica.equals(reply.replica())).ifPresent(read -> {
            if (reply.obstacle().isPresent()) {
                onObstacle(read, reply.obstacle().get(), effects);
            } else {
                reply.answer().whole().ifPresent(result -> onResult(read, reply.stamp(), result, effects));
            }
        });
    }

    public void receive(WatchReply reply, List<ClientEffect> effects) {
        find(reply.watch()).filter(read -> read.replica.equals(reply.replica())).ifPresent(read -> {
            if (reply.content() instanceof WatchReply.Report report) {
                byte[] position = ByteBuffer.allocate(Long.BYTES)
                        .putLong(report.executed().value())
                        .array();
                onResult(read, report.executed(), Result.ok(Bytes.wrap(position)), effects);
            } else if (reply.content() instanceof WatchReply.Refusal refusal) {
                calls.complete(read.call, Result.refused(refusal.reason()), effects);
            } else {
                onObstacle(read, Obstacle.BUSY, effects);
            }
        });
    }

    private void onResult(Pending read, SequenceNumber at, Result result, List<ClientEffect> effects) {
        if (read.notBefore.isAfter(at)) {
            onObstacle(read, Obstacle.LAGGING, effects);
        } else if (result.outcome() != Result.Outcome.STATED && result.outcome() != Result.Outcome.EXPIRED) {
            links.seen.onLocalAnswer(read.replica, at);
            budget.onAnswer(result.value().length());
            calls.complete(read.call, result, effects);
        }
    }

    private void onObstacle(Pending read, Obstacle obstacle, List<ClientEffect> effects) {
        if (obstacle == Obstacle.NOT_ALLOWED) {
            fail(read, Reason.REFUSED, obstacle.words(), effects);
        } else {
            read.delay = obstacle.words();
            long waited = times.now() - read.beganAt;
            startTimer(read, Math.min(SHORTEST_PAUSE + waited / 2, times.configuredRetry()), effects);
        }
    }

    private void fail(Pending read, Reason reason, String predicate, List<ClientEffect> effects) {
        String why = "replica " + read.wish.replica().number() + " " + predicate;
        calls.end(read.call, Optional.of(new ClientEffect.Fail(read.call.ticket(), reason, Optional.of(why))), effects);
    }

    private void startTimer(Pending read, long nanos, List<ClientEffect> effects) {
        long left = Math.max(0, read.call.timesOutAt() - times.now());
        effects.add(new ClientEffect.StartTimer(timer(read), Duration.ofNanos(Math.min(nanos, left))));
    }

    private Optional<Pending> find(RequestId id) {
        return Optional.ofNullable(pending.get(id.number() - Read.FIRST_LOCAL)).filter(read -> id.equals(read.id));
    }

    public Optional<Downloads.Awaited> awaiting(RequestId id) {
        return find(id).map(read -> new Downloads.Awaited(read.call.ticket(), read.beganAt, read.call.timesOutAt()));
    }

    /** Whether a part claims to answer a local read that went to another replica. It must not displace the real one. */
    public boolean isForeign(AnswerPart part) {
        return find(part.answer().call())
                .filter(read -> !read.replica.equals(part.replica()))
                .isPresent();
    }

    private static ClientTimer timer(Pending read) {
        return new ClientTimer(ClientTimer.Kind.LOCAL, read.call.number);
    }
}
