package dev.quorate.transport.driver;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigException;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.UsigConfig;
import dev.quorate.core.minbft.MinBftRules;
import dev.quorate.core.runtime.ReplicaMemory;
import dev.quorate.core.runtime.ReplicaUsig;
import dev.quorate.core.storage.Durability;
import dev.quorate.core.storage.StoreException;
import dev.quorate.core.wire.MessageValidator;
import dev.quorate.core.wire.UiDrafts;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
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
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running replica's USIG, and the last messages that it certified in the previous run. With a durable counter and
 * drafts, a killed replica leaves no counter value whose message is lost.
 */
public final class OpenUsig implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OpenUsig.class);
    /** Confirming may cost a round trip to a device, so it is done for this many counters at once. */
    private static final int CONFIRM_AT_ONCE = 64;

    private ReplicaId self;
    private final UsigProvider provider;
    private final UsigContext context;
    private KnownUsigs all;
    /** Null as long as a replica that has lost its memory has no new one. */
    private Usig own;

    private Optional<DraftFile> drafts = Optional.empty();
    private Optional<KnownCounter> known = Optional.empty();
    private List<Bytes> recovered = List.of();
    private int kept;
    private int atOnce;
    private long last;
    /** The counter up to which all certified messages are in the replica's store, if it has one. */
    private long persisted;

    private long confirmed;
    private boolean closed;

    private OpenUsig(ReplicaId self, UsigProvider provider, UsigContext context) {
        this.self = self;
        this.provider = provider;
        this.context = context;
    }

    /** Makes {@code opened} the replica's USIG. */
    private void use(Usig opened, Optional<KnownCounter> inLog) throws IOException {
        own = opened;
        known = inLog;
        if (own.durability() == UsigDurability.DURABLE) {
            Files.createDirectories(context.directory());
            drafts = Optional.of(new DraftFile(context.directory()));
        }
        int half = (own.maxUnconfirmed() - 1) / 2;
        kept = drafts.isPresent() ? Math.min(DraftFile.KEPT, half) : 0;
        atOnce = isInLog() ? own.maxUnconfirmed() : Math.max(1, Math.min(CONFIRM_AT_ONCE, half));
        last = own.lastCounter();
        persisted = last;
        confirmed = own.lastConfirmed();
        recovered = drafts.isPresent() ? recover(drafts.get()) : List.of();
    }

    /**
     * Opens the USIG of {@code self} in {@code directory}, which is made if it is not there: a USIG that lives elsewhere
     * needs none before.
     *
     * <p>A replica that has lost its memory gets a new one with {@link #renew}; until then it has none.
     *
     * @param memory the replica's own, not recovered yet; empty if it keeps nothing
     * @param bootstrap whether an empty memory means that the replica never ran before
     * @throws ConfigException if there is no provider of the configured name, it does not take the settings, the USIG
     *     is not the one that the configuration has for this replica, or it keeps its counter where there is no room for it
     * @throws IOException if it cannot be opened; see {@link dev.quorate.usig.UsigStateException}
     */
    public static OpenUsig open(
            ClusterConfig config, ReplicaId self, Path directory, Optional<ReplicaMemory> memory, boolean bootstrap)
            throws IOException {
        UsigConfig usig = config.usig()
                .orElseThrow(
                        () -> new ConfigException("the configuration says nothing about USIGs, which minbft needs"));
        UsigContext context = new UsigContext(directory, usig.settings());
        OpenUsig open = null;
        try {
            UsigProvider provider = UsigProvider.named(usig.provider());
            open = new OpenUsig(self, provider, context);
            open.all = new KnownUsigs(provider, context, usig, id -> List.of()); // Refuses a wrong configuration first.
            boolean remembers = memory.filter(kept -> kept.isAmnesic(bootstrap)).isEmpty();
            MessageValidator validator = new MessageValidator(config, new MinBftRules(config), open.all);
            Optional<KnownCounter> inLog = memory.flatMap(kept -> kept.knownCounter(validator));
            if (remembers) {
                open.open(memory, inLog, usig.identity(self));
            } else {
                refuseUnfit(provider, context, inLog, memory);
            }
            if (memory.isPresent()) {
                UsigConfig inForce = memory.get().membership().config().usig().orElseThrow();
                open.all = new KnownUsigs(provider, context, inForce, memory.get()::earlierUsigs);
            }
            return open;
        } catch (IllegalArgumentException e) {
            close(open);
            throw new ConfigException("usig: " + e.getMessage(), e);
        } catch (IOException | RuntimeException e) {
            close(open);
            throw e;
        }
    }

    /** A USIG that will be renewed needs a place for its counter. Checks this before anything is discarded. */
    private static void refuseUnfit(
            UsigProvider provider, UsigContext context, Optional<KnownCounter> inLog, Optional<ReplicaMemory> memory)
            throws IOException {
        try (Usig old = open(provider, context, inLog, memory)) {
            if (old.durability() == UsigDurability.LOG) {
                requireSyncedLog(memory, context.directory());
            }
        } catch (UsigStateException e) {
            LOG.info("The USIG that is going to be renewed cannot be opened: {}", e.getMessage());
        }
    }

    private void open(Optional<ReplicaMemory> memory, Optional<KnownCounter> inLog, UsigIdentity expected)
            throws IOException {
        Usig opened = open(provider, context, inLog, memory);
        try {
            boolean lost = opened.durability() == UsigDurability.VOLATILE
                    && opened.identity().epoch() > expected.epoch();
            if (lost && memory.isPresent()) {
                LOG.warn("{} has lost the counter of its USIG, which is volatile: it rejoins with a new epoch", self);
                memory.get().forget();
                opened.close();
                return;
            }
            if (memory.filter(kept -> kept.hasRejoinedWith(opened.identity())).isEmpty()) {
                requireFit(opened, expected, self, context.directory());
            }
            if (opened.durability() == UsigDurability.LOG) {
                requireSyncedLog(memory, context.directory());
            }
        } catch (IOException | RuntimeException e) {
            opened.close();
            throw e;
        }
        use(opened, inLog);
    }

    private static void close(OpenUsig open) {
        if (open != null) {
            open.close();
        }
    }

    /**
     * Begins a new epoch, in which the others trust this replica once they have executed its REJOIN.
     *
     * @param least the lowest permitted epoch
     * @throws IOException if the provider cannot begin one
     */
    UsigIdentity renew(long least) throws IOException {
        long epoch = least;
        if (own != null) {
            epoch = Math.max(least, own.identity().epoch() + 1);
            closeOwn();
        }
        UsigIdentity identity = begin(epoch);
        KnownCounter start = new KnownCounter(identity.epoch(), 0);
        use(provider.open(context, Optional.of(start)), Optional.empty());
        if (!all.mayRejoinWith(self, own.identity())) {
            LOG.warn(
                    "{} cannot rejoin by itself, because its USIG was lost or renewed too often. An administrator has to"
                            + " name the new one in a change of the configuration",
                    self);
        }
        return own.identity();
    }

    private UsigIdentity begin(long least) throws IOException {
        for (long epoch = least; ; epoch++) {
            try {
                return provider.renew(context, epoch);
            } catch (IllegalArgumentException e) {
                // The USIG's directory may hold a higher epoch than this replica remembers.
                if (epoch >= least + KnownUsigs.LONGEST_STEP) {
                    throw new IOException("the USIG does not begin a new epoch: " + e.getMessage(), e);
                }
            }
        }
    }

    /**
     * An epoch of the cluster begins: from now on the USIGs of its configuration count.
     *
     * @throws IOException if one of them cannot be used here
     */
    void enter(ClusterConfig config, ReplicaId id) throws IOException {
        self = id;
        UsigConfig usigs = config.usig().orElseThrow();
        all = new KnownUsigs(provider, context, usigs, replica -> List.of());
        if (own != null && !own.identity().equals(usigs.identity(id))) {
            closeOwn();
            Usig present = provider.open(context, Optional.empty());
            if (present.identity().equals(usigs.identity(id))) {
                use(present, Optional.empty());
            } else {
                // This USIG was made for a REJOIN that did not end the epoch. The next REJOIN makes another.
                present.close();
            }
        }
    }

    private static Usig open(
            UsigProvider provider, UsigContext context, Optional<KnownCounter> known, Optional<ReplicaMemory> memory)
            throws IOException {
        try {
            return provider.open(context, known);
        } catch (UsigStateException e) {
            if (e.reason() == UsigStateException.Reason.LOG_LOST) {
                requireSyncedLog(memory, context.directory()); // With no synced log, it is not lost, just unread.
            }
            throw e;
        }
    }

    /** An identifier that was given out and then forgotten would be given out again, for another message. */
    private static void requireSyncedLog(Optional<ReplicaMemory> memory, Path directory) {
        boolean synced = memory.map(ReplicaMemory::durability)
                .filter(Durability.SYNC::equals)
                .isPresent();
        if (!synced) {
            throw new ConfigException("the USIG in " + directory
                    + " keeps its counter in the replica's log, which has to"
                    + " be synced for that, and "
                    + memory.map(kept -> "its durability is "
                                    + kept.durability().name().toLowerCase(Locale.ROOT))
                            .orElse("this replica has no storage(...)")
                    + ": use a store with durability sync, or make the USIGs again with counter: \"synced\" in"
                    + " usigSettings");
        }
    }

    private static void requireFit(Usig own, UsigIdentity expected, ReplicaId self, Path directory) {
        if (own.identity().equals(expected)) {
            return;
        }
        if (own.identity().provider().equals(expected.provider())
                && own.identity().epoch() > expected.epoch()) {
            throw new ConfigException("the USIG in " + directory + " has begun epoch "
                    + own.identity().epoch() + ", and the configuration knows " + self + " in epoch " + expected.epoch()
                    + (own.durability() == UsigDurability.VOLATILE
                            ? ": a volatile counter is lost with every stop, and such a replica cannot come back"
                            : ": such a replica comes back only without its store, if it has one: delete that, and"
                                    + " start it again, then it rejoins"));
        }
        throw new ConfigException("the USIG in " + directory + " is not the one that the configuration has for " + self
                + ": is it the directory of another replica, or of another cluster?");
    }

    private List<Bytes> recover(DraftFile file) throws IOException {
        List<IssuedUi> issued = own.certificatesAfter(confirmed);
        SortedMap<Long, Bytes> frames = file.open(issued);
        long missing = issued.stream()
                .map(each -> each.ui().counter())
                .filter(counter -> !frames.containsKey(counter))
                .count();
        if (missing > 0) {
            LOG.warn(
                    "{} certified messages are missing from the draft files: the power failed, or somebody else"
                            + " used the USIG. This replica takes part again if another replica has them all",
                    missing);
        }
        return List.copyOf(frames.values());
    }

    /** For the replica's state machine. */
    public ReplicaUsig forReplica() {
        return new ReplicaUsig(new Current(), all, new UiDrafts() {
            @Override
            public void note(Bytes draft) throws IOException {
                OpenUsig.this.note(draft);
            }

            @Override
            public boolean outliveCrashes() {
                return drafts.isPresent();
            }
        });
    }

    /** Whether its counter is the tail of the replica's log. */
    boolean isInLog() {
        return own != null && own.durability() == UsigDurability.LOG;
    }

    /**
     * The replica starts: notes that the epoch has begun. Once it has issued a UI, a USIG whose counter is in the log
     * is only opened again if the log records at least its epoch.
     */
    void begin(ReplicaMemory memory) throws StoreException {
        memory.follow(() -> isInLog() ? Optional.of(counter(last)) : Optional.empty());
        if (isInLog()
                && known.filter(log -> log.epoch() == own.identity().epoch()).isEmpty()) {
            memory.note(counter());
        }
    }

    /** The last counter whose message is in the replica's store. */
    KnownCounter counter() {
        return counter(persisted);
    }

    private KnownCounter counter(long counter) {
        return new KnownCounter(own.identity().epoch(), counter);
    }

    /**
     * Whether certified messages must be persisted before more are certified. Once they outnumber the drafts, a crash
     * would leave counters without messages.
     */
    boolean isMuchNotPersisted() {
        return drafts.isPresent() && last - persisted >= kept / 4;
    }

    /** All messages certified so far are durable in the replica's store, if it has one. */
    void persisted() {
        persisted = last;
        try {
            if (isInLog() && confirmed < last) {
                confirm(last);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("the USIG does not work", e);
        }
    }

    private void confirm(long counter) throws IOException {
        confirmed = counter;
        own.confirm(confirmed);
    }

    /** The frames of the messages that it certified last before it was opened, in the order of their counters. */
    List<Bytes> recovered() {
        return recovered;
    }

    private void note(Bytes draft) throws IOException {
        if (last - confirmed >= kept + atOnce) {
            boolean isFull = last - confirmed >= own.maxUnconfirmed();
            // UIs that a crash may lose stay unconfirmed, so that the USIG can return them again. There is always room
            // for them, except for a new view with a very large window. With a counter in the log, those confirmed
            // early become durable before any of their messages is sent.
            long upTo = isFull ? last - kept : Math.min(last - kept, persisted);
            if (upTo > confirmed) {
                confirm(upTo);
            }
        }
        if (drafts.isPresent()) {
            drafts.get().note(draft);
        }
        last++;
    }

    /** Releases the USIG. Must not be called while the replica runs. Idempotent. */
    @Override
    public void close() {
        if (!closed) {
            closed = true;
            closeOwn();
        }
    }

    private void closeOwn() {
        try (Usig usig = own;
                DraftFile file = drafts.orElse(null)) {
            LOG.debug("closing {} and {}", usig, file);
        } catch (IOException | RuntimeException e) {
            LOG.warn("the USIG could not be closed", e);
        }
        own = null;
        drafts = Optional.empty();
    }

    /** Delegates to the USIG in use, which a renewal replaces. */
    private final class Current implements Usig {
        private Usig get() {
            if (own == null) {
                throw new IllegalStateException("a replica that rejoins has nothing to say with a USIG yet");
            }
            return own;
        }

        @Override
        public UsigIdentity identity() {
            return get().identity();
        }

        @Override
        public UsigDurability durability() {
            return get().durability();
        }

        @Override
        public long lastCounter() {
            return get().lastCounter();
        }

        @Override
        public UniqueIdentifier createUi(Digest message) throws IOException {
            return get().createUi(message);
        }

        @Override
        public List<IssuedUi> certificatesAfter(long counter) throws IOException {
            return get().certificatesAfter(counter);
        }

        @Override
        public void confirm(long counter) throws IOException {
            get().confirm(counter);
        }

        @Override
        public long lastConfirmed() {
            return get().lastConfirmed();
        }

        @Override
        public int maxUnconfirmed() {
            return get().maxUnconfirmed();
        }

        @Override
        public void close() {
            // Whoever opened it closes it.
        }
    }
}
