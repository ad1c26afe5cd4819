package dev.quorate.core.client.watch;

import dev.quorate.core.InvocationException.Reason;
import dev.quorate.core.KeyRange;
import dev.quorate.core.MapChanges;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.client.ClientTimer;
import dev.quorate.core.client.link.CallTimes;
import dev.quorate.core.client.link.Downloads;
import dev.quorate.core.client.link.Links;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Watch;
import dev.quorate.core.message.WatchReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/**
 * Lets the calls that wait for changes in the same range share one of the {@link PendingWatches}.
 *
 * <ol>
 *   <li>A call is answered from the {@link RecentChanges} if it can be. Otherwise it joins a watch that began at or before its position,
 *       or opens one. A call that does not wait always opens its own, because its answer must be recent.
 *   <li>A watch ends when the first of its calls has waited long enough, and is cancelled with the last of them.
 *   <li>Each call takes the part of the answer after its own position. Calls that get nothing continue in a new watch.
 *   <li>A gap or failure ends only the calls that opened the watch. One that joined may have a later position, or a newer permission.
 * </ol>
 *
 * <p>Bound: {@value Watch#MAX_PER_SESSION} calls, apart from the {@link PositionQueries}.
 */
public final class SharedWatches {
    /**
     * How far a call may be ahead of a watch that it joins. A later position may be from another cluster, which only a
     * separate watch can detect.
     */
    private static final long MAX_LEAD = 1L << 20;

    /** Frees the recent changes of an idle client. No call has this ticket. */
    private static final ClientTimer EXPIRY = endOfWait(0);

    private static final class Call {
        private final ClientEvent.Watch wish;

        /** The range has no change after the caller's position, up to and including this one. */
        private SequenceNumber cursor;

        private Group group;
        private boolean hasJoined;
        private boolean waits;

        private Call(ClientEvent.Watch wish) {
            this.wish = wish;
            cursor = wish.after().orElse(SequenceNumber.ZERO);
            waits = wish.after().isPresent() && !wish.longest().isZero();
        }
    }

    /** A pending watch, and the calls that share it. */
    private static final class Group {
        private final long number;
        private final KeyRange range;
        private final SequenceNumber after;
        private final List<Call> calls;
        private boolean waits;

        private Group(long number, List<Call> calls) {
            this.number = number;
            this.calls = new ArrayList<>(calls);
            range = calls.get(0).wish.range();
            after = calls.get(0).cursor;
            waits = calls.stream().allMatch(call -> call.waits);
        }

        private boolean admits(Call call) {
            long lead = call.cursor.value() - after.value();
            return waits && lead >= 0 && lead <= MAX_LEAD;
        }
    }

    private final PendingWatches pending;
    private final RecentChanges recent;
    private final PositionQueries queries;
    private final CallTimes times;
    private final Map<Long, Call> calls = new TreeMap<>();
    private final Map<Long, Group> groups = new TreeMap<>();

    /** A watch is numbered by the ticket that opens it. Those that continue another are numbered from here, beyond all tickets. */
    private long lastContinuation = 1L << 56;

    public SharedWatches(Links links) {
        pending = new PendingWatches(links);
        recent = new RecentChanges(links.times);
        queries = new PositionQueries(links);
        times = links.times;
    }

    // --- calls

    public void start(ClientEvent.Watch wish, List<ClientEffect> effects) {
        boolean isQuery = wish.after().isEmpty();
        if (isQuery ? !queries.add(wish) : calls.size() - queries.inFlight() >= Watch.MAX_PER_SESSION) {
            effects.add(new ClientEffect.Fail(wish.ticket(), Reason.OVERLOADED));
        } else if (!isQuery) {
            begin(wish, effects);
        } else if (!queries.hasRoom()) {
            // Its time in the queue counts towards the timeout.
            effects.add(new ClientEffect.StartTimer(endOfWait(wish.ticket()), Duration.ofNanos(times.timeout())));
        }
    }

    /** Starts the queries that have room now. */
    public void afterEvent(List<ClientEffect> effects) {
        for (Optional<ClientEvent.Watch> query = queries.next(); query.isPresent(); query = queries.next()) {
            begin(query.get(), effects);
        }
    }

    private void begin(ClientEvent.Watch wish, List<ClientEffect> effects) {
        Call call = new Call(wish);
        calls.put(wish.ticket(), call);
        if (!call.waits) {
            open(new Group(wish.ticket(), List.of(call)), effects);
            return;
        }
        MapChanges known = recent.after(wish.range(), call.cursor);
        if (!known.changes().isEmpty()) {
            tell(call, known, effects);
            return;
        }
        call.cursor = known.position();
        effects.add(new ClientEffect.StartTimer(endOfWait(wish.ticket()), wish.longest()));
        groupsOf(wish.range())
                .filter(group -> group.admits(call))
                .max(Comparator.comparing(group -> group.after))
                .ifPresentOrElse(
                        group -> join(group, call), () -> open(new Group(wish.ticket(), List.of(call)), effects));
    }

    private Stream<Group> groupsOf(KeyRange range) {
        return groups.values().stream().filter(group -> group.range.equals(range));
    }

    private static void join(Group group, Call call) {
        group.calls.add(call);
        call.group = group;
        call.hasJoined = true;
    }

    private void open(Group group, List<ClientEffect> effects) {
        groups.put(group.number, group);
        for (Call call : group.calls) {
            call.group = group;
            call.hasJoined = false;
        }
        ClientEvent.Watch first = group.calls.get(0).wish;
        Optional<SequenceNumber> after = first.after().map(given -> group.after);
        Duration wait = group.waits ? first.longest() : Duration.ZERO;
        step(out -> pending.start(new ClientEvent.Watch(group.number, group.range, after, wait), out), effects);
    }

