package dev.quorate.core.backup;

import dev.quorate.core.CallRules;
import dev.quorate.core.ChangedResults;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigException;
import dev.quorate.core.InvalidBackupException;
import dev.quorate.core.NamedCall;
import dev.quorate.core.NumberRanges;
import dev.quorate.core.Operation;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.Trouble;
import dev.quorate.core.View;
import dev.quorate.core.map.Writes;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.ProposedValues;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.Results;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.Statement;
import dev.quorate.core.runtime.OfflineParts;
import dev.quorate.core.service.Refusals;
import dev.quorate.core.service.ServiceRunner;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.execution.Execution;
import dev.quorate.core.smr.execution.ReplayCheck;
import dev.quorate.core.smr.state.Bookkeeping;
import dev.quorate.core.smr.state.SessionTable;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.wire.Batches;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** Executes a tail on a service, with the code that replicas use, and takes the state with which an epoch begins. */
final class Replay {
    /**
     * Where the replay has come to rest.
     *
     * @param last the last position that has data of the old cluster
     * @param at the checkpoint up to which null batches follow
     * @param config the old cluster's configuration after that checkpoint
     * @param unrecorded the positions with calls whose results nothing vouches for
     */
    record Outcome(
            SequenceNumber last,
            SequenceNumber at,
            ClusterConfig config,
            ChangedResults changes,
            NumberRanges unrecorded) {}

    /** Refuses nothing until {@link Replay#refuse} is called. */
    private static final class DecidedRefusals implements Refusals {
        private BiPredicate<ClientId, SequenceNumber> requests = (client, at) -> false;
        private boolean keepsOutcomes;

        @Override
        public boolean covers(ClientId client, SequenceNumber at) {
            return requests.test(client, at);
        }

        @Override
        public boolean tellsService() {
            return keepsOutcomes;
        }
    }

    private final ClusterConfig config;
    private final Tail tail;
    private final OfflineParts.Executing parts;
    private final ServiceRunner service;

    /** What replicas have answered, for the positions that are still to be executed. */
    private NavigableMap<SequenceNumber, Set<Digest>> recorded;

    private final NavigableMap<SequenceNumber, List<NamedCall>> changed = new TreeMap<>();
    private final NavigableMap<SequenceNumber, List<Path>> sources = new TreeMap<>();
    private final NavigableSet<SequenceNumber> unrecorded = new TreeSet<>();
    private final List<NamedCall> refused = new ArrayList<>();
    private final List<NamedCall> repeated = new ArrayList<>();
    private final Set<String> droppedWrites = new TreeSet<>();
    private final DecidedRefusals refusals = new DecidedRefusals();

    /** Those of the batch that is being executed. */
    private final List<NamedCall> timers = new ArrayList<>();

    /** Empty if the tail is that of a replica's own store. */
    private final Optional<BackupSet> backups;

    /** That of the state at the last checkpoint. */
    private Bookkeeping.Head head = new Bookkeeping.Head(0, Optional.empty(), new TreeMap<>(), Bytes.EMPTY);

    /** @param service in its initial state, and attached to its map's store if it has one */
    Replay(BackupSet backups, ReplicatedService service) {
        this(backups.config(), backups.tail(), service, Optional.of(backups));
    }

    /** For the log of a replica's own store. */
    Replay(ClusterConfig config, Tail tail, ReplicatedService service) {
        this(config, tail, service, Optional.empty());
    }

    private Replay(ClusterConfig config, Tail tail, ReplicatedService service, Optional<BackupSet> backups) {
        this.backups = backups;
        config.versions().requireSupportedBy(service);
        this.config = config;
        this.tail = tail;
        this.parts = OfflineParts.execution(config);
        this.service = new ServiceRunner(service, config, refusals);
        this.service.whenTimerIsDue(this::noteTimer);
    }

    private void noteTimer(Operation timer) {
        timers.add(service.named(timer, false));
        if (refusals.covers(timer.client(), timer.sequenceNumber())) {
            refused.add(new NamedCall(timer.sequenceNumber(), timer.client(), service.describeTimer(timer), false));
        }
    }

