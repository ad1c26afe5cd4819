package dev.quorate.usig.tpm;

import dev.quorate.crypto.files.DirectoryLock;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.usig.KnownCounter;
import dev.quorate.usig.Usig;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigEnrolment;
import dev.quorate.usig.UsigIdentity;
import dev.quorate.usig.UsigProvider;
import dev.quorate.usig.UsigStateException;
import dev.quorate.usig.UsigStateException.Reason;
import dev.quorate.usig.UsigVerifier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The USIG {@code tpm}. The file {@code device} in a USIG's directory names its TPM. If that file is missing, {@link #init} and
 * {@link #renew} write it from the environment variable {@code QUORATE_TPM}, or else name {@code /dev/tpmrm0}.
 *
 * <p>docs/reference/usig-settings.md lists the settings: the kind of counter, and the write budget that limits wear.
 */
public final class TpmUsigProvider implements UsigProvider {
    static final String NAME = "tpm";

    private final Tpms tpms;

    public TpmUsigProvider() {
        this(Tpms.ofThisMachine());
    }

    TpmUsigProvider(Tpms tpms) {
        this.tpms = tpms;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public UsigIdentity init(UsigContext context, long epoch) throws IOException {
        return begin(context, epoch, directory -> {
            Optional<State> before = State.read(directory);
            if (before.filter(State::isReady).isPresent()) {
                throw new UsigStateException(
                        Reason.ALREADY_INITIALISED,
                        "there is already a USIG in " + directory + ". Use it, or delete it with 'kv usig remove'");
            }
            return before;
        });
    }

    /** Keeps the key if the TPM still has it. Otherwise the identity has a new key, which {@link #mayFollow} refuses. */
    @Override
    public UsigIdentity renew(UsigContext context, long epoch) throws IOException {
        return begin(context, epoch, directory -> {
            // Damage is not ignored: a new state would lose the key that the other replicas know.
            Optional<State> before = State.read(directory);
            if (before.filter(state -> state.isReady() && state.identity().epoch() >= epoch)
                    .isPresent()) {
                throw new IllegalArgumentException(
                        "the USIG in " + directory + " has already reached generation " + epoch);
            }
            return before;
        });
    }

    /** Reads a directory's state, and throws if no generation may begin there. */
    private interface Precondition {
        Optional<State> check(Path directory) throws IOException;
    }

    private UsigIdentity begin(UsigContext context, long epoch, Precondition precondition) throws IOException {
        Mode mode = Settings.of(context).mode();
        if (epoch < 0) {
            throw new IllegalArgumentException("generation " + epoch);
        }
        Path directory = context.directory();
        PrivateFiles.createDirectory(directory);
        DirectoryLock lock = lock(directory);
        try (lock) {
            Optional<State> before = precondition.check(directory);
            try (Tpm tpm = tpms.chooseFor(directory)) {
                return new Installer(tpm, directory)
                        .begin(before, mode, epoch)
                        .identity()
                        .encode();
            }
        }
    }

    @Override
    public Usig open(UsigContext context, Optional<KnownCounter> known) throws IOException {
        Settings settings = Settings.of(context);
        State.require(context.directory()); // Leaves no lock file where there is no USIG.
        DirectoryLock lock = lock(context.directory());
        try {
            return TpmUsig.open(tpms, context.directory(), settings, lock, known);
        } catch (IOException | RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    @Override
    public UsigVerifier verifier(UsigContext context, UsigIdentity identity) {
        Mode mode = Settings.of(context).mode();
        TpmIdentity decoded = TpmIdentity.of(identity);
        if (decoded.layout().mode() != mode) {
            throw new IllegalArgumentException("this USIG has the counter '"
                    + decoded.layout().mode().setting() + "', but the cluster's usigSettings ask for '" + mode.setting()
                    + "'. Make it again with those settings");
        }
        return new TpmVerifier(decoded);
    }

    /** Other handles and any base are safe under the same key and mode, because verifiers derive the indices' names. */
    @Override
    public boolean mayFollow(UsigContext context, UsigIdentity before, UsigIdentity now) {
        try {
            Layout old = TpmIdentity.of(before).layout();
            Layout next = TpmIdentity.of(now).layout();
            return old.key().equals(next.key()) && old.mode() == next.mode();
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    @Override
    public List<String> changeableSettings() {
        return Settings.CHANGEABLE;
    }

    @Override
    public List<String> describe(UsigContext context) throws IOException {
        List<String> lines = new ArrayList<>();
        if (DeviceFile.exists(context.directory())) {
            lines.add("The USIG is in the TPM at " + DeviceFile.read(context.directory())
                    + ". The environment variable " + DeviceFile.VARIABLE + " chooses the TPM of a new USIG.");
        }
        lines.addAll(Settings.of(context).describe());
        return lines;
    }

    @Override
    public Optional<UsigEnrolment> enrolment() {
        return Optional.of(new TpmEnrolment(tpms));
    }

    @Override
    public List<String> remove(UsigContext context) throws IOException {
        Settings.of(context);
        Path directory = context.directory();
        if (State.read(directory).isEmpty()) {
            return List.of();
        }
        DirectoryLock lock = lock(directory);
        try (lock;
                Tpm tpm = tpms.of(directory)) {
            Optional<State> state = State.read(directory);
            List<String> lines = state.isPresent() ? new Installer(tpm, directory).delete(state.get()) : List.of();
            UnconfirmedUis.FILE.delete(directory);
            Budget.FILE.delete(directory);
            Endorsement.FILE.delete(directory);
            State.FILE.delete(directory);
            return lines.isEmpty() ? List.of("The TPM at " + tpm.device() + " holds nothing of this USIG.") : lines;
        }
    }

    private static DirectoryLock lock(Path directory) throws IOException {
        return DirectoryLock.take(
                directory,
                "lock",
                holder -> new UsigStateException(
                        Reason.IN_USE, holder + " has the USIG in " + directory + " open. Stop it first"));
    }
}