    public void onWaitOver(long ticket, List<ClientEffect> effects) {
        recent.expire();
        if (queries.contains(ticket)) {
            cancel(ticket, effects);
            effects.add(new ClientEffect.Fail(ticket, Reason.TIMEOUT));
        }
        Call call = calls.get(ticket);
        if (call == null) {
            return;
        }
        call.waits = false;
        if (call.group.waits) {
            call.group.waits = false;
            step(out -> pending.onWaitOver(call.group.number, out), effects);
        }
    }

    public void cancel(long ticket, List<ClientEffect> effects) {
        Call call = calls.get(ticket);
        if (call == null) {
            if (queries.contains(ticket)) {
                close(ticket, effects);
            }
            return;
        }
        close(ticket, effects);
        call.group.calls.remove(call);
        if (call.group.calls.isEmpty()) {
            groups.remove(call.group.number);
            step(out -> pending.cancel(call.group.number, out), effects);
        }
    }

    private void tell(Call call, MapChanges changes, List<ClientEffect> effects) {
        close(call.wish.ticket(), effects);
        effects.add(new ClientEffect.Watched(call.wish.ticket(), changes));
    }

    private void close(long ticket, List<ClientEffect> effects) {
        calls.remove(ticket);
        queries.remove(ticket);
        effects.add(new ClientEffect.StopTimer(endOfWait(ticket)));
    }

    private static ClientTimer endOfWait(long ticket) {
        return new ClientTimer(ClientTimer.Kind.WATCH_END, ticket);
    }

    // --- outcomes

    /** Runs a step of the pending watches, and turns their outcomes into those of the calls. */
    private void step(Consumer<List<ClientEffect>> step, List<ClientEffect> effects) {
        List<ClientEffect> out = new ArrayList<>();
        step.accept(out);
        for (ClientEffect effect : out) {
            switch (effect) {
                case ClientEffect.Watched watched ->
                    onAnswer(groups.remove(watched.ticket()), watched.changes(), effects);
                case ClientEffect.Complete refusal ->
                    onFailure(
                            groups.remove(refusal.ticket()),
                            ticket -> new ClientEffect.Complete(ticket, refusal.result()),
                            effects);
                case ClientEffect.Fail failure ->
                    onFailure(
                            groups.remove(failure.ticket()),
                            ticket -> new ClientEffect.Fail(ticket, failure.reason()),
                            effects);
                default -> effects.add(effect);
            }
        }
    }

    private void onAnswer(Group group, MapChanges answer, List<ClientEffect> effects) {
        boolean isHistory = !answer.hasGap() && group.calls.get(0).wish.after().isPresent();
        if (isHistory && isShared(group)) {
            recent.add(group.range, group.after, answer);
            effects.add(new ClientEffect.StartTimer(EXPIRY, RecentChanges.LIFETIME));
        }
        for (Call call : group.calls) {
            if (isHistory) {
                MapChanges part = RecentChanges.partAfter(answer, call.cursor);
                call.cursor = part.position();
                // An answer with changes may have been cut short, so it does not show that the range is quiet.
                if (!part.changes().isEmpty()
                        || (!call.waits && answer.changes().isEmpty())) {
                    tell(call, part, effects);
                }
            } else if (!call.hasJoined) {
                tell(call, answer, effects);
            }
        }
        continueOthers(group, effects);
    }

    /** A lone watcher never needs an answer twice, so nothing is kept for it. */
    private boolean isShared(Group ended) {
        return ended.calls.size() > 1
                || recent.has(ended.range)
                || groupsOf(ended.range).findAny().isPresent();
    }

    private void onFailure(Group group, LongFunction<ClientEffect> outcome, List<ClientEffect> effects) {
        recent.forget(group.range);
        for (Call call : group.calls) {
            if (!call.hasJoined) {
                close(call.wish.ticket(), effects);
                effects.add(outcome.apply(call.wish.ticket()));
            }
        }
        continueOthers(group, effects);
    }

    /**
     * Opens new watches for a group's remaining calls. They do not join existing watches, or a series of lagging
     * watchers could delay them forever.
     */
    private void continueOthers(Group ended, List<ClientEffect> effects) {
        Map<SequenceNumber, List<Call>> byCursor = new TreeMap<>();
        for (Call call : ended.calls) {
            if (calls.containsKey(call.wish.ticket())) {
                byCursor.computeIfAbsent(call.cursor, cursor -> new ArrayList<>())
                        .add(call);
            }
        }
        byCursor.values().forEach(same -> open(new Group(++lastContinuation, same), effects));
    }

    // --- events of the pending watches

    public void configure() {
        recent.clear(); // A position may need more replicas now.
        pending.configure();
    }

    public void receive(WatchReply reply, List<ClientEffect> effects) {
        step(out -> pending.receive(reply, out), effects);
    }

    public Optional<Downloads.Awaited> awaiting(RequestId watch) {
        return pending.awaiting(watch);
    }

    public void onOffer(ReplicaId replica, RequestId watch) {
        pending.onOffer(replica, watch);
    }

    public void onRetry(long number, List<ClientEffect> effects) {
        step(out -> pending.onRetry(number, out), effects);
    }

    public void onHedge(long number, List<ClientEffect> effects) {
        step(out -> pending.onHedge(number, out), effects);
    }

    public void onProbed(ReplicaId replica, List<ClientEffect> effects) {
        step(out -> pending.onProbed(replica, out), effects);
    }

    public void onConnected(ReplicaId replica, List<ClientEffect> effects) {
        step(out -> pending.onConnected(replica, out), effects);
    }

    public void startOver(List<ClientEffect> effects) {
        step(pending::startOver, effects);
    }
}
