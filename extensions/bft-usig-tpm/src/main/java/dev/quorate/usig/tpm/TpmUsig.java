package dev.quorate.usig.tpm;

import dev.quorate.crypto.Digest;
import dev.quorate.crypto.files.DirectoryLock;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.usig.IssuedUi;
import dev.quorate.usig.KnownCounter;
import dev.quorate.usig.UniqueIdentifier;
import dev.quorate.usig.Usig;
import dev.quorate.usig.UsigBudget;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigDurability;
import dev.quorate.usig.UsigIdentity;
import dev.quorate.usig.UsigStateException;
import dev.quorate.usig.UsigStateException.Reason;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * An open USIG. It connects to the TPM for each identifier, and holds nothing there in between.
 *
 * <p>An identifier is synced to {@code tpm-journal} before it is returned. So after a crash the TPM is at most one ahead of that file.
 * Its frozen slot then holds the message, and opening certifies that again.
 */
final class TpmUsig implements Usig {
    static final String NEW_GENERATION =
            "The replica needs a new generation: let it rejoin, as docs/operate/tpm-maintenance.md describes";

    private final Tpms tpms;
    private final Path directory;
    private final Path device;
    private final State state;

    private final DirectoryLock lock;
    private final Certifier certifier;

    /** A TPM may admit only one connection at a time. */
    private final Lock deviceInUse = new ReentrantLock();

    private volatile UnconfirmedUis unconfirmed;
    private volatile Budget budget;

    /** Set before {@link #close} waits for the monitor, which a throttled identifier holds. */
    private volatile boolean isClosing;

    private long nextStart = System.nanoTime();
    private boolean isStopped;

    private TpmUsig(Tpms tpms, Path directory, State state, Settings settings, DirectoryLock lock) throws IOException {
        this.tpms = tpms;
        this.directory = directory;
        this.state = state;

        this.lock = lock;
        device = DeviceFile.read(directory);
        certifier = new Certifier(state.identity(), state.keyHandle());
        unconfirmed = UnconfirmedUis.read(directory, state.identity());
        budget = Budget.read(directory, settings, System.currentTimeMillis(), nowMillis());
    }

    private static long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    /** Checks the TPM against the directory and the replica's log. On success, the USIG owns the lock. */
    static TpmUsig open(Tpms tpms, Path directory, Settings settings, DirectoryLock lock, Optional<KnownCounter> known)
            throws IOException {
        State state = State.require(directory);
        if (state.layout().mode() != settings.mode()) {
            String made = state.layout().mode().setting();
            throw new UsigStateException(
                    Reason.MISMATCH,
                    "the USIG in " + directory + " was created with the counter '" + made + "'. Set counter: \"" + made
                            + "\" in usigSettings, or create a new USIG");
        }
        TpmUsig usig = new TpmUsig(tpms, directory, state, settings, lock);
        try (Tpm tpm = tpms.connect(usig.device)) {
            usig.requireObjects(tpm);
            usig.certifier.rehearse(tpm);
            usig.catchUp(tpm);
        }
        if (known.isPresent()) {
            usig.requireReached(known.get());
        }
        return usig;
    }

    private void requireObjects(Tpm tpm) throws IOException {
        Installer installer = new Installer(tpm, directory);
        if (!installer.hasKey(state)) {
            // A new generation would not help: the other replicas accept no new key from this one.
            throw new UsigStateException(
                    Reason.MISMATCH,
                    "the TPM at " + device + " does not have the key of the USIG in " + directory + ". If this is the"
                            + " wrong TPM, correct " + directory.resolve(DeviceFile.NAME)
                            + ". If it was cleared or exchanged,"
                            + " replace the replica with a new card: see docs/operate/tpm-maintenance.md");
        }
        if (!installer.hasIndices(state.layout())) {
            throw lost(Reason.CORRUPT, "one of its NV indices was deleted");
        }
    }

    private void catchUp(Tpm tpm) throws IOException {
        long ahead = Commands.nvReadCounter(tpm, state.layout().counter())
                - state.identity().value(unconfirmed.last());
        if (ahead == 0) {
            return;
        }
        long counter = unconfirmed.last() + 1;
        Optional<Digest> message = ahead == 1 ? certifier.frozenMessage(tpm, counter) : Optional.empty();
        if (message.isPresent()) {
            append(certifier.certify(tpm, counter, message.get()));
        } else if (ahead < 0) {
            throw lost(
                    Reason.ROLLED_BACK, "the TPM is " + -ahead + " behind the journal, as after restoring a snapshot");
        } else {
            String cause =
                    state.layout().mode() == Mode.ORDERLY ? "a power failure" : "restoring the directory from a backup";
            throw lost(Reason.ROLLED_BACK, "the TPM is " + ahead + " ahead of the journal, as after " + cause);
        }
    }

    private void requireReached(KnownCounter known) throws UsigStateException {
        long epoch = state.identity().epoch();
        if (known.epoch() > epoch || (known.epoch() == epoch && known.counter() > unconfirmed.last())) {
            throw lost(
                    Reason.ROLLED_BACK,
                    "it is at counter " + unconfirmed.last() + " of generation " + epoch
                            + ", but the replica's log knows counter " + known.counter() + " of generation "
                            + known.epoch());
        }
    }

