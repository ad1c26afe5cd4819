package dev.quorate.core.runtime;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Identity;
import dev.quorate.core.MapService;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SignedChange;
import dev.quorate.core.SupportedVersions;
import dev.quorate.core.legacy.EarlierUsigs;
import dev.quorate.core.map.MapStore;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.Results;
import dev.quorate.core.minbft.MinBftRules;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.execution.ReplayCheck;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.storage.Condition;
import dev.quorate.core.storage.DeferredLog;
import dev.quorate.core.storage.DiskUse;
import dev.quorate.core.storage.Durability;
import dev.quorate.core.storage.Finding;
import dev.quorate.core.storage.MemoryStore;
import dev.quorate.core.storage.ReplicaStore;
import dev.quorate.core.storage.StateEngine;
import dev.quorate.core.storage.StoreException;
import dev.quorate.core.storage.StoreOwner;
import dev.quorate.core.wire.MessageValidator;
import dev.quorate.core.wire.OwnCounter;
import dev.quorate.core.wire.Verified;
import dev.quorate.core.wrapper.ForwardingService;
import dev.quorate.crypto.Bytes;
import dev.quorate.usig.KnownCounter;
import dev.quorate.usig.UniqueIdentifier;
import dev.quorate.usig.Usig;
import dev.quorate.usig.UsigDurability;
import dev.quorate.usig.UsigIdentity;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Manages a replica's lifecycle: {@link #open}, any number of calls to {@link #nextEpoch}, and {@link #close}. The
 * {@code ReplicaDriver} runs the protocol in between.
 *
 * <p>The store, the USIG and the service live as long as the replica. Only the {@link ReplicaCore} belongs to an epoch.
 *
 * <p>Must be used by one thread at a time, except for {@link #keep}, {@link #certify} and methods that state otherwise.
 * After an exception, the replica must not send any more messages.
 */
public final class ReplicaLifecycle implements EffectQueue.Store, AutoCloseable {
    /**
     * The membership and components with which a driver runs one epoch.
     *
     * @param identity the replica's key in that epoch
     */
    public record Current(Membership membership, Identity identity, ReplicaCore core) {}

    private final ReplicaSetup setup;
    private final Platform platform;
    private final Logger log;
    private final SupportedVersions supported;
    private final DurableState store;
    private final OwnUsig usig;
    private final EarlierUsigs earlierUsigs;
    private final int number;

    private volatile Membership membership;

    /** The verifiers of this epoch; empty in PBFT. */
    private Optional<KnownUsigs> usigs = Optional.empty();

    private volatile boolean pretendsCrash;
    private Current current;
    /** Empty if this epoch syncs each record at once. */
    private Optional<DeferredLog> deferredLog = Optional.empty();
    /** The USIG's counter up to which this epoch's messages are written; empty without a USIG. */
    private Optional<Long> writtenCounter = Optional.empty();

    /** Closes the engine of the service's map; null if there is none. */
    private Closeable engine;

    /** Cleared once taken, because it may hold entire states. */
    private Event.Recovered firstEvent;

    private ReplicaLifecycle(ReplicaSetup setup, Platform platform, DurableState store, int number) {
        this.number = number;
        this.setup = setup;
        this.platform = platform;
        this.log = platform.log();
        this.supported = SupportedVersions.of(setup.service());
        this.store = store;
        this.usig = new OwnUsig(platform, setup.usig(), store);
        this.earlierUsigs = new EarlierUsigs(store.found().cells());
    }

    // --- open

    /**
     * Opens the store and the USIG, and recovers the replica's epoch, records and states.
     *
     * @throws dev.quorate.core.ConfigException if the setup does not fit the cluster
     * @throws IOException if the store or the USIG cannot be opened; the message says what to do
     */
    public static ReplicaLifecycle open(ReplicaSetup setup, Platform platform) throws IOException {
        ClusterConfig given = setup.cluster();
        ReplicaId id = Identities.idOf(setup);
        int number = given.replica(id).number();
        StoreOwner owner = new StoreOwner(given.clusterId(), new ReplicaId(number));
        DurableState store = setup.storage().isPresent()
                ? new DurableState(setup.storage().get().open(owner), setup.bootstrap())
                : new DurableState(MemoryStore.open(), true);
        ReplicaLifecycle replica = new ReplicaLifecycle(setup, platform, store, number);
        try {
            replica.recover(given, id);
            return replica;
        } catch (IOException | RuntimeException e) {
            replica.close();
            throw e;
        }
    }

    private void recover(ClusterConfig given, ReplicaId id) throws IOException {
        // 1. Read and check. A replica that is refused here has changed nothing.
        membership = EpochCells.read(store.found().cells(), earlierUsigs.applyTo(given), id);
        membership = membership.withHistory(setup.files());
        config().versions().requireSupportedBy(setup.service());
        Optional<KnownCounter> known = config().usig().isPresent() ? openUsig() : Optional.empty();
        enter();

        // 2. Write the engine's files, the epoch, and any certified messages that are missing from the log.
        if (ForwardingService.unwrap(setup.service()) instanceof MapService service) {
            openMap(service);
        }
        store.begin(config());
        List<Bytes> added = new ArrayList<>();
        if (usig.get().isPresent()) {
            usig.noteGeneration(known);
            added.addAll(usig.completeDrafts(known));
        } else if (config().usig().isEmpty()) {
            store.forgetCounter();
        }
        if (setup.acceptChangedResults()) {
            log.warn(
                    "{} accepts changed results: it does not check this replay. Remove that option before the next start",
                    name());
            Results voiding =
                    ReplayCheck.voiding(membership.self(), config().epoch().begin());
            added.add(current.core().sealer().seal(voiding).frame());
        }
        firstEvent = store.recover(new RecordReader(membership, current.core().validator()), added);
        for (Verified<? extends Message> record : firstEvent.records()) {
            if (record.message() instanceof Results results && !results.isVoiding()) {
                current.core().service().onExecutedEarlier(results.position());
            }
        }
        if (usig.get().isPresent()) {
            usig.onRecovered();
        }
        keepFile();
        keepHistory(Optional.empty());
        reportRecovery();
    }

    private void openMap(MapService service) throws StoreException {
        StateEngine opened = store.openEngine();
        engine = opened;
        MapStore maps = platform.mapStore(opened);
        engine = maps;
        service.serviceMap().attach(maps);
    }

    /** Opens the USIG where the store left off, or finds that the replica has to rejoin. Returns the last counter in the store. */
    private Optional<KnownCounter> openUsig() throws IOException {
        MessageValidator validator = new MessageValidator(config(), new MinBftRules(config()), configureUsigs());
        Optional<KnownCounter> known = store.knownCounter(new RecordReader(membership, validator));
        if (store.hasLostStore()) {
            usig.requireRenewable(known);
            return known;
        }
        Usig own = usig.open(known);
        boolean isLost = own.durability() == UsigDurability.VOLATILE && usig.isLaterThanThatOf(membership);
        if (!isLost) {
            earlierUsigs.addOwn(config(), membership.self(), own.identity(), known);
            membership = membership.in(earlierUsigs.applyTo(config()));
            usig.requireThatOf(membership);
        }
        if (isLost || (store.isFirstStart() && own.lastCounter() > 0)) {
            store.distrust();
            usig.close();
        }
        return known;
    }

    private void reportRecovery() {
        String self = name();
        for (Finding finding : store.found().findings()) {
            log.atLevel(finding.category() == Finding.Category.CUT ? Level.INFO : Level.WARN)
                    .log("{}, store: {}", self, finding);
        }
        if (store.hasLostStore()) {
            log.warn(
                    "{} does not remember what it sent before ({}), and may contradict it: it only listens, and counts"
                            + " among the f = {} faulty replicas, until it has rejoined. Stop no other replica meanwhile",
                    self,
                    whyStoreIsLost(store.found().condition()),
                    config().f());
        } else if (store.isFirstStart()) {
            log.info("{} starts for the first time, as requested by bootstrap or its replica-N.new file", self);
            if (firstEvent.state().isEmpty() && config().epoch().begin().isAfter(SequenceNumber.ZERO)) {
                log.info(
                        "{} has to fetch the state at {} from its peers. After a restore, they have it only if they run on the stores that the restore created",
                        self,
                        config().epoch().begin());
            }
        } else {
            log.info(
                    "{} recovered from its store: {} records, and {}",
                    self,
                    firstEvent.records().size(),
                    firstEvent.state().isPresent() ? "the state at " + firstEvent.at() : "no state");
        }
        if (setup.bootstrap() && !store.isFirstStart() && store.found().condition() != Condition.FRESH) {
            log.warn(
                    "{} ignores bootstrap, because its store has been used. Remove that option, or a lost disk would be mistaken for a first start",
                    self);
        }
    }

    private String whyStoreIsLost(Condition condition) {
        if (Seeds.isUnused(store.found())) {
            return "its store was seeded from a backup; if it never ran before, stop it, recreate the store, and start it with bootstrap";
        }
        return switch (condition) {
            case FRESH ->
                setup.bootstrap() || setup.storage().isEmpty()
                        ? "its store is empty, but its USIG was used before"
                        : "its store is empty. If its disk is not mounted, stop it and mount the disk. If the disk is lost, just wait."
                                + " Only if it has never run: stop it, delete the store, and start it with bootstrap";
            case INTACT -> "the counter of its USIG was lost";
            case LOST -> "stored votes were lost";
            case REJOINING -> "its votes had been lost before this start";
        };
    }

    // --- next epoch

    /**
     * Leaves the epoch that has ended, and enters the next one. The previous core must no longer be used.
     *
     * @return false if the replica is not a member of the next epoch
     * @throws dev.quorate.core.ConfigException if the replica lacks the key, USIG or code that the next epoch requires
     */
    public boolean nextEpoch(Effect.EndEpoch end) throws IOException {
        membership = membership.after(end.handover());
        keepHistory(end.change());
        if (membership.removed()) {
            // The store stays in the old epoch, so a restarted replica announces the handover again.
            log.info("{} is no longer a member of the cluster, and stops", name());
            return false;
        }
        // An outdated replica must not store data that it does not understand. Its next start retries this step.
        config().versions().requireSupportedBy(setup.service());
        store.endEpoch(end, config()); // Durable before anything is sent.
        switchUsig();
        enter();
        firstEvent = end.memory();
        keepFile();
        log.info(
                "Replica {} entered {} with id {}",
                number,
                config().epoch(),
                membership.self().value());
        return true;
    }

    /** Switches USIGs if the configuration names a different one. Otherwise the USIG stays open across epochs. */
    private void switchUsig() throws IOException {
        if (config().usig().isEmpty()) {
            usig.close();
            store.forgetCounter();
        } else if (store.hasLostStore()) {
            usig.close(); // A replica that is still rejoining needs a new generation for its next REJOIN.
        } else if (!usig.isThatOf(membership)) {
            configureUsigs();
            usig.open(Optional.empty());
            usig.requireThatOf(membership);
            usig.noteGeneration(Optional.empty());
        }
    }

    // --- shared by open and nextEpoch

    /** Creates the core for the current epoch. */
    private void enter() throws IOException {
        usigs = config().usig().isPresent() ? Optional.of(configureUsigs()) : Optional.empty();
        Identity identity = Identities.in(membership, setup);
        ReplicaCore core =
                platform.core(config(), identity, setup.service(), usigs.map(all -> new ReplicaUsig(usig.get(), all)));
        if (current != null) {
            core = core.with(current.core().service()); // The service and its state carry over.
            core.service().use(config());
        }
        Optional<DecisionCell> decided = DecisionCell.in(store.found().cells())
                .filter(cell -> !store.hasLostStore() && cell.bindsIn(config().epoch()));
        if (decided.isPresent()) {
            log.info(
                    "{} has carried out the administrators' decision, and is waiting for a quorum to do the same",
                    name());
            core = core.with(platform.afterDecision(new DecidedEnd(config(), core.id(), core.sealer(), decided.get())));
        }
        current = new Current(membership, identity, core);
        deferredLog = store.deferredLog();
        writtenCounter = Optional.empty();
    }

    private KnownUsigs configureUsigs() throws IOException {
        return usig.configure(config(), number, replica -> earlierUsigs.of(replica, config().epoch()));
    }

    /** A failed write is not fatal: the store has the configuration, too. */
    private void keepFile() {
        try {
            setup.files().keep(config());
        } catch (RuntimeException e) {
            log.warn(
                    "The configuration of {} cannot be written to its file: {}. The replica continues with the copy in its store. Make the directory writable, or copy the current file there",
                    config().epoch(),
                    e.getMessage());
        }
    }

    private void keepHistory(Optional<SignedChange> executed) {
        try {
            membership.handovers().keepIn(setup.files());
            if (executed.isPresent()) {
                setup.files().keepChange(config().epoch().number(), executed.get());
            }
        } catch (IOException | RuntimeException e) {
            log.warn(
                    "The history up to {} cannot be written: {}. The replica tries again at its next start, but its store has only the last {} changes",
                    config().epoch(),
                    e.toString(),
                    Handovers.KEPT);
        }
    }

    private ClusterConfig config() {
        return membership.config();
    }

    // --- within an epoch

    /**
     * Returns the current membership. For a removed replica, it holds the configuration that removed it. May be called
     * from any thread.
     */
    public Membership membership() {
        return membership;
    }

    /** Returns this replica's name for log messages, even after its removal. May be called from any thread. */
    public String name() {
        return ReplicaNames.of(number, membership.self());
    }

    /** Returns whether the replica's owner allows a client local reads. */
    public boolean isLocalReader(ClientId client) {
        return setup.localReaders().contains(client);
    }

    /** Returns the epoch that the replica entered most recently. */
    public Current current() {
        return current;
    }

    /** Returns the first event for the current epoch's protocol. May be called only once per epoch. */
    public Event.Recovered takeFirstEvent() {
        Event.Recovered first = Objects.requireNonNull(firstEvent, "taken already");
        firstEvent = null;
        NavigableMap<Long, List<Bytes>> handovers = membership.handovers().leadingTo(config().epoch());
        return first.with(handovers, handovers.keySet().stream().findFirst().flatMap(setup.files()::configuration));
    }

    /** Returns the store's durability, or empty if the replica was given no store. */
    public Optional<Durability> durability() {
        return setup.storage().map(given -> store.durability());
    }

    /**
     * Returns the feature levels and service versions that the replica's code supports. May be called from any thread.
     */
    public SupportedVersions supportedVersions() {
        return supported;
    }

    /** Returns the store's condition when it was opened. */
    public Condition condition() {
        return store.found().condition();
    }

    /** Returns the problems found in the store when it was opened. */
    public List<Finding> findings() {
        return store.found().findings();
    }

    @Override
    public void persist(List<Effect.Persist> records) throws IOException {
        writtenCounter = current.core().sealer().counter().map(OwnCounter::lastSealed);
        if (deferredLog.isEmpty()) {
            store.append(records);
            onDurable();
            return;
        }
        if (config().protocol() == Protocol.PBFT) {
            store.beforeUnsyncedVotes();
        }
        deferredLog.get().write(DurableState.entries(records));
    }

    @Override
    public boolean defersSyncs() {
        return deferredLog.isPresent();
    }

    @Override
    public void sync() throws IOException {
        deferredLog.orElseThrow().sync();
        onDurable();
    }

    private void onDurable() throws IOException {
        if (writtenCounter.isPresent()) {
            usig.onPersisted(writtenCounter.get());
        }
    }

    /**
     * Returns whether storing this many records takes no more than a write and a sync. See
     * {@link DeferredLog#hasCapacity}.
     */
    public boolean hasCapacity(int records, long bytes) {
        return deferredLog.isPresent() && deferredLog.get().hasCapacity(records, bytes);
    }

    @Override
    public void discard(Effect.Discard discard) throws IOException {
        usig.beforeDiscard();
        store.discardBelow(discard.stable());
    }

    /** Stores a state, and returns once it is durable. May be called from other threads, one at a time. */
    public void keep(SequenceNumber at, StateImage image) throws StoreException {
        store.keep(at, image);
    }

    /** See {@link ReplicaStore#inspect}. May be called from other threads, one at a time. */
    public Optional<DiskUse> inspectStore() throws StoreException {
        return store.inspect();
    }

    /** Throws if the open USIG's files have disappeared. May be called from any thread. */
    public void inspectUsig() throws IOException {
        usig.inspect();
    }

    /** Creates the UI that the protocol has requested. */
    public UniqueIdentifier certify(Effect.Certify wanted) throws IOException {
        return usig.certify(wanted.message());
    }

    /** Returns the USIG's usage statistics. May be called from any thread. */
    public UsigMeter usigMeter() {
        return usig.meter();
    }

    /** Begins a generation of the USIG, which the others trust once they have executed this replica's REJOIN. */
    public Event.UsigRenewed renew(Effect.RenewUsig renewal) throws IOException {
        UsigIdentity renewed = usig.renew(renewal.epoch());
        if (!usigs.orElseThrow().mayRejoinWith(membership.self(), renewed)) {
            log.warn(
                    "{} cannot rejoin by itself, because its USIG was lost or renewed too often. An "
                            + "administrator must accept the new one with 'members usig'. Its identity is {}",
                    name(),
                    renewed.encode().toHex());
        }
        return new Event.UsigRenewed(renewed);
    }

    // --- close

    /**
     * Makes the upcoming {@link #close} look like a crash to the next start. Intended for tests. May be called from any
     * thread.
     */
    public void pretendCrash() {
        pretendsCrash = true;
    }

    /** Releases the USIG, the engine and the store. No thread may use them any more. Idempotent. */
    @Override
    public void close() {
        // An interrupt would close the files while they are being written.
        boolean interrupted = Thread.interrupted();
        Closeable map = engine;
        try (store;
                map) {
            usig.close();
            if (!pretendsCrash) {
                store.afterLastVote();
            }
        } catch (IOException e) {
            log.warn("The store could not be closed cleanly: {}. Check the disk before restarting", e.getMessage());
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