    /** See {@link Execution#refuse}. */
    void refuse(BiPredicate<ClientId, SequenceNumber> requests, boolean keepsOutcomes) {
        refusals.requests = requests;
        refusals.keepsOutcomes = keepsOutcomes;

        parts.execution().refuse((request, at) -> {
            // A session that stayed open could evict another one, whose calls were acknowledged.
            boolean isRefused = request.kind() != Request.Kind.CLOSE && requests.test(request.client(), at);
            if (isRefused) {
                refused.add(named(request, at));
            }
            return isRefused;
        });
    }

    /** The requests and timers that were refused so far, in their order. */
    List<NamedCall> refused() {
        return List.copyOf(refused);
    }

    /** Those of the refused requests that got the earlier outcome of their key. */
    List<NamedCall> repeated() {
        return List.copyOf(repeated);
    }

    private void noteIfRepeated(Operation call, Result result) {
        if (refusals.covers(call.client(), call.sequenceNumber())
                && !Statement.plain(result)
                        .equals(Result.refusedByDecision(call.rules().maxResultBytes()))) {
            repeated.add(service.named(call, false));
        }
    }

    private NamedCall named(Request request, SequenceNumber at) {
        return request.isForService()
                ? service.named(Operation.of(request.client(), at, request.operation(), CallRules.of(config)), false)
                : new NamedCall(at, request.client(), request.kind().name(), false);
    }

    /** See {@link ServiceRunner#runningCall}. */
    Optional<NamedCall> runningCall() {
        return service.runningCall();
    }

    /** Gives the service the state from which the tail goes on. */
    void install(SequenceNumber at, StateImage image) throws IOException {
        parts.execution().beginInstall(at, image);
        for (Effect effect : parts.effects().take()) {
            if (effect instanceof Effect.InstallState install) {
                service.install(install);
            }
        }
        parts.execution().install(at, image);
        head = Bookkeeping.headOf(image);
    }

    /**
     * Executes the batches up to {@code last}, or to the end of the epoch if that comes first. Null batches then lead to the next
     * checkpoint, or to the end of the epoch if one was ordered. So an acknowledged change takes effect, with its migration.
     */
    Outcome run(SequenceNumber last, Consumer<String> progress) throws IOException {
        return run(last, last, progress);
    }

    /**
     * Also lets the requests after {@code last} use up their numbers, up to {@code numbered}: their sessions could not go on otherwise.
     * These requests have to be {@linkplain #refuse refused}.
     */
    Outcome run(SequenceNumber last, SequenceNumber numbered, Consumer<String> progress) throws IOException {
        Execution execution = parts.execution();
        recorded = tail.resultsAfter(execution.executed());
        while (!execution.hasEnded() && last.isAfter(execution.executed())) {
            SequenceNumber at = execution.executed().next();
            progress.accept("executing position " + at.value() + " of " + last.value());
            execute(at, tail.batch(at).orElseThrow(), true);
        }
        SequenceNumber reached = execution.executed().isAfter(last) ? last : execution.executed();
        SequenceNumber stable = tail.certificates().floorKey(last);
        if (stable.isAfter(reached)) {
            // The replicas went on in this epoch, so they did not execute the batch that has ended it here.
            throw anotherState(stable);
        }
        while (!execution.hasEnded() && numbered.isAfter(execution.executed())) {
            SequenceNumber at = execution.executed().next();
            execute(at, onlyRequests(tail.batch(at).orElseThrow()), false);
        }
        if (!execution.hasEnded()) {
            noteUnrecordedAfter(execution.executed());
        }
        // Replicas discard RESULTS at a stable checkpoint, whose state was compared instead.
        // So only a stale or forged backup has any, and they prove no change.
        unrecorded.headSet(stable, true).clear();
        changed.headMap(stable, true).clear();
        sources.headMap(stable, true).clear();
        while (!execution.hasEnded() && !isAtRest()) {
            execute(execution.executed().next(), Batches.nullBatch(), false);
        }
        SequenceNumber at = execution.executed();
        ClusterConfig after = head.end()
                .filter(end -> execution.hasEnded())
                .map(end -> config.followedBy(
                        end.configuration(), at, config.epoch().state()))
                .orElse(config);
        recorded.forEach((givenUp, results) -> noteChange(givenUp, List.of(), results));
        return new Outcome(
                reached,
                at,
                after,
                new ChangedResults(changed, sources),
                NumberRanges.NONE.with(unrecorded.stream().mapToLong(SequenceNumber::value)));
    }

