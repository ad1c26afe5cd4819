package dev.quorate.simulator.check;

import dev.quorate.core.ClientId;
import dev.quorate.core.KeyRange;
import dev.quorate.core.Limits;
import dev.quorate.core.MapChanges;
import dev.quorate.core.MapChanges.Change;
import dev.quorate.core.MapService;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Watch;
import dev.quorate.core.message.WatchReply;
import dev.quorate.core.service.ServiceRunner;
import dev.quorate.core.smr.Effect;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.node.service.ServiceOnMap;
import dev.quorate.simulator.observation.Checker;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Judgements;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Violation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * What a correct client is told by a watch is the true history of its range, or a gap with a {@linkplain GapCauses cause}. The truth comes from comparing the states of
 * a replay, and not from the library's record of changes. It is told no change of {@link ServiceOnMap#GUARDED} that it was not allowed to see when it was made. The service must allow every other watch.
 */
public final class WatchesChecker implements Checker {
    private record Call(ClientId client, long session, long ticket) {}

    private record Told(ClientId client, KeyRange range, SequenceNumber after, MapChanges changes) {}

    /** A gap that the replicas' faults do not explain, told when the cluster was at {@code newest}. */
    private record Gap(Told told, SequenceNumber newest) {}

    private final Supplier<MapService> services;
    private final Limits limits;
    private final Migrations migrations = new Migrations();
    private final NavigableMap<SequenceNumber, Effect.Execute> batches = new TreeMap<>();

    private final Map<Call, ClientEvent.Watch> open = new LinkedHashMap<>();

    /** For each WATCH, how far each replica's latest report in this epoch claims to have executed. */
    private final Map<RequestId, Map<ReplicaId, SequenceNumber>> executed = new LinkedHashMap<>();

    private final GapCauses causes = new GapCauses();
    private final List<Gap> gaps = new ArrayList<>();

    private final List<Told> answers = new ArrayList<>();

    /** @param services makes a service in its initial state */
    public WatchesChecker(Supplier<MapService> services, Limits limits) {
        this.services = services;
        this.limits = limits;
        batches.put(SequenceNumber.ZERO, new Effect.Execute(SequenceNumber.ZERO, List.of()));
    }

    @Override
    public Optional<Violation> observe(Observation observation) {
        migrations.observe(observation);
        causes.observe(observation);
        if (observation instanceof Observation.Executed batch) {
            batches.putIfAbsent(batch.sequenceNumber(), batch.work());
        } else if (observation instanceof Observation.ClientHandled step) {
            onEvent(step);
            return step.effects().stream()
                    .flatMap(effect -> judge(step, effect).stream())
                    .findFirst();
        }
        return Optional.empty();
    }

    private void onEvent(Observation.ClientHandled step) {
        if (step.event() instanceof ClientEvent.Watch watch) {
            open.put(new Call(step.client(), step.session(), watch.ticket()), watch);
        } else if (step.event() instanceof ClientEvent.EpochBegan) {
            executed.clear();
        } else if (step.event() instanceof ClientEvent.WatchReplyReceived received) {
            WatchReply reply = received.reply().message();
            if (reply.watch().client().equals(step.client())
                    && reply.watch().session() == step.session()
                    && reply.content() instanceof WatchReply.Report report) {
                executed.computeIfAbsent(reply.watch(), id -> new TreeMap<>()).put(reply.replica(), report.executed());
            }
        }
    }

    private Optional<Violation> judge(Observation.ClientHandled step, ClientEffect effect) {
        if (effect instanceof ClientEffect.Complete done
                && open.containsKey(new Call(step.client(), step.session(), done.ticket()))
                && !isGuarded(open.get(new Call(step.client(), step.session(), done.ticket()))
                        .range())) {
            return Optional.of(Invariant.TRUE_WATCHES.violated(step.client() + " believes that a watch is refused."));
        } else if (effect instanceof ClientEffect.Watched watched) {
            ClientEvent.Watch watch = open.remove(new Call(step.client(), step.session(), watched.ticket()));
            SequenceNumber position = watched.changes().position();
            Told told = new Told(step.client(), watch.range(), watch.after().orElse(position), watched.changes());
            if (position.isAfter(batches.lastKey()) || told.after().isAfter(position)) {
                return Optional.of(
                        violation(told, "the position " + position + ", while the cluster is at " + batches.lastKey()));
            } else if (!watched.changes().hasGap()) {
                answers.add(told);
            } else {
                Optional<RequestId> cancelled = cancelledIn(step, watch.range());
                RequestId ended = cancelled.orElse(new RequestId(step.client(), step.session(), watched.ticket()));
                if (cancelled.isEmpty() && !executed.containsKey(ended)) {
                    return Optional.of(violation(told, "a gap that no WATCH has met"));
                }
                Map<ReplicaId, SequenceNumber> heard = new TreeMap<>(executed.getOrDefault(ended, Map.of()));
                heard.values().removeIf(position::isAfter);
                if (!isGuarded(told.range()) && !causes.lacksWitnesses(step.config(), heard.keySet(), told.after())) {
                    gaps.add(new Gap(told, batches.lastKey()));
                }
            }
        }
        return Optional.empty();
    }

