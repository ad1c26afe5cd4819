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
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.operator.cli.CliException;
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
import picocli.CommandLine.Model.CommandSpec;

/** Takes one reconfiguration of a running cluster through its steps: plan, check, sign, submit and await. */
final class Reconfiguration {
    /** For replicas that do not answer; those that run do so at once, unless their machines are overloaded. */
    static final Duration ANSWERS = Duration.ofSeconds(5);

    /** One command at a time: a command that fails deletes its new keys, which a second one might be using. */
    private static final String LOCK = "change.lock";

    private static final long PROGRESS_MILLIS = 500;

    /** Adds what the operator has asked for to a pending reconfiguration. */
    interface Plan {
        void add(PendingChange pending) throws IOException, InterruptedException;
    }

    private final CommandSpec spec;
    private final ChangeOptions options;
    private final ClusterFolder folder;
    private final BftClient probe;
    private final ClusterConfig current;
    private final PendingChange pending;

    /** Asks the replicas, and brings the directory up to date, also with a reconfiguration whose command was interrupted. */
    private Reconfiguration(ChangeOptions options, BftClient probe, FileChannel lock)
            throws IOException, InterruptedException {
        if (lock.tryLock() == null) {
            throw CliException.failure("nothing has been changed: another command is running a reconfiguration in "
                    + options.key().path());
        }
        Map<ReplicaId, ReplicaStatus> answers = StatusProbe.ask(probe, ANSWERS);
        this.spec = options.command();
        this.options = options;
        this.folder = options.folder();
        this.probe = probe;
        this.current = probe.cluster();
        folder.keep(current);
        this.pending = new PendingChange(
                folder,
                current,
                answers,
                ClusterChange.of(current),
                new ArrayList<>(),
                new HashSet<>(),
                new Waiting(spec, options.timeout()));
    }

    /** Runs a plan, or resumes it if the same command was interrupted. Returns the new configuration, or the current one after a dry run. */
    static ClusterConfig run(ChangeOptions options, Plan plan) throws IOException, InterruptedException {
        try (BftClient probe = options.key().connectToProbe(options.command());
                FileChannel lock = openLock(options.key().path())) {
            return new Reconfiguration(options, probe, lock).startOrResume(plan);
        }
    }

    /** Applies a reconfiguration that was planned and signed earlier. */
    static void apply(ChangeOptions options, ChangeFile file) throws IOException, InterruptedException {
        SignedChange signed = file.read();
        try (BftClient probe = options.key().connectToProbe(options.command());
                FileChannel lock = openLock(options.key().path())) {
            new Reconfiguration(options, probe, lock).resume(signed, file);
        }
    }

    private ClusterConfig startOrResume(Plan plan) throws IOException, InterruptedException {
        ChangeFile file = ChangeFile.in(folder, current);
        Optional<SignedChange> sent = SentChange.of(folder, spec).recall().filter(this::isCurrent);
        if (sent.isPresent()) {
            return resume(sent.get(), file);
        }
        Optional<SignedChange> signed = prepare(plan, file);
        try {
            return signed.isPresent() ? commit(signed.get(), file) : current;
        } catch (InvocationException e) {
            if (e.reason() == Reason.REFUSED) {
                pending.discard();
            }
            throw e;
        }
    }

    private ClusterConfig resume(SignedChange signed, ChangeFile file) throws IOException, InterruptedException {
        if (signed.isInForce(current)) {
            out().println("this change is in force already (" + current.epoch() + ")");
            if (!options.isDryRun()) {
                SentChange.of(folder, spec).forget();
            }
            return current;
        }
        try {
            check(file.next(signed, current));
        } finally {
            pending.waiting().end();
        }
        return options.isDryRun() ? current : commit(signed, file);
    }

