package dev.quorate.core.client.watch;

import dev.quorate.core.InvocationException.Reason;
import dev.quorate.core.Limit;
import dev.quorate.core.MapChanges;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.client.ClientTimer;
import dev.quorate.core.client.link.CallTimes;
import dev.quorate.core.client.link.Downloads;
import dev.quorate.core.client.link.Links;
import dev.quorate.core.client.link.Probes;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.Watch;
import dev.quorate.core.message.WatchReply;
import dev.quorate.core.wire.Verified;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The watches that a client has open. Each has a cursor: the position up to which its range is known not to have
 * changed.
 *
 * <ol>
 *   <li>The client accepts the longest history on which {@code f+1} replicas {@linkplain WatchReports#agreed agree}. If
 *       it has changes, the watch ends. Otherwise the cursor moves.
 *   <li>With fast reads, it returns only positions that a quorum has executed, so a later read cannot see an older state.
 *   <li>The watch is stuck if {@code n-f} replicas are beyond the cursor, but do not agree. That is a gap if all
 *       replicas are beyond it, or if the watch is still stuck one retry after asking again. The others may be faulty,
 *       so it cannot wait for them.
 *   <li>A call that does not wait ends once its position {@linkplain #isRecent is recent}. Once {@code n-f} replicas
 *       have answered, the others get only a {@linkplain CallTimes#hedge short time}. With fewer answers, it ends at
 *       the next retry, unless the call before it has shown that {@linkplain LateAnswers more will come}.
 *   <li>A refusal counts if {@code n-f} replicas refuse, since a replica that lags judges by an old state.
 *   <li>Each retry repeats the WATCH to the replicas that are not known to hold it. Periodically it goes to all, as a
 *       renewal.
 *   <li>A replica whose answer is late gets no WATCH until it has answered a {@linkplain Probes probe}, because answers
 *       can be large.
 * </ol>
 *
 * <p>Bounds: a watch for each call of {@link SharedWatches}, with {@value #MAX_BYTES_PER_REPLICA} bytes of changes from each
 * replica.
 */
final class PendingWatches {
    static final int MAX_BYTES_PER_REPLICA = 8 << 20;

    /** The number of renewals within a replica's holding time or the client's timeout, whichever is shorter. */
    private static final int RENEWALS = 4;

    /** Far more positions than a quorum can lag behind, and far fewer than lie between restored clusters. */
    private static final long FOREIGN_DISTANCE = 1L << 24;

    private static final long NO_DEADLINE_NANOS = Duration.ofDays(1).toNanos();

    private static final class Open {
        private final ClientEvent.Watch wish;
        private final WatchReports reports = new WatchReports();
        private final Map<ReplicaId, WatchReply.Content> refusals = new TreeMap<>();

        /** The replicas that have reported since they were last asked, and have not ended the watch with a change. */
        private final Set<ReplicaId> quiet = new TreeSet<>();

        /** The replicas that have reported since {@link #silentRetries} was reset. */
        private final Set<ReplicaId> heard = new TreeSet<>();

        /** The replicas that have reported since all were asked, and when that was. */
        private final Set<ReplicaId> answered = new TreeSet<>();

        /** The replicas that owe an answer, and since when. */
        private final Map<ReplicaId, Long> awaited = new TreeMap<>();

        private long askedAt;
        private Watch.Kind kind;
        private SequenceNumber cursor;

        /** The cursor at the last retry, if the watch was stuck then; otherwise null. */
        private SequenceNumber stuckAt;

        private long openedAt;
        private long retries;
        private long silentRetries;
        private long postponedRetries;

        /** Whether {@code n-f} replicas have reported. */
        private boolean isAnswered;

        /** Whether the watch waits for {@code n-f} reports even after its caller's wait has ended. */
        private boolean isPatient;

        private Open(ClientEvent.Watch wish) {
            this.wish = wish;
            cursor = wish.after().orElse(SequenceNumber.ZERO);
            Watch.Kind waiting = wish.longest().isZero() ? Watch.Kind.POLL : Watch.Kind.HOLD;
            kind = wish.after().isEmpty() ? Watch.Kind.POSITION : waiting;
        }
    }

    /** By ticket, which is also the number of the WATCH. */
    private final Map<Long, Open> open = new TreeMap<>();

    private final LateAnswers late = new LateAnswers();
    private final Links links;
    private final CallTimes times;
    private final Probes probes;

    /** The replicas whose answers are late, each with a {@linkplain Probes#mark mark} behind its last WATCH. */
    private final Map<ReplicaId, Long> paused = new TreeMap<>();

    private int witnesses;
    private int executors;

    /** The retry interval. A watch measures time by counting retries. */
    private Duration retry;

    private long retriesPerRenewal;
    private long retriesUntilTimeout;

    PendingWatches(Links links) {
        this.links = links;
        this.times = links.times;
        this.probes = links.probes;
    }

    void configure() {
        paused.clear();
        witnesses = links.parts.watchQuorum(links.quorums());
        executors = links.config().fastReads()
                ? links.replyQuorum()
                : links.quorums().weak();
        long timeoutMillis = links.config().limits().get(Limit.CLIENT_TIMEOUT);
        long renewalMillis = Math.min(timeoutMillis, Watch.HELD_MILLIS) / RENEWALS;
        retry = Duration.ofMillis(Math.min(links.config().limits().get(Limit.CLIENT_RETRY), renewalMillis));
        retriesPerRenewal = renewalMillis / retry.toMillis();
        retriesUntilTimeout = timeoutMillis / retry.toMillis();
    }

    void start(ClientEvent.Watch wish, List<ClientEffect> effects) {
        Open watch = new Open(wish);
        watch.isPatient = late.take(wish, links.available());
        watch.openedAt = times.now();
        open.put(wish.ticket(), watch);

        askAll(watch, effects);
    }

    private void askAll(Open watch, List<ClientEffect> effects) {
        watch.quiet.clear();
        watch.answered.clear();
        watch.askedAt = times.now();
        if (paused.isEmpty() && offers(watch) == 0) {
            links.replicas().forEach(replica -> watch.awaited.put(replica, times.now()));
            effects.add(new ClientEffect.SendToAll(message(watch, watch.kind)));
        } else {
            links.replicas().forEach(replica -> ask(watch, replica, effects));
        }
        startRetry(watch, effects);
    }

    private void ask(Open watch, ReplicaId replica, List<ClientEffect> effects) {
        if (isOffered(watch, replica) || awaitsWitness(watch, replica)) {
            return;
        }
        watch.awaited.putIfAbsent(replica, times.now());
        if (!paused.containsKey(replica) || !probes.isInTransit(replica, paused.get(replica))) {
            watch.awaited.put(replica, times.now());
            effects.add(new ClientEffect.Send(replica, message(watch, watch.kind)));
        }
    }

    /** Resumes a paused replica that has answered a probe. Any reports that it still owes were lost or never requested. */
    void onProbed(ReplicaId replica, List<ClientEffect> effects) {
        if (paused.containsKey(replica) && !probes.isInTransit(replica, paused.get(replica))) {
            paused.remove(replica);
            open.values().stream()
                    .filter(watch -> watch.awaited.containsKey(replica))
                    .forEach(watch -> ask(watch, replica, effects));
        }
    }

    private void startRetry(Open watch, List<ClientEffect> effects) {
        effects.add(new ClientEffect.StartTimer(timer(ClientTimer.Kind.WATCH, watch), retry));
    }

    private Verified<Watch> message(Open watch, Watch.Kind kind) {
        return links.seal(new Watch(id(watch), kind, watch.wish.range(), watch.cursor));
    }

    private RequestId id(Open watch) {
        return new RequestId(links.self, links.firstSession, watch.wish.ticket());
    }

    private static ClientTimer timer(ClientTimer.Kind kind, Open watch) {
        return new ClientTimer(kind, watch.wish.ticket());
    }

    // --- answers

    private boolean isOwn(RequestId id) {
        return id.client().equals(links.self) && id.session() == links.firstSession;
    }

    /** A watch has no deadline, so the session's calls take priority over its reports. */
    Optional<Downloads.Awaited> awaiting(RequestId id) {
        return isOwn(id) && open.containsKey(id.number())
                ? Optional.of(new Downloads.Awaited(
                        OptionalLong.empty(), open.get(id.number()).openedAt, times.now() + NO_DEADLINE_NANOS))
                : Optional.empty();
    }

    /** A replica offers a large report. */
    void onOffer(ReplicaId replica, RequestId id) {
        if (!isOwn(id)) {
            return;
        }
        Open watch = open.get(id.number());
        if (watch == null) {
            late.add(id.number(), replica);
        } else {
            watch.awaited.remove(replica);
            watch.quiet.remove(replica);
        }
    }

    private boolean isOffered(Open watch, ReplicaId replica) {
        return links.downloads.isOffered(replica, MessageType.WATCH_REPLY, id(watch));
    }

    /** How many replicas' reports are being downloaded. */
    private long offers(Open watch) {
        return links.replicas().stream()
                .filter(replica -> isOffered(watch, replica))
                .count();
    }

    /** Whether a correct replica has changes to report, and a download may still confirm them. */
    private boolean awaitsDownload(Open watch) {
        return offers(watch) > 0
                && links.replicas().stream()
                                .filter(replica -> isOffered(watch, replica) || watch.reports.hasChanges(replica))
                                .count()
                        >= witnesses;
    }

    /** Whether a replica's changes wait only for another's download, so that asking it again would waste its link. */
    private boolean awaitsWitness(Open watch, ReplicaId replica) {
        return watch.reports.hasChanges(replica) && offers(watch) > 0;
    }

    void receive(WatchReply reply, List<ClientEffect> effects) {
        if (!isOwn(reply.watch())) {
            return;
        }
        Open watch = open.get(reply.watch().number());
        if (watch == null) {
            late.add(reply.watch().number(), reply.replica());
        } else {
            receive(watch, reply, effects);
        }
    }

    private void receive(Open watch, WatchReply reply, List<ClientEffect> effects) {
        ReplicaId from = reply.replica();
        watch.quiet.remove(from);
        Long since = watch.awaited.remove(from);
        if (!(reply.content() instanceof WatchReply.Report report)) {
            watch.reports.remove(from);
            watch.refusals.put(from, reply.content());
            judgeRefusals(watch, effects);
            return;
        }
        watch.refusals.remove(from);
        watch.reports.put(from, report);
        if (since != null && isBulk(watch, from)) {
            probes.onDelivered(from, times.now() - since);
        }
        if (hear(watch, from)) {
            watch.isAnswered = true;
        }
        if (report.changes().isEmpty()) {
            watch.quiet.add(from);
        }
        judgeReports(watch, effects);
        if (!open.containsKey(watch.wish.ticket())) {
            return;
        }
        if (!report.changes().isEmpty()) {
            trim(from);
        }
        if (watch.kind != Watch.Kind.HOLD && watch.answered.add(from) && watch.answered.size() >= links.available()) {
            effects.add(new ClientEffect.StartTimer(
                    timer(ClientTimer.Kind.WATCH_HEDGE, watch), times.hedge(times.now() - watch.askedAt)));
        }
    }

    /** Returns whether enough replicas have now been heard to restart the timeout. */
    private boolean hear(Open watch, ReplicaId replica) {
        boolean isEnough = watch.heard.add(replica) && watch.heard.size() >= links.available();
        if (isEnough) {
            watch.heard.clear();
            watch.silentRetries = 0;
        }
        return isEnough;
    }

    private static boolean isBulk(Open watch, ReplicaId replica) {
        return watch.reports.weight(replica) > Links.BULK_BYTES;
    }

    /**
     * Drops the reports that exceed a replica's memory limit, keeping those of the oldest watches. Dropped reports are
     * requested again.
     */
    private void trim(ReplicaId replica) {
        long bytes = 0;
        for (Open watch : open.values()) {
            long weight = watch.reports.weight(replica);
            if (bytes + weight > MAX_BYTES_PER_REPLICA) {
                watch.reports.remove(replica);
            } else {
                bytes += weight;
            }
        }
    }

    private void judgeRefusals(Open watch, List<ClientEffect> effects) {
        Collection<WatchReply.Content> all = watch.refusals.values();
        if (all.size() >= links.available()) {
            long ticket = watch.wish.ticket();
            all.stream()
                    .filter(refusal -> Collections.frequency(all, refusal) >= witnesses)
                    .findFirst()
                    .map(refusal -> refusal instanceof WatchReply.Refusal refused
                            ? new ClientEffect.Complete(ticket, Result.refused(refused.reason()))
                            : new ClientEffect.Fail(ticket, Reason.OVERLOADED))
                    .ifPresent(outcome -> abandon(watch, List.of(outcome), effects));
        }
    }

    private void judgeReports(Open watch, List<ClientEffect> effects) {
        if (watch.kind == Watch.Kind.POSITION) {
            if (watch.quiet.size() >= links.available() && isRecent(watch, executed(watch))) {
                tellPosition(watch, effects);
            }
            return;
        }
        MapChanges agreed = watch.reports.agreed(watch.cursor, witnesses, executors);
        if (!agreed.changes().isEmpty()) {
            tell(watch, agreed, effects);
            return;
        }
        watch.cursor = agreed.position();
        if (watch.reports.areBeyond(watch.cursor, links.config().n()) || isOfAnotherCluster(watch)) {
            tellGap(watch, effects);
        } else if (watch.kind == Watch.Kind.POLL
                && watch.quiet.size() >= links.available()
                && isRecent(watch, watch.cursor)
                && !watch.reports.haveChanges()
                && offers(watch) == 0
                && mayEndQuietly(watch)) {
            tell(watch, agreed, effects);
        }
    }

    /** Whether the cursor is so far ahead that it stems from another cluster, such as an earlier restore of the same backup. */
    private boolean isOfAnotherCluster(Open watch) {
        long near = watch.cursor.value() - FOREIGN_DISTANCE;
        return near >= 0 && watch.reports.notBeyond(new SequenceNumber(near)) >= links.available();
    }

    /**
     * Whether some correct replica is at or before the position, or no more answers can arrive. Without this check, one
     * replica could hold the position back.
     */
    private boolean isRecent(Open watch, SequenceNumber position) {
        return watch.reports.notBeyond(position) > links.config().f()
                || links.replicas().stream()
                        .allMatch(replica -> watch.quiet.contains(replica) || links.isDisconnected(replica));
    }

    private SequenceNumber executed(Open watch) {
        return watch.reports.executedBy(executors).orElseThrow();
    }

    private boolean isStuck(Open watch) {
        return watch.kind != Watch.Kind.POSITION && watch.reports.areBeyond(watch.cursor, links.available());
    }

    /** Whether the watch may end without changes. Even a caller with a short wait must either advance or learn of the gap. */
    private boolean mayEndQuietly(Open watch) {
        return !isStuck(watch) || watch.cursor.isAfter(watch.wish.after().orElseThrow());
    }

    // --- time

    /** The caller's wait is over. A last round brings the cursor up to date, and releases the watch at the replicas. */
    void onWaitOver(long ticket, List<ClientEffect> effects) {
        Open watch = open.get(ticket);
        if (watch != null) {
            watch.kind = Watch.Kind.POLL;
            watch.stuckAt = null;
            askAll(watch, effects);
        }
    }

    /**
     * Ends the wait for stragglers. If the watch cannot end, asks the quiet replicas again, since they may now have
     * executed a change that others reported.
     */
    void onHedge(long ticket, List<ClientEffect> effects) {
        Open watch = open.get(ticket);
        if (watch != null && (watch.quiet.size() < links.available() || !endQuietly(watch, effects))) {
            watch.quiet.forEach(replica -> ask(watch, replica, effects));
        }
    }

    /** Tries to end a non-waiting call at the position known so far. Returns whether it has ended. */
    private boolean endQuietly(Open watch, List<ClientEffect> effects) {
        boolean isPatient =
                watch.isPatient || awaitsDownload(watch) || times.now() - watch.openedAt < probes.patience();
        if (watch.kind == Watch.Kind.POLL && mayEndQuietly(watch) && (watch.isAnswered || !isPatient)) {
            if (!watch.isAnswered) {
                late.expect(watch.wish, watch.cursor, watch.heard);
            }
            tell(watch, new MapChanges(List.of(), watch.cursor, false), effects);
        } else if (watch.kind == Watch.Kind.POSITION && watch.quiet.size() >= links.available()) {
            tellPosition(watch, effects);
        }
        return !open.containsKey(watch.wish.ticket());
    }

    void onRetry(long ticket, List<ClientEffect> effects) {
        Open watch = open.get(ticket);
        if (watch == null) {
            return;
        }
        watch.awaited.keySet().forEach(this::pause);
        if (watch.kind == Watch.Kind.HOLD) {
            hearDownloads(watch);
        }
        boolean isStuck = isStuck(watch);
        if (isStuck && watch.cursor.equals(watch.stuckAt) && !postponesGap(watch)) {
            tellGap(watch, effects);
        } else if (!endQuietly(watch, effects)) {
            repeat(watch, isStuck, effects);
        }
    }

    /** A download may still close the gap. Its sender may be faulty, so it gets only half of the client's timeout. */
    private boolean postponesGap(Open watch) {
        return awaitsDownload(watch) && ++watch.postponedRetries < retriesUntilTimeout / 2;
    }

    /** Lets reports in transit postpone the timeout. Their senders may be faulty, so this applies only during the caller's wait. */
    private void hearDownloads(Open watch) {
        links.replicas().stream()
                .filter(replica -> isOffered(watch, replica)
                        ? links.downloads.isDelivering(replica)
                        : awaitsWitness(watch, replica))
                .forEach(replica -> hear(watch, replica));
    }

    private void pause(ReplicaId replica) {
        paused.putIfAbsent(replica, probes.mark());
        probes.probe(replica);
    }

    private void repeat(Open watch, boolean isStuck, List<ClientEffect> effects) {
        if (++watch.silentRetries >= retriesUntilTimeout) {
            abandon(watch, List.of(new ClientEffect.Fail(watch.wish.ticket(), Reason.TIMEOUT)), effects);
        } else {
            watch.stuckAt = isStuck ? watch.cursor : null;
            if (++watch.retries % retriesPerRenewal == 0 || isStuck) {
                askAll(watch, effects);
            } else {
                askOthers(watch, effects);
            }
        }
    }

    private void askOthers(Open watch, List<ClientEffect> effects) {
        links.replicas().stream()
                .filter(replica -> !watch.quiet.contains(replica) && !isBulk(watch, replica))
                .forEach(replica -> ask(watch, replica, effects));
        startRetry(watch, effects);
    }

    /** A channel has come up. The replica may have lost the watches, or its answers. */
    void onConnected(ReplicaId replica, List<ClientEffect> effects) {
        paused.remove(replica);
        for (Open watch : open.values()) {
            watch.quiet.remove(replica);
            ask(watch, replica, effects);
        }
    }

    /** A new epoch has begun. Its replicas hold no watches, and may have other ids. */
    void startOver(List<ClientEffect> effects) {
        for (Open watch : open.values()) {
            watch.reports.clear();
            watch.refusals.clear();
            watch.awaited.clear();
            watch.heard.clear();
            watch.stuckAt = null;
            askAll(watch, effects);
        }
    }

    // --- completion

    void cancel(long ticket, List<ClientEffect> effects) {
        Open watch = open.get(ticket);
        if (watch != null) {
            abandon(watch, List.of(), effects);
        }
    }

    private void tellPosition(Open watch, List<ClientEffect> effects) {
        tell(watch, new MapChanges(List.of(), executed(watch), false), effects);
    }

    private void tellGap(Open watch, List<ClientEffect> effects) {
        MapChanges gap = new MapChanges(List.of(), executed(watch), true);
        links.seen.onVouched(gap.position());
        abandon(watch, List.of(new ClientEffect.Watched(watch.wish.ticket(), gap)), effects);
    }

    /** Ends a watch that the replicas forget by themselves. */
    private void tell(Open watch, MapChanges changes, List<ClientEffect> effects) {
        // A quiet watch may only echo its caller's position, which counts only if the replicas have reached it.
        SequenceNumber position = changes.position();
        if (!watch.wish.after().equals(Optional.of(position))
                || watch.reports
                        .executedBy(executors)
                        .filter(at -> !position.isAfter(at))
                        .isPresent()) {
            links.seen.onVouched(position);
        }
        close(watch, effects);
        effects.add(new ClientEffect.Watched(watch.wish.ticket(), changes));
    }

    /** Ends a watch that replicas may still hold. */
    private void abandon(Open watch, List<ClientEffect> outcome, List<ClientEffect> effects) {
        close(watch, effects);
        effects.add(new ClientEffect.SendToAll(message(watch, Watch.Kind.CANCEL)));
        effects.addAll(outcome);
    }

    private void close(Open watch, List<ClientEffect> effects) {
        open.remove(watch.wish.ticket());
        effects.add(new ClientEffect.StopTimer(timer(ClientTimer.Kind.WATCH, watch)));
        if (watch.answered.size() >= links.available()) {
            effects.add(new ClientEffect.StopTimer(timer(ClientTimer.Kind.WATCH_HEDGE, watch)));
        }
    }
}