    /** The batches after {@code last} are given up. */
    private void noteUnrecordedAfter(SequenceNumber last) {
        for (SequenceNumber at = last.next(); tail.batch(at).isPresent(); at = at.next()) {
            if (!recorded.containsKey(at) && tail.batch(at).get().runsService()) {
                unrecorded.add(at);
            }
        }
    }

    /** A batch may have been given up for its time. */
    private static Batch onlyRequests(Batch batch) {
        return new Batch(Optional.empty(), batch.requests(), ProposedValues.NONE, batch.encoded(), batch.digest());
    }

    /** An epoch can begin only after position 0. */
    private boolean isAtRest() {
        SequenceNumber at = parts.execution().executed();
        return at.isAfter(SequenceNumber.ZERO)
                && parts.window().isCheckpoint(at)
                && !parts.epochEnd().needsMoreThan(at);
    }

    /** After {@link #run}: the agreed time. */
    Instant time() {
        return Instant.ofEpochMilli(head.timeMillis());
    }

    /** After {@link #run}: the state with which this epoch ends at a later checkpoint, as if only null batches had led there. */
    StateImage stateEndingWith(Bookkeeping.End end) throws IOException {
        if (config.versions().awaitsRaise() && !parts.execution().mayEndNow()) {
            throw new ConfigException(
                    "this cluster has run only MinBFT of release 0.1, whose log lacks what a next epoch needs, so nothing"
                            + " has been changed. Restore it from the same backups, or first start its replicas with this release:"
                            + " see docs/operate/earlier-versions.md");
        }
        return snapshot(
                end.at(),
                Bookkeeping.of(
                        new Bookkeeping.Head(
                                head.timeMillis(),
                                Optional.of(end),
                                head.rejoins(),
                                head.protocol(),
                                head.retention().leaving(config)),
                        parts.sessions()));
    }

    /** After {@link #run}: the state for a new cluster. Sessions, kept results, rejoins, the epoch's end and MinBFT's starts all name members of the old one. */
    StateImage stateForNewCluster(SequenceNumber begin) throws IOException {
        return snapshot(
                begin,
                Bookkeeping.of(
                        new Bookkeeping.Head(
                                head.timeMillis(),
                                Optional.empty(),
                                new TreeMap<>(),
                                Bytes.EMPTY,
                                head.retention().leaving(config)),
                        new SessionTable(config.limits())));
    }

    /** @param wasOrdered whether the old cluster has ordered this batch, so that its certificates apply */
    private void execute(SequenceNumber at, Batch batch, boolean wasOrdered) throws IOException {
        if (parts.execution().waitsForStable() || !parts.window().contains(at)) {
            parts.window().moveTo(at.plus(-1));
            parts.execution().allowMoreResults();
        }
        parts.execution().advance(next -> Optional.of(batch).filter(same -> next.equals(at)));
        List<Bookkeeping> atCheckpoint = new ArrayList<>();
        for (Effect effect : parts.effects().take()) {
            backups.ifPresent(files -> files.machine().replays(effect));
            if (effect instanceof Effect.Halt halt) {
                throw new IOException(halt.reason());
            } else if (effect instanceof Effect.Execute execute) {
                List<Digest> digests = new ArrayList<>(List.of(Results.NONE));
                List<Writes> writes = new ArrayList<>();
                timers.clear();
                call(execute, event -> {
                    Event.Executed executed = requireExecuted(event);
                    for (Result result : executed.outcomes()) {
                        int index = digests.size() - 1;
                        if (index < execute.operations().size()) {
                            noteIfRepeated(execute.operations().get(index), result);
                        }
                        digests.add(ReplayCheck.extend(digests.get(index), result));
                    }
                    writes.add(executed.writes());
                    parts.execution().complete(executed, View.ZERO).ifPresent(atCheckpoint::add);
                    parts.effects().take(); // Nobody gets the notices.
                });
                compare(execute.sequenceNumber(), digests, writes, batch);
            }
        }
        SequenceNumber checkpoint = parts.execution().executed(); // After a marker, this lies beyond its position.
        for (Bookkeeping bookkeeping : atCheckpoint) {
            head = Bookkeeping.headOf(new StateImage.Builder(bookkeeping, Optional.empty()).build());
            StableCertificate certificate = tail.certificates().get(checkpoint);
            if (wasOrdered && certificate != null) {
                requireCertified(certificate, snapshot(checkpoint, bookkeeping));
            }
        }
    }