    /** Plans, checks and signs. A dry run returns nothing and, like a failure, discards the keys that the plan has created. */
    private Optional<SignedChange> prepare(Plan plan, ChangeFile file) throws IOException, InterruptedException {
        Thread ifInterrupted = new Thread(pending::discard);
        Runtime.getRuntime().addShutdownHook(ifInterrupted);
        try {
            plan.add(pending);
            ClusterConfig next = pending.change().next();
            check(next);
            if (options.isDryRun()) {
                pending.discard();
                return Optional.empty();
            }
            return Optional.of(sign(next, file));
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
    }

    private ClusterConfig commit(SignedChange signed, ChangeFile file) throws IOException, InterruptedException {
        requireSignatures(signed, file);
        // A separate client, because a reconfiguration must not be based on a configuration with this timeout.
        try (BftClient client = options.key().connect(withTimeout(current))) {
            ClusterConfig next = submit(client, signed);
            await(client, next);
            return next;
        }
    }

    private void check(ClusterConfig next) throws IOException, InterruptedException {
        Program.of(spec).requireSuitable(next);
        ChangePreflight preflight = new ChangePreflight(current, next);
        preflight.say(out());
        new Enrolments(options.key().path()).reportChange(spec, current, next, options.isForced());
        preflight.warnOfAbsent(out(), pending.answers());
        VersionPreflight.await(probe, pending, next, options.isForced());
        preflight.requireTolerance(pending.answers(), options.isForced());
        if (!options.isForced()) {
            preflight.requireNextKeys(folder, options.key().client(current), pending.provenKeys());
        }
        preflight.awaitQuorum(probe, options.isForced() ? List.of() : preflight.atRisk(folder), pending.waiting());
    }

    private SignedChange sign(ClusterConfig next, ChangeFile file) throws IOException {
        SignedChange signed = SignedChange.of(current, next, folder.signers(current));
        return isComplete(signed) ? signed : file.add(signed, current);
    }

    private void requireSignatures(SignedChange signed, ChangeFile file) {
        if (!isComplete(signed)) {
            String program = Program.of(spec).startedAs();
            throw CliException.failure("nothing has been changed yet: " + file.path() + " has "
                    + signed.signatures().size()
                    + " of the " + SignedChange.needed(current)
                    + " signatures that are needed; others add theirs with '"
                    + program + " sign DIR FILE', and '" + program + " apply DIR FILE' submits it"
                    + (current.versions().awaitsRaise()
                            ? ". If the keys are lost, restore the cluster from 'backup --stores': see docs/operate/earlier-versions.md"
                            : ""));
        }
    }

    private ClusterConfig submit(BftClient client, SignedChange signed) throws IOException, InterruptedException {
        ClusterConfig inForce = client.cluster();
        Progress progress = new Progress(spec);
        long start = System.nanoTime();
        SentChange sent = SentChange.of(folder, spec);
        sent.remember(signed);
        CompletableFuture<ClusterConfig> change = client.change(signed);
        while (!isDone(change)) {
            progress.say("waiting until it takes effect ("
                    + Seconds.show(Duration.ofSeconds((System.nanoTime() - start) / 1_000_000_000)) + ")");
        }
        progress.end();
        new WrongAnswers().warn(spec, client, inForce);
        try {
            ClusterConfig next = change.get();
            folder.keep(next);
            out().println("in force after " + Seconds.show(Duration.ofNanos(System.nanoTime() - start)) + " ("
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

    private void await(BftClient client, ClusterConfig next) throws IOException, InterruptedException {
        ChangePreflight preflight = new ChangePreflight(current, next);
        if (preflight.admitsOthers(folder)) {
            out().println("a party that joins by its card needs "
                    + Text.escape(
                            String.join(" and ", Fingerprint.files(options.key().path()))) + ", and the fingerprint "
                    + Fingerprint.of(next, options.key().path()));
        }
        if (preflight.keepsClient(folder, options.key().client(current))) {
            new ChangeOutcome(current, next, pending.answers().keySet())
                    .await(client, new Waiting(spec, options.timeout()));
        } else {
            out().println(
                            "this directory's client has lost access, so check with 'status' elsewhere that all replicas answer");
        }
    }

    private boolean isComplete(SignedChange signed) {
        return signed.signatures().size() >= SignedChange.needed(current);
    }

    /** Whether no other change has overtaken it. */
    private boolean isCurrent(SignedChange change) {
        try {
            change.verify(current);
            return true;
        } catch (IllegalArgumentException | ConfigException e) {
            return change.isInForce(current);
        }
    }

    private ClusterConfig withTimeout(ClusterConfig config) {
        int millis =
                (int) Math.max(options.timeout().toMillis(), config.limits().get(Limit.CLIENT_TIMEOUT));
        return config.withLimits(config.limits().with(Limit.CLIENT_TIMEOUT, millis));
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }

    private static FileChannel openLock(Path dir) throws IOException {
        Path file = dir.resolve(LOCK);
        FileChannel.open(file, CREATE, WRITE).close();
        PrivateFiles.giveToFolderOwner(file);
        return FileChannel.open(file, WRITE);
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
