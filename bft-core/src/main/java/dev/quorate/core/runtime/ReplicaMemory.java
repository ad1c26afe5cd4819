package dev.quorate.core.runtime;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Epoch;
import dev.quorate.core.Limit;
import dev.quorate.core.Renewal;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType.Proof;
import dev.quorate.core.message.Stable;
import dev.quorate.core.minbft.EarlierRelease;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.state.Manifest;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.storage.Condition;
import dev.quorate.core.storage.Durability;
import dev.quorate.core.storage.Finding;
import dev.quorate.core.storage.LogEntry;
import dev.quorate.core.storage.OpenedStore;
import dev.quorate.core.storage.Recovered;
import dev.quorate.core.storage.ReplicaStore;
import dev.quorate.core.storage.Snapshot;
import dev.quorate.core.storage.StoreException;
import dev.quorate.core.storage.StoreOwner;
import dev.quorate.core.storage.StoreProvider;
import dev.quorate.core.storage.StoredSnapshot;
import dev.quorate.core.wire.Envelope;
import dev.quorate.core.wire.MessageValidator;
import dev.quorate.core.wire.Pasts;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.usig.KnownCounter;
import dev.quorate.usig.UniqueIdentifier;
import dev.quorate.usig.UsigIdentity;
import java.io.Closeable;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A replica's store as a driver uses it: what the protocol wants kept goes in, and after a restart it comes out again
 * as the first event. {@link #keep} may be called by one thread while another calls the other methods; those are for
 * one thread at a time. A {@link StoreException} means that the replica has to stop before it sends anything else.
 */
public final class ReplicaMemory implements EffectQueue.Store, Closeable {
    private static final String BEGUN = "begun";
    /** The last counter of the USIG that is known to be in the log: epoch and counter. */
    private static final String USIG = "usig";

    /** How epochs ended: the number of the epoch modulo {@link Handovers#KEPT} follows. */
    private static final String HANDOVER = "handover-";
    /** The newest renewal of a configuration: its number modulo {@link Handovers#KEPT} follows. */
    private static final String RENEWAL = "renewal-";
    /** What the renewal in force changes in the configuration: its number, where the epoch began, and the {@link Renewal}. */
    private static final String RENEWED = "renewed";
    /** The configuration in force, if the cluster was changed while it ran. */
    private static final String CONFIGURATION = "configuration";

    /** The last view of an {@linkplain EarlierRelease earlier release}: found once, at the first start with this one. */
    private static final String UNSIGNED = "last-unsigned-view";

    private static final Comparator<KnownCounter> LATER =
            Comparator.comparingLong(KnownCounter::epoch).thenComparingLong(KnownCounter::counter);

    private final ReplicaStore store;
    private Membership membership;
    private final Condition condition;
    private Recovered recovered;
    private boolean bootstrapped;
    private boolean forgotten;
    /** Whether an epoch has ended since the start in which it counts as one that remembers what it said. */
    private boolean takesPart;

    private final EarlierUsigs earlierUsigs;
    /** What this replica's USIG has certified last, if the log is where its counter is. */
    private Supplier<Optional<KnownCounter>> usig = Optional::empty;
    /** The same when the log was last written: all up to this is there. */
    private Optional<KnownCounter> inLog = Optional.empty();

    private ReplicaMemory(OpenedStore opened, ClusterConfig given, ReplicaId self) {
        this.store = opened.store();
        this.recovered = opened.recovered();
        this.condition = recovered.condition();
        this.earlierUsigs = new EarlierUsigs(recovered.cells());
        this.membership = last(earlierUsigs.in(given), self);
    }

    /** What this replica is part of after those changes that it has seen come into force. */
    private Membership last(ClusterConfig given, ReplicaId id) {
        Handovers handovers = Handovers.NONE;
        for (Map.Entry<String, Bytes> cell : recovered.cells().entrySet()) {
            boolean isRenewal = cell.getKey().startsWith(RENEWAL);
            if (isRenewal || cell.getKey().startsWith(HANDOVER)) {
                handovers = handovers.with(cell.getValue(), isRenewal);
            }
        }
        ClusterConfig last = given;
        Bytes kept = recovered.cells().getOrDefault(CONFIGURATION, Bytes.EMPTY);
        if (!kept.isEmpty()) {
            last = later(last, ClusterConfig.parse(new String(kept.unsafeArray(), StandardCharsets.UTF_8)));
        }
        Bytes renewed = recovered.cells().getOrDefault(RENEWED, Bytes.EMPTY);
        if (!renewed.isEmpty()) {
            ByteBuffer in = renewed.unsafeBuffer();
            long number = in.getLong();
            SequenceNumber begin = new SequenceNumber(in.getLong());
            byte[] state = new byte[Digest.LENGTH];
            in.get(state);
            byte[] renewal = new byte[in.remaining()];
            in.get(renewal);
            if (number == last.epoch().number()) {
                last = later(last, last.followedBy(Bytes.wrap(renewal), begin, Digest.of(state)));
            }
        }
        return new Membership(given, id, false, handovers).in(last);
    }

    private static ClusterConfig later(ClusterConfig one, ClusterConfig other) {
        return Epoch.isBefore(one.epoch().code(), other.epoch().code()) ? other : one;
    }

    /**
     * What a restart has to know of the configuration in force.
     *
     * @param isChange whether administrators have changed it; else only the USIGs are new, and it may be a long one
     */
    private static List<LogEntry> inForce(ClusterConfig config, boolean isChange) {
        Epoch epoch = config.epoch();
        List<LogEntry> cells = new ArrayList<>();
        if (isChange) {
            cells.add(
                    new LogEntry.Cell(CONFIGURATION, Bytes.wrap(config.toYaml().getBytes(StandardCharsets.UTF_8))));
        }
        if (epoch.renewals() > 0) {
            Bytes renewal = Renewal.inForce(config).encode();
            cells.add(new LogEntry.Cell(
                    RENEWED,
                    Bytes.wrap(ByteBuffer.allocate(2 * Long.BYTES + Digest.LENGTH + renewal.length())
                            .putLong(epoch.number())
                            .putLong(epoch.begin().value())
                            .put(epoch.state().toArray())
                            .put(renewal.unsafeBuffer())
                            .array())));
        }
        return cells;
    }

    /** This replica's current membership. */
    public Membership membership() {
        return membership;
    }

    /** {@inheritDoc} From now on this is the memory of a replica in the next epoch. */
    @Override
    public void endEpoch(Effect.EndEpoch end) throws StoreException {
        Membership next = membership.after(end.handover());
        // A replica that was removed stays in its last epoch: should it be started again, it tells the others once
        // more.
        if (!next.removed()) {
            // A crash in between leaves the replica in the epoch that has ended, which it knows from its records.
            List<LogEntry> group = new ArrayList<>();
            String cell = Handovers.isRenewal(end.handover().message()) ? RENEWAL : HANDOVER;
            long number = end.handover().envelope().membershipEpoch() % Handovers.KEPT;
            group.add(new LogEntry.Cell(cell + number, end.handover().frame()));
            group.addAll(
                    inForce(next.config(), !Handovers.isRenewal(end.handover().message())));
            // Behind the configuration: in the epoch that has ended they would make no sense.
            SequenceNumber neededUpTo = next.config()
                    .epoch()
                    .begin()
                    .plus(2L * next.config().limits().get(Limit.WINDOW));
            end.memory().records().forEach(record -> group.add(new LogEntry.Logged(neededUpTo, record.frame())));
            store.append(group);
            if (isAmnesic(bootstrapped) && !end.memory().amnesic()) {
                takesPart = true;
                store.endRejoin();
            }
        }
        membership = next;
    }

    /**
     * Opens the store of one replica.
     *
     * @param bootstrap whether an empty store means that this replica never ran before, and not that its disk was lost
     * @throws StoreException if the store is already open, belongs to another owner, or cannot be read or written
     */
    public static ReplicaMemory open(StoreProvider stores, ClusterConfig config, ReplicaId self, boolean bootstrap)
            throws StoreException {
        ReplicaMemory memory = open(stores, config, self);
        try {
            memory.begin(bootstrap);
            return memory;
        } catch (StoreException e) {
            memory.store.close();
            throw e;
        }
    }

    /**
     * The same, but nothing may be kept before {@link #begin}. If the replica cannot start, the caller has to close the
     * store.
     */
    public static ReplicaMemory open(StoreProvider stores, ClusterConfig config, ReplicaId self) throws StoreException {
        return new ReplicaMemory(
                stores.open(new StoreOwner(
                        config.clusterId(), new ReplicaId(config.replica(self).number()))),
                config,
                self);
    }

    /**
     * The replica starts: from now on the store counts as used, and a store that has lost its records starts over.
     *
     * @param bootstrap whether an empty store means that this replica never ran before, and not that its disk was lost
     */
    public void begin(boolean bootstrap) throws StoreException {
        if (condition == Condition.FRESH && bootstrap && !forgotten) {
            store.append(List.of(new LogEntry.Cell(BEGUN, Bytes.EMPTY)));
            bootstrapped = true;
        } else if (forgotten || condition == Condition.FRESH || condition == Condition.LOST) {
            store.startOver();
            for (Map.Entry<String, Bytes> cell : recovered.cells().entrySet()) {
                if (Stream.of(HANDOVER, RENEWAL, EarlierUsigs.CELL).anyMatch(cell.getKey()::startsWith)) {
                    store.append(List.of(new LogEntry.Cell(cell.getKey(), cell.getValue())));
                }
            }
        }
        // Whoever speaks in an epoch must never come back to an earlier one, and from there to this as if it were new.
        List<LogEntry> cells =
                inForce(membership.config(), !membership.config().epoch().isFirst());
        if (!cells.isEmpty()) {
            store.append(cells);
        }
    }

    /**
     * Whether the replica has forgotten what it sent, and has to rejoin.
     *
     * @param bootstrap see {@link #begin}
     */
    public boolean isAmnesic(boolean bootstrap) {
        return !takesPart
                && (forgotten || (condition != Condition.INTACT && !(condition == Condition.FRESH && bootstrap)));
    }

    /** Marks the store's contents as unusable, because other binding state was lost. Call before {@link #begin}. */
    public void forget() {
        forgotten = true;
    }

    /** Whether the store was complete when it was opened. */
    public Condition condition() {
        return condition;
    }

    /** What the store promises. */
    public Durability durability() {
        return store.durability();
    }

    /** The problems found when the store was opened. */
    public List<Finding> findings() {
        return recovered.findings();
    }

    /**
     * What the store knows of this replica's USIG; empty if it knows nothing. Call before {@link #recover}, which
     * forgets it.
     *
     * @param validator finds its own records among those of earlier epochs, in which it may have had another id
     */
    public Optional<KnownCounter> knownCounter(MessageValidator validator) {
        Stream<KnownCounter> earlier = frames().filter(this::isOfEarlierEpoch)
                .flatMap(frame -> ownPast(frame, validator).stream())
                .map(past -> counterOf(past.ui()));
        return Stream.concat(knownCounter().stream(), earlier).max(LATER);
    }

    /** The same without the records of earlier epochs: only in the first epoch may a USIG go on from this. */
    public Optional<KnownCounter> knownCounter() {
        Stream<KnownCounter> noted = Stream.ofNullable(recovered.cells().get(USIG))
                .map(Bytes::unsafeBuffer)
                .map(cell -> new KnownCounter(cell.getLong(), cell.getLong()));
        Stream<KnownCounter> said = frames().filter(frame -> !isOfEarlierEpoch(frame))
                .flatMap(frame -> Envelope.uiOf(frame, membership.self()).stream())
                .map(ReplicaMemory::counterOf);
        return Stream.concat(noted, said).max(LATER);
    }

    private Stream<Bytes> frames() {
        return recovered.records().stream().map(LogEntry.Logged::bytes);
    }

    private static KnownCounter counterOf(UniqueIdentifier ui) {
        return new KnownCounter(ui.epoch(), ui.counter());
    }

    /**
     * Whether this replica has rejoined with that USIG under an earlier release, in the current epoch. If so, the
     * replica adopts that USIG as its own.
     */
    public boolean hasRejoinedWith(UsigIdentity own) {
        ClusterConfig config = membership.config();
        boolean hasSpoken = config.epoch().isFirst()
                && own.epoch()
                        > config.usig()
                                .orElseThrow()
                                .identity(membership.self())
                                .epoch()
                && knownCounter().filter(known -> known.epoch() == own.epoch()).isPresent();
        if (hasSpoken) {
            earlierUsigs.add(membership.self(), own);
            membership = membership.in(earlierUsigs.in(config));
        }
        return hasSpoken;
    }

    /** The USIGs that a replica has had in this epoch, oldest first; empty if it has had one only. */
    public List<UsigIdentity> earlierUsigs(ReplicaId of) {
        return earlierUsigs.of(of);
    }

    /**
     * From now on, the USIG's counter is saved before any record that shows it is discarded from the log.
     *
     * @param certifiedLast what the USIG has certified last; empty if its counter is not kept in the log
     */
    public void follow(Supplier<Optional<KnownCounter>> certifiedLast) {
        usig = certifiedLast;
        inLog = certifiedLast.get();
    }

    /** Records the USIG's counter in the log. */
    public void note(KnownCounter counter) throws StoreException {
        store.append(List.of(cell(counter)));
    }

    private static LogEntry.Cell cell(KnownCounter counter) {
        return new LogEntry.Cell(
                USIG,
                Bytes.wrap(ByteBuffer.allocate(2 * Long.BYTES)
                        .putLong(counter.epoch())
                        .putLong(counter.counter())
                        .array()));
    }

    /**
     * What the protocol has to know before it starts. Call only once: it releases the recovered data from memory.
     *
     * @param validator the replica's own
     * @param ownTail frames of what its USIG certified last: perhaps not in the store, and then nobody may have them
     * @throws StoreException if a record is not one that this replica wrote under this configuration
     */
    public Event.Recovered recover(MessageValidator validator, List<Bytes> ownTail) throws StoreException {
        List<Verified<? extends Message>> records = new ArrayList<>();
        for (LogEntry.Logged record : forgotten ? List.<LogEntry.Logged>of() : recovered.records()) {
            if (isOfEarlierEpoch(record.bytes())) {
                // It binds nobody any more; but what this replica's USIG has certified still takes up its counter.
                ownPast(record.bytes(), validator).ifPresent(records::add);
                continue;
            }
            records.add(read(record.bytes(), validator));
        }
        NavigableMap<SequenceNumber, StateImage> states = new TreeMap<>();
        Map<Digest, Bytes> chunks = new TreeMap<>();
        for (StoredSnapshot snapshot : recovered.snapshots()) {
            read(snapshot, chunks).ifPresent(state -> states.put(snapshot.sequenceNumber(), state));
        }
        recovered = new Recovered(condition, List.of(), recovered.cells(), List.of(), recovered.findings());
        View lastUnsigned = lastUnsigned(records);
        if (!isAmnesic(bootstrapped)) {
            complete(records, states.isEmpty() ? SequenceNumber.ZERO : states.lastKey(), ownTail, validator);
        }
        return new Event.Recovered(states, records, isAmnesic(bootstrapped), bootstrapped, lastUnsigned);
    }

    private View lastUnsigned(List<Verified<? extends Message>> records) throws StoreException {
        Bytes known = recovered.cells().get(UNSIGNED);
        if (!membership.config().epoch().isFirst()) {
            return View.ZERO;
        } else if (known != null) {
            return new View(known.unsafeBuffer().getLong());
        }
        View found = EarlierRelease.lastUnsigned(records);
        store.append(List.of(new LogEntry.Cell(
                UNSIGNED,
                Bytes.wrap(
                        ByteBuffer.allocate(Long.BYTES).putLong(found.number()).array()))));
        return found;
    }

    private boolean isOfEarlierEpoch(Bytes frame) {
        long epoch = membership.config().epoch().code();
        return epoch > 0
                && Envelope.unverified(frame)
                        .filter(envelope -> Epoch.isBefore(envelope.membershipEpoch(), epoch))
                        .isPresent();
    }

    /** A message of an earlier epoch as one of the past, if this replica's USIG has certified it. */
    private Optional<Verified<? extends Message>> ownPast(Bytes frame, MessageValidator validator) {
        return Envelope.unverified(frame)
                .filter(envelope -> envelope.type().proof() == Proof.UI
                        && membership.config().usig().isPresent())
                .map(this::inThisEpoch)
                .map(past -> validator.validate(past, new Peer.OfReplica(membership.self())))
                .filter(Validation.Accepted.class::isInstance)
                .map(accepted -> ((Validation.Accepted) accepted).message());
    }

    private Bytes inThisEpoch(Envelope said) {
        return Pasts.of(said, membership.self(), membership.config().epoch().code());
    }

    private Verified<? extends Message> read(Bytes frame, MessageValidator validator) throws StoreException {
        Validation validation = validator.validate(frame, new Peer.OfReplica(membership.self()));
        if (validation instanceof Validation.Accepted accepted) {
            return accepted.message();
        }
        throw new StoreException(
                StoreException.Reason.FOREIGN,
                "the store has a record that is not valid in this cluster: " + validation
                        + ". Has the cluster's configuration been changed?");
    }

    /** Keeps, and adds to {@code records}, those frames of {@code ownTail} that are not among them. */
    private void complete(
            List<Verified<? extends Message>> records,
            SequenceNumber at,
            List<Bytes> ownTail,
            MessageValidator validator)
            throws StoreException {
        Set<Bytes> known = new HashSet<>();
        SequenceNumber stable = at;
        for (Verified<? extends Message> record : records) {
            known.add(record.frame());
            if (record.message() instanceof Stable proof
                    && proof.certificate().sequenceNumber().isAfter(stable)) {
                stable = proof.certificate().sequenceNumber();
            }
        }
        List<Effect.Persist> missing = new ArrayList<>();
        for (Bytes said : ownTail) {
            Bytes frame = isOfEarlierEpoch(said)
                    ? inThisEpoch(Envelope.unverified(said).orElseThrow())
                    : said;
            if (!known.contains(frame)) {
                records.add(read(frame, validator));
                // As long as the replica itself would keep it.
                missing.add(new Effect.Persist(
                        stable.plus(2L * membership.config().limits().get(Limit.WINDOW)), frame));
            }
        }
        if (!missing.isEmpty()) {
            persist(missing);
        }
    }

    /** @param known the chunks that were read: consecutive states share most of theirs */
    private static Optional<StateImage> read(StoredSnapshot snapshot, Map<Digest, Bytes> known) {
        Optional<List<Digest>> digests = Manifest.chunkDigests(snapshot.manifest());
        if (!snapshot.isComplete() || !digests.equals(Optional.of(snapshot.chunkDigests()))) {
            return Optional.empty();
        }
        List<Bytes> chunks = new ArrayList<>();
        for (int i = 0; i < snapshot.chunkDigests().size(); i++) {
            Digest digest = snapshot.chunkDigests().get(i);
            if (!known.containsKey(digest)) {
                snapshot.chunk(i).ifPresent(chunk -> known.put(digest, chunk));
            }
            if (!known.containsKey(digest)) {
                return Optional.empty();
            }
            chunks.add(known.get(digest));
        }
        return Optional.of(StateImage.of(snapshot.manifest(), chunks));
    }

    @Override
    public void persist(List<Effect.Persist> records) throws StoreException {
        List<LogEntry> group = new ArrayList<>(records.size());
        for (Effect.Persist record : records) {
            group.add(new LogEntry.Logged(record.sequenceNumber(), record.record()));
        }
        Optional<KnownCounter> last = usig.get();
        store.append(group);
        inLog = last;
    }

    /** Stores a state, before {@link Event.SnapshotTaken} or {@link Event.StateInstalled} is raised for it. */
    public void keep(SequenceNumber at, StateImage image) throws StoreException {
        List<Digest> digests = image.digests();
        List<Snapshot.Chunk> chunks = new ArrayList<>(digests.size());
        for (int i = 0; i < digests.size(); i++) {
            chunks.add(new Snapshot.Chunk(digests.get(i), image.chunks().get(i)));
        }
        store.keep(new Snapshot(at, Bytes.EMPTY, image.manifest(), chunks));
    }

    @Override
    public void carryOut(Effect.Discard discard) throws StoreException {
        if (inLog.isPresent()) {
            note(inLog.get());
        }
        store.discardBelow(discard.stable());
    }

    @Override
    public void close() throws StoreException {
        store.close();
    }
}