    private void call(Effect.Execute batch, Consumer<Event> results) throws IOException {
        try {
            results.accept(service.call(batch, results));
        } catch (VirtualMachineError | AssertionError | LinkageError e) {
            throw new IOException(
                    "the service threw " + e.getClass().getName() + " in "
                            + runningCall().map(NamedCall::toString).orElse("its migration")
                            + ": fix the service, or leave out that call. " + Trouble.ADVICE,
                    e);
        }
    }

    private static Event.Executed requireExecuted(Event event) {
        if (event instanceof Event.Executed executed) {
            return executed;
        }
        throw new UncheckedIOException(new IOException("the map that was just written is damaged: check the disk"));
    }

    /**
     * @param digests of the batch's results so far, after each of them: replicas record large results in portions
     * @param writes after each portion
     */
    private void compare(SequenceNumber at, List<Digest> digests, List<Writes> writes, Batch batch) {
        Set<Digest> unmet = new TreeSet<>(Objects.requireNonNullElse(recorded.remove(at), Set.of()));
        boolean isWhole = digests.size() == 1 || unmet.contains(digests.getLast());
        Writes all = writes.getLast();
        if (all.dropped().isPresent()
                && !unmet.contains(Results.digestOfWrites(at, all.digest()))
                && !unmet.isEmpty()) {
            // Only a release up to 1.0 records results alone, so its record stays unmet.
            all.dropped().filter(droppedWrites::add).ifPresent(LoggerFactory.getLogger(Replay.class)::warn);
        } else {
            digests.forEach(unmet::remove);
        }
        writes.forEach(portion -> unmet.remove(Results.digestOfWrites(at, portion.digest())));
        if (unmet.isEmpty() && !isWhole) {
            unrecorded.add(at);
        }
        if (!unmet.isEmpty()) {
            noteChange(
                    at,
                    Stream.concat(
                                    timers.stream(),
                                    batch.requests().stream()
                                            .filter(Request::isForService)
                                            .map(request -> named(request, at)))
                            .toList(),
                    unmet);
        }
    }

    private void noteChange(SequenceNumber at, List<NamedCall> calls, Set<Digest> earlierResults) {
        changed.put(at, calls);
        backups.ifPresent(files -> sources.put(at, files.recording(at, earlierResults)));
    }

    private static void requireCertified(StableCertificate certificate, StateImage image) throws IOException {
        SequenceNumber at = certificate.sequenceNumber();
        if (!image.root(at).equals(certificate.root())) {
            throw anotherState(at);
        }
    }

    private static InvalidBackupException anotherState(SequenceNumber at) {
        return new InvalidBackupException("executing the batches up to position " + at.value()
                + " produces a different state from the one that the replicas signed. Use the service and the settings that they "
                + "ran. If you do, the service is not deterministic, or a faulty primary has filled a gap. A store may still hold"
                + " the signed state: back up all stores again, with each of these files after --with. If that does not help, see"
                + " 'A state that cannot be rebuilt' in docs/operate/failed-restores.md");
    }

    private StateImage snapshot(SequenceNumber at, Bookkeeping bookkeeping) throws IOException {
        ServiceRunner.PendingSnapshot pending = service.takeSnapshot(new Effect.TakeSnapshot(at, bookkeeping));
        try {
            pending.storeMap();
            return pending.write().image();
        } finally {
            pending.close();
        }
    }
}
