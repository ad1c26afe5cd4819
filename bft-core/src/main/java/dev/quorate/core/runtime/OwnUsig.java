package dev.quorate.core.runtime;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigException;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.UsigConfig;
import dev.quorate.core.legacy.DraftFiles;
import dev.quorate.core.storage.Durability;
import dev.quorate.core.storage.StoreException;
import dev.quorate.core.wire.Drafts;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.usig.IssuedUi;
import dev.quorate.usig.KnownCounter;
import dev.quorate.usig.UniqueIdentifier;
import dev.quorate.usig.Usig;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigDurability;
import dev.quorate.usig.UsigIdentity;
import dev.quorate.usig.UsigProvider;
import dev.quorate.usig.UsigStateException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Manages a replica's own USIG throughout the replica's lifetime. The USIG is open while the protocol is MinBFT and the
 * replica has not lost its store.
 *
 * <p>Confined to one thread, except for {@link #inspect} and {@link #certify}. While the latter runs, the protocol
 * stays in its epoch, and nothing else in this class calls a USIG that may block.
 */
final class OwnUsig implements AutoCloseable {
    /** Confirming may cost a round trip to a device, so it is done for this many counters at once. */
    private static final int CONFIRM_AT_ONCE = 64;

    private final Platform platform;
    private final Optional<Path> directory;
    private final DurableState store;

    /** The provider and context of the current epoch; null before the first MinBFT epoch. */
    private UsigProvider provider;

    private UsigContext context;

    /** Null unless the USIG is open. */
    private Usig usig;

    /** The counter up to which all certified messages are in the store. */
    private volatile long persisted;

    // Cached properties of the open USIG.
    private long generation;
    private boolean mayBlock;
    private boolean isInLog;
    // Guarded by this: the open USIG or null, and its directory if it had one when it was opened.
    private Usig inspected;
    private Optional<Path> inspectedDirectory = Optional.empty();

    private final UsigMeter meter = new UsigMeter();

    OwnUsig(Platform platform, Optional<Path> directory, DurableState store) {
        this.platform = platform;
        this.directory = directory;
        this.store = store;
    }

    /** Returns the USIG, or empty if it is not open. */
    Optional<Usig> get() {
        return Optional.ofNullable(usig);
    }

    /**
     * Adopts the provider and settings of an epoch's configuration.
     *
     * @param number this replica's number
     * @param earlier each replica's older USIGs whose messages can still be read
     * @return the verifiers of all replicas
     * @throws ConfigException if the provider does not exist, or rejects the settings
     */
    KnownUsigs configure(ClusterConfig config, int number, Function<ReplicaId, List<UsigIdentity>> earlier)
            throws IOException {
        UsigConfig usigs = config.usig().orElseThrow();
        UsigContext before = context;
        context = new UsigContext(
                        directory.orElseThrow(
                                () -> new ConfigException(
                                        "minbft needs a USIG: set this replica's USIG directory with Replica.builder().usig(directory)")),
                        usigs.settings())
                .forReplica(config.clusterId(), number);
        try {
            provider = platform.usigProvider(usigs.provider());
            if (usig != null
                    && !context.equals(before)
                    && usig.identity().provider().equals(usigs.provider())) {
                usig.reconfigure(context);
            }
            return new KnownUsigs(provider, context, usigs, earlier, platform.log());
        } catch (IllegalArgumentException e) {
            throw new ConfigException("usig: " + e.getMessage(), e);
        }
    }

    // --- opening

    /**
     * Opens the USIG that is in the directory.
     *
     * @param known the last counter in the store
     * @throws ConfigException if it keeps its counter in a log that is not synced
     */
    Usig open(Optional<KnownCounter> known) throws IOException {
        close();
        try {
            usig = provider.open(context, known);
        } catch (IllegalArgumentException e) {
            throw new ConfigException("usig: " + e.getMessage(), e);
        } catch (UsigStateException e) {
            if (e.reason() == UsigStateException.Reason.LOG_LOST) {
                requireSyncedLog(); // Without a synced log, the counter is merely unread, not lost.
            }
            throw e;
        }
        isInLog = usig.durability() == UsigDurability.LOG;
        if (isInLog) {
            requireSyncedLog();
        }
        persisted = usig.lastCounter();
        generation = usig.identity().epoch();
        mayBlock = usig.mayBlock();
        meter.read(usig);
        meter.watch(Optional.of(usig));
        watchFiles();
        usig.budget()
                .ifPresent(budget ->
                        platform.log().info("The USIG's budget has {} of {} UIs left", budget.left(), budget.burst()));
        return usig;
    }

    private synchronized void watchFiles() {
        inspected = usig;
        inspectedDirectory = Optional.of(context.directory()).filter(Files::isDirectory);
    }

    /**
     * Throws if the open USIG or its files have disappeared, which would otherwise go unnoticed until the next start.
     */
    synchronized void inspect() throws IOException {
        if (inspected == null) {
            return;
        }
        if (inspectedDirectory.isPresent() && !PrivateFiles.exists(inspectedDirectory.get())) {
            throw UsigStateException.vanished(inspectedDirectory.get());
        }
        inspected.inspect();
    }

    /**
     * Requires a synced log, because a counter value that was issued and then lost would be reissued for another
     * message.
     */
    private void requireSyncedLog() {
        if (store.durability() != Durability.SYNC) {
            throw new ConfigException(
                    "the USIG in " + context.directory()
                            + " keeps its counter in the replica's log, which must therefore be synced, but the replica's durability is "
                            + store.durability().name().toLowerCase(Locale.ROOT)
                            + ": give it a storage(...) with durability sync, or recreate the USIGs with counter: \"synced\" in usigSettings");
        }
    }

    /** Checks that a USIG about to be renewed can store its counter, and leaves it closed. */
    void requireRenewable(Optional<KnownCounter> known) throws IOException {
        try {
            open(known);
        } catch (UsigStateException e) {
            platform.log().info("The USIG that is about to be renewed cannot be opened: {}", e.getMessage());
        }
        close();
    }

    /** Returns whether the open USIG is the one that the configuration has for this replica. */
    boolean isThatOf(Membership membership) {
        return usig != null && usig.identity().equals(expected(membership));
    }

    /** Returns whether the open USIG has begun a later generation than the configuration knows. */
    boolean isLaterThanThatOf(Membership membership) {
        UsigIdentity expected = expected(membership);
        return usig.identity().provider().equals(expected.provider())
                && usig.identity().epoch() > expected.epoch();
    }

    /** @throws ConfigException unless the open USIG is the one that the configuration has for this replica */
    void requireThatOf(Membership membership) {
        if (isLaterThanThatOf(membership)) {
            throw new ConfigException(
                    "the USIG in " + context.directory() + " has begun generation "
                            + usig.identity().epoch() + ", but the configuration knows " + membership.self()
                            + " with generation " + expected(membership).epoch()
                            + ". Start the replica with the current cluster.yaml. If that does not help, move its store away so that it rejoins");
        } else if (!isThatOf(membership)) {
            throw new ConfigException("the USIG in " + context.directory()
                    + " is not the one that the configuration has for "
                    + membership.self()
                    + ": is it the directory of another replica, or of another cluster? If it is an old"
                    + " copy, move the replica's store away so that it rejoins");
        }
    }

    private static UsigIdentity expected(Membership membership) {
        return membership.config().usig().orElseThrow().identity(membership.self());
    }

    /**
     * Records in the store that the USIG's generation has begun. Until then, a USIG with its counter in the log cannot
     * be reopened.
     */
    void noteGeneration(Optional<KnownCounter> known) throws StoreException {
        if (known.filter(counter -> counter.epoch() == generation).isEmpty()) {
            store.note(new KnownCounter(generation, 0));
        }
    }

    // --- after a crash

    /**
     * Rebuilds, from their drafts, the messages beyond {@code known} that the USIG certified but the replica did not
     * store before it crashed.
     */
    List<Bytes> completeDrafts(Optional<KnownCounter> known) throws IOException {
        long stored = known.filter(counter -> counter.epoch() == usig.identity().epoch())
                .map(KnownCounter::counter)
                .orElse(0L);
        if (usig.lastCounter() <= stored) {
            return List.of();
        }
        List<IssuedUi> issued = usig.certificatesAfter(Math.max(stored, usig.lastConfirmed()));
        Map<Digest, Optional<Bytes>> drafts = new TreeMap<>();
        issued.forEach(each -> drafts.put(each.message(), Optional.empty()));
        Consumer<Bytes> find =
                record -> Drafts.digestOf(record).ifPresent(of -> drafts.replace(of, Optional.of(record)));
        store.found().records().forEach(record -> find.accept(record.bytes()));
        draftFiles().forEach(find);
        List<Bytes> frames = issued.stream()
                .flatMap(each -> drafts.get(each.message()).map(draft -> Drafts.complete(draft, each.ui())).stream())
                .toList();
        if (frames.size() < usig.lastCounter() - stored) {
            platform.log()
                    .warn(
                            "The store lacks {} messages that the USIG has certified. Unless another replica has them all, this "
                                    + "replica's votes are ignored. In that case, wait until 'may-stop' agrees, stop it, move its store away, and start it to rejoin",
                            usig.lastCounter() - stored - frames.size());
        }
        return frames;
    }

    /** Called once the store holds all messages from before this start. */
    void onRecovered() throws IOException {
        draftFiles().delete();
        persisted = usig.lastCounter();
        confirmIfDue();
    }

    private DraftFiles draftFiles() {
        return platform.draftFiles(context.directory());
    }

    // --- while the replica runs

    /** Creates a UI. The messages of all earlier UIs are durable by now, so the USIG has capacity for another. */
    UniqueIdentifier certify(Digest message) throws IOException {
        confirmIfDue();
        UniqueIdentifier ui = usig.createUi(message);
        meter.read(usig);
        return ui;
    }

    UsigMeter meter() {
        return meter;
    }

    /** Records that the messages up to {@code counter} are durable, so the USIG no longer needs to retain their UIs. */
    void onPersisted(long counter) throws IOException {
        meter.onUis(counter - persisted);
        persisted = counter;
        if (!mayBlock) {
            confirmIfDue();
        }
    }

    private void confirmIfDue() throws IOException {
        long counter = persisted;
        long unconfirmed = counter - usig.lastConfirmed();
        if (unconfirmed > 0 && (isInLog || unconfirmed >= Math.min(CONFIRM_AT_ONCE, usig.maxUnconfirmed() / 2))) {
            usig.confirm(counter);
        }
    }

    /** Saves a counter that is kept in the log's tail, so that it outlives the records about to be discarded. */
    void beforeDiscard() throws StoreException {
        if (usig != null && isInLog) {
            store.note(new KnownCounter(generation, persisted));
        }
    }

    /**
     * Begins a new generation, for a replica that rejoins.
     *
     * @param least the lowest permitted generation
     */
    UsigIdentity renew(long least) throws IOException {
        close();
        for (long next = least; ; next++) {
            try {
                KnownCounter start = new KnownCounter(
                        UsigProvider.renewOrInit(provider, context, next).epoch(), 0);
                store.note(start);
                return open(Optional.of(start)).identity();
            } catch (IllegalArgumentException e) {
                // The USIG may have reached a later generation than this replica remembers.
                if (next >= least + KnownUsigs.LONGEST_STEP) {
                    throw new IOException("the USIG cannot begin a new generation: " + e.getMessage(), e);
                }
            }
        }
    }

    /** Releases the USIG, if it is open. */
    @Override
    public void close() {
        if (usig != null) {
            meter.watch(Optional.empty());
            synchronized (this) {
                inspected = null;
            }
            try {
                usig.close();
            } catch (IOException | RuntimeException e) {
                platform.log().warn("The USIG could not be closed. Check it and its disk before restarting", e);
            }
            usig = null;
        }
    }
}
