package dev.quorate.operator.change;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Fingerprint;
import dev.quorate.core.InvocationException;
import dev.quorate.core.InvocationException.Reason;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.SignedChange;
import dev.quorate.crypto.PrivateFiles;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.ClientKey;
import dev.quorate.operator.cli.Program;
import dev.quorate.operator.cli.Progress;
import dev.quorate.operator.cli.Seconds;
import dev.quorate.operator.cli.StatusProbe;
import dev.quorate.operator.cli.Text;
import dev.quorate.operator.cli.Waiting;
import dev.quorate.operator.cli.WrongAnswers;
import dev.quorate.operator.usig.Enrolments;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** What all commands have in common that change a running cluster: they say what will happen, and wait until it has. */
class ChangeOptions {
    /** For replicas that do not answer; those that run do so at once, unless their machines are overloaded. */
    static final Duration ANSWERS = Duration.ofSeconds(5);

    /** One command at a time: a command that fails deletes its new keys, which a second one might be using. */
    private static final String LOCK = "change.lock";

    private static final long PROGRESS_MILLIS = 500;

    @Mixin
    private ClientKey key;

    @Option(names = "--dry-run", description = "Say what would happen, and change nothing.")
    private boolean dryRun;

    @Option(
            names = {"--wait", "--timeout"},
            paramLabel = "SECONDS",
            defaultValue = "60",
            converter = Seconds.class,
            description =
                    "How long to wait for replicas, before, during and after the change (default: ${DEFAULT-VALUE}).")
    private Duration wait;

    /** For the commands that can replace a replica, or lock somebody out. */
    static final class Risky extends ChangeOptions {
        @Option(
                names = "--force",
                description =
                        "Go on although one more fault, or a wrong key or address, could stop the cluster for good.")
        private boolean force;

        @Override
        boolean isForced() {
            return force;
        }
    }

    /** Adds to a change what was typed. */
    interface Plan {
        void add(PendingChange pending) throws IOException, InterruptedException;
    }

    boolean isForced() {
        return false;
    }

    boolean isDryRun() {
        return dryRun;
    }

    ClusterFolder folder() {
        return new ClusterFolder(key.path());
    }

    /** Makes a change, has the keys in the folder sign it, and waits until it has {@linkplain ChangeOutcome succeeded}. Returns the new configuration, or the current one after a dry run. */
    ClusterConfig carryOut(CommandSpec spec, Plan plan) throws IOException, InterruptedException {
        try (BftClient client = key.connectToProbe(spec);
                FileChannel lock = openLock()) {
            PendingChange pending = begin(spec, client, lock);
            ClusterConfig inForce = pending.inForce();
            Optional<SignedChange> sent =
                    SentChange.of(folder(), spec).recall().filter(change -> isCurrent(change, inForce));
            if (sent.isPresent()) {
                return carryOut(spec, client, pending, sent.get(), ChangeFile.in(folder(), inForce));
            }
            ChangeFile file = ChangeFile.in(folder(), inForce);
            Thread ifInterrupted = new Thread(pending::discard);
            Runtime.getRuntime().addShutdownHook(ifInterrupted);
            SignedChange signed;
            try {
                plan.add(pending);
                ClusterConfig next = pending.change().next();
                check(spec, client, pending, next);
                if (dryRun) {
                    pending.discard();
                    return inForce;
                }
                signed = SignedChange.of(inForce, next, folder().signers(inForce));
                if (!isComplete(signed, inForce)) {
                    signed = file.add(signed, inForce);
                }
            } catch (IllegalArgumentException e) {
                pending.discard();
                throw CliException.mistake(e.getMessage(), e);
            } catch (IOException | ConfigException | CliException e) {
                pending.discard();
                throw e;
            } finally {
                pending.waiting().end();
                Runtime.getRuntime().removeShutdownHook(ifInterrupted);
            }
            requireSignatures(spec, inForce, signed, file);
            try {
                return carryOut(spec, pending, signed);
            } catch (InvocationException e) {
                if (e.reason() == Reason.REFUSED) {
                    pending.discard();
                }
                throw e;
            }
        }
    }

    /** Carries out a change that was made and signed before. */
    ClusterConfig carryOut(CommandSpec spec, ChangeFile file) throws IOException, InterruptedException {
        SignedChange signed = file.read();
        try (BftClient client = key.connectToProbe(spec);
                FileChannel lock = openLock()) {
            return carryOut(spec, client, begin(spec, client, lock), signed, file);
        }
    }

    private ClusterConfig carryOut(
            CommandSpec spec, BftClient client, PendingChange pending, SignedChange signed, ChangeFile file)
            throws IOException, InterruptedException {
        if (signed.isInForce(pending.inForce())) {
            spec.commandLine()
                    .getOut()
                    .println("this change is in force already ("
                            + pending.inForce().epoch() + ")");
            if (!dryRun) {
                SentChange.of(folder(), spec).forget();
            }
            return pending.inForce();
        }
        try {
            check(spec, client, pending, file.next(signed, pending.inForce()));
        } finally {
            pending.waiting().end();
        }
        if (dryRun) {
            return pending.inForce();
        }
        requireSignatures(spec, pending.inForce(), signed, file);
        return carryOut(spec, pending, signed);
    }

    /** Whether no other change has overtaken it. */
    private static boolean isCurrent(SignedChange change, ClusterConfig inForce) {
        try {
            change.verify(inForce);
            return true;
        } catch (IllegalArgumentException | ConfigException e) {
            return change.isInForce(inForce);
        }
    }