    private UsigStateException lost(Reason reason, String why) {
        return new UsigStateException(
                reason, "the USIG in " + directory + " cannot continue: " + why + ". " + NEW_GENERATION);
    }

    @Override
    public synchronized UniqueIdentifier createUi(Digest message) throws IOException {
        awaitTurn();
        if (isStopped) {
            throw new IOException("the USIG in " + directory + " is closed or has failed. Open it again");
        }
        if (unconfirmed.unconfirmed().size() >= maxUnconfirmed()) {
            throw new IllegalStateException(maxUnconfirmed() + " identifiers are unconfirmed");
        }
        isStopped = true; // Until this call succeeds.
        requireFiles();
        nextStart = System.nanoTime() + expectedUiTime().toNanos();
        // Paid first, so that a replica that keeps crashing cannot wear the chip for free.
        budget = budget.at(nowMillis()).spendOne();
        budget.write(directory, System.currentTimeMillis());
        long counter = unconfirmed.last() + 1;
        IssuedUi issued;
        deviceInUse.lock();
        try (Tpm tpm = tpms.connect(device)) {
            tpm.outlastThrottlingWhile(() -> !isClosing);
            // After TPM2_Clear, these handles may be another USIG's. One name is enough to notice that.
            if (!new Installer(tpm, directory)
                    .hasIndex(state.layout(), state.layout().counter())) {
                requireObjects(tpm);
            }
            certifier.advance(tpm, counter, message);
            issued = certifier.certify(tpm, counter, message);
        } finally {
            deviceInUse.unlock();
        }
        append(issued);

        isStopped = false;
        return issued.ui();
    }

    /** Waits for the rate limit, and for the budget if its reserve is gone. Closing ends the wait. */
    private void awaitTurn() throws InterruptedIOException {
        try {
            for (long nanos = nanosToTurn(); !isStopped && nanos > 0; nanos = nanosToTurn()) {
                TimeUnit.NANOSECONDS.timedWait(this, nanos);
            }
        } catch (InterruptedException e) {
            isStopped = true;
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for maxUisPerSecond or the write budget");
        }
    }

    private long nanosToTurn() {
        return Math.max(
                nextStart - System.nanoTime(),
                TimeUnit.MILLISECONDS.toNanos(budget.at(nowMillis()).waitMillis()));
    }

    private synchronized void append(IssuedUi issued) throws IOException {
        UnconfirmedUis longer = unconfirmed.with(issued);
        longer.write(directory, state.identity());
        unconfirmed = longer;
    }

    @Override
    public List<IssuedUi> certificatesAfter(long counter) {
        return unconfirmed.after(counter).unconfirmed();
    }

    /** The confirmation reaches the disk with the next identifier. */
    @Override
    public synchronized void confirm(long counter) {
        unconfirmed = unconfirmed.after(Math.max(counter, unconfirmed.confirmed()));
    }

    @Override
    public UsigIdentity identity() {
        return state.identity().encode();
    }

    @Override
    public UsigDurability durability() {
        return UsigDurability.DURABLE;
    }

    @Override
    public long lastCounter() {
        return unconfirmed.last();
    }

    @Override
    public long lastConfirmed() {
        return unconfirmed.confirmed();
    }

    @Override
    public int maxUnconfirmed() {
        return UnconfirmedUis.MAX_UNCONFIRMED;
    }

    @Override
    public Duration expectedUiTime() {
        return budget.settings().interval();
    }

    @Override
    public Optional<UsigBudget> budget() {
        return Optional.of(budget.at(nowMillis()).inWholeUis());
    }

    @Override
    public synchronized void reconfigure(UsigContext context) throws IOException {
        budget = budget.at(nowMillis()).with(Settings.of(context));
        budget.write(directory, System.currentTimeMillis());
    }

    /** Reads the counter, which wears nothing. That is not needed while an identifier is being made. */
    @Override
    public void inspect() throws IOException {
        requireFiles();
        if (deviceInUse.tryLock()) {
            try (Tpm tpm = tpms.connect(device)) {
                Commands.nvReadCounter(tpm, state.layout().counter());
            } finally {
                deviceInUse.unlock();
            }
        }
    }

    private void requireFiles() throws IOException {
        Path file = directory.resolve(State.FILE.name());
        if (!PrivateFiles.exists(file)) {
            throw new UsigStateException(
                    Reason.NOT_INITIALISED,
                    file + " was deleted or unmounted while its USIG was open. " + State.FILE.remedy());
        }
        lock.requireHeld();
    }

    /** An estimate from how far the counter has moved since it was defined, over all generations. */
    @Override
    public OptionalLong writes() {
        return OptionalLong.of(state.layout()
                .mode()
                .writes(Math.max(0, state.identity().value(unconfirmed.last()) - state.firstValue())));
    }

    @Override
    public void close() throws IOException {
        isClosing = true;
        synchronized (this) {
            isStopped = true;
            notifyAll();
            lock.close();
        }
    }
}