    private static boolean isGuarded(KeyRange range) {
        return range.equals(ServiceOnMap.GUARDED);
    }

    /** The WATCH that has met a gap. Calls share watches, so its number is that of the step's CANCEL, if there is one. */
    private static Optional<RequestId> cancelledIn(Observation.ClientHandled step, KeyRange range) {
        for (ClientEffect effect : step.effects()) {
            if (effect instanceof ClientEffect.SendToAll send
                    && send.message().message() instanceof Watch watch
                    && watch.kind() == Watch.Kind.CANCEL
                    && watch.range().equals(range)) {
                return Optional.of(watch.id());
            }
        }
        return Optional.empty();
    }

    /** Replays all batches, and compares each answer with the states at its positions. */
    @Override
    public Optional<Violation> finish() {
        MapService service = services.get();
        ServiceRunner runner = migrations.runner(service, limits);
        Map<Bytes, Bytes> before = new TreeMap<>();
        for (Map.Entry<SequenceNumber, Effect.Execute> batch : batches.entrySet()) {
            SequenceNumber at = batch.getKey();
            Effect.Execute work = migrations.execute(batch.getValue());
            List<Bytes> written = runner.execute(work, first -> {}).changed().keys();
            Map<Bytes, Bytes> now = new TreeMap<>();
            service.state().range(Bytes.EMPTY, Optional.empty()).forEach(entry -> now.put(entry.key(), entry.value()));
            causes.onReplayed(work, written, now);
            List<Change> differences = differences(at, before, now);
            for (Told told : answers) {
                Optional<String> flaw = flawOf(told, at, differences, now);
                if (flaw.isPresent()) {
                    return Optional.of(violation(told, flaw.get()));
                } else if (isGuarded(told.range())
                        && !ServiceOnMap.isOpen(service.state())
                        && told.changes().changes().stream()
                                .anyMatch(change -> change.position().equals(at))) {
                    return Optional.of(violation(told, "of a change at " + at + ", when it was not allowed to watch"));
                }
            }
            before = now;
        }
        return gaps.stream()
                .filter(gap ->
                        !causes.exceedsHistory(gap.told().range(), gap.told().after(), gap.newest()))
                .findFirst()
                .map(gap -> violation(
                        gap.told(),
                        "of a gap up to " + gap.told().changes().position()
                                + ", although enough replicas have to remember the changes"));
    }

    private static List<Change> differences(SequenceNumber at, Map<Bytes, Bytes> before, Map<Bytes, Bytes> now) {
        TreeSet<Bytes> keys = new TreeSet<>(before.keySet());
        keys.addAll(now.keySet());
        return keys.stream()
                .map(key -> new Change(at, key, Optional.ofNullable(now.get(key))))
                .filter(change -> !change.value().equals(Optional.ofNullable(before.get(change.key()))))
                .toList();
    }

    /** A write may leave a key as it was, so an answer may have more changes than the states show. */
    private static Optional<String> flawOf(
            Told told, SequenceNumber at, List<Change> differences, Map<Bytes, Bytes> now) {
        boolean covers = at.isAfter(told.after()) && !at.isAfter(told.changes().position());
        List<Change> claimed = told.changes().changes().stream()
                .filter(change -> change.position().equals(at))
                .toList();
        return claimed.stream()
                .filter(change -> !covers
                        || !told.range().contains(change.key())
                        || !change.value().equals(Optional.ofNullable(now.get(change.key()))))
                .map(change -> "a false change of " + change.key() + " at " + at)
                .findFirst()
                .or(() -> differences.stream()
                        .filter(change -> covers && told.range().contains(change.key()) && !claimed.contains(change))
                        .map(change -> "nothing of the change of " + change.key() + " at " + at)
                        .findFirst());
    }

    private static Violation violation(Told told, String what) {
        return Invariant.TRUE_WATCHES.violated(
                told.client() + " watched " + told.range() + " after " + told.after() + ", and was told " + what + ".");
    }

    @Override
    public void report(Judgements judgements) {
        if (!answers.isEmpty()) {
            judgements.judged(Invariant.TRUE_WATCHES);
        }
    }
}