    private FileChannel openLock() throws IOException {
        Path file = key.path().resolve(LOCK);
        FileChannel.open(file, CREATE, WRITE).close();
        PrivateFiles.giveToFolderOwner(file);
        return FileChannel.open(file, WRITE);
    }

    /** Asks the replicas. The folder learns of changes that it has missed, also of one whose command was interrupted. */
    private PendingChange begin(CommandSpec spec, BftClient client, FileChannel lock)
            throws IOException, InterruptedException {
        if (lock.tryLock() == null) {
            throw CliException.failure("nothing has been changed: another command is making a change in " + key.path());
        }
        Map<ReplicaId, ReplicaStatus> answers = StatusProbe.ask(client, ANSWERS);
        ClusterConfig inForce = client.cluster();
        folder().keep(inForce);
        return new PendingChange(
                folder(),
                inForce,
                answers,
                ClusterChange.of(inForce),
                new ArrayList<>(),
                new HashSet<>(),
                new Waiting(spec, wait));
    }

    private void check(CommandSpec spec, BftClient client, PendingChange pending, ClusterConfig next)
            throws IOException, InterruptedException {
        Program.of(spec).requireSuitable(next);
        ChangePreflight preflight = new ChangePreflight(pending.inForce(), next);
        preflight.say(spec.commandLine().getOut());
        new Enrolments(key.path()).reportChange(spec, pending.inForce(), next);
        preflight.warnOfAbsent(spec.commandLine().getOut(), pending.answers());
        VersionPreflight.await(client, pending, next, isForced());
        preflight.requireTolerance(pending.answers(), isForced());
        if (!isForced()) {
            preflight.requireNextKeys(folder(), key.client(pending.inForce()), pending.provenKeys());
        }
        preflight.awaitQuorum(client, isForced() ? List.of() : preflight.atRisk(folder()), pending.waiting());
    }

    private static boolean isComplete(SignedChange signed, ClusterConfig inForce) {
        return signed.signatures().size() >= SignedChange.needed(inForce);
    }

    /** Whoever lacks keys leaves the change to others. */
    private static void requireSignatures(
            CommandSpec spec, ClusterConfig inForce, SignedChange signed, ChangeFile file) {
        if (!isComplete(signed, inForce)) {
            String program = Program.of(spec).startedAs();
            throw CliException.failure("nothing has been changed yet: " + file.path() + " has "
                    + signed.signatures().size()
                    + " of the " + SignedChange.needed(inForce)
                    + " signatures that are needed; others add theirs with '"
                    + program + " sign DIR FILE', and '" + program + " apply DIR FILE' carries it out");
        }
    }

    private ClusterConfig carryOut(CommandSpec spec, PendingChange pending, SignedChange signed)
            throws IOException, InterruptedException {
        ClusterConfig before = pending.inForce();
        // A client of its own, because a change must not be based on a configuration with this timeout.
        try (BftClient client = key.connect(withTimeout(before))) {
            ClusterConfig next = submit(spec, client, signed);
            PrintWriter out = spec.commandLine().getOut();
            ChangePreflight preflight = new ChangePreflight(before, next);
            if (preflight.admitsOthers(folder())) {
                out.println("a party that joins by its card needs "
                        + Text.escape(String.join(" and ", Fingerprint.files(key.path()))) + ", and the fingerprint "
                        + Fingerprint.of(next, key.path()));
            }
            if (preflight.keepsClient(folder(), key.client(before))) {
                new ChangeOutcome(before, next, pending.answers().keySet()).await(client, new Waiting(spec, wait));
            } else {
                out.println(
                        "this folder's client has lost access, so check with 'status' elsewhere that all replicas answer");
            }
            return next;
        }
    }

    private ClusterConfig withTimeout(ClusterConfig config) {
        int millis = (int) Math.max(wait.toMillis(), config.limits().get(Limit.CLIENT_TIMEOUT));
        return config.withLimits(config.limits().with(Limit.CLIENT_TIMEOUT, millis));
    }

    private ClusterConfig submit(CommandSpec spec, BftClient client, SignedChange signed)
            throws IOException, InterruptedException {
        ClusterConfig inForce = client.cluster();
        Progress progress = new Progress(spec);
        long start = System.nanoTime();
        SentChange sent = SentChange.of(folder(), spec);
        sent.remember(signed);
        CompletableFuture<ClusterConfig> change = client.change(signed);
        while (!isDone(change)) {
            progress.say("waiting until it is in force ("
                    + Seconds.show(Duration.ofSeconds((System.nanoTime() - start) / 1_000_000_000)) + ")");
        }
        progress.end();
        new WrongAnswers().warn(spec, client, inForce);
        try {
            ClusterConfig next = change.get();
            folder().keep(next);
            spec.commandLine()
                    .getOut()
                    .println("in force after " + Seconds.show(Duration.ofNanos(System.nanoTime() - start)) + " ("
                            + next.epoch() + ")");
            sent.forget();
            return next;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof InvocationException failure && failure.reason() == Reason.REFUSED) {
                sent.forget();
            }
            throw e.getCause() instanceof InvocationException failure ? failure : new IllegalStateException(e);
        }
    }

    private static boolean isDone(CompletableFuture<?> change) throws InterruptedException {
        try {
            change.get(PROGRESS_MILLIS, TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            return true;
        }
    }
}
