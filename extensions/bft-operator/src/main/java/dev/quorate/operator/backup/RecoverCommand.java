package dev.quorate.operator.backup;

import dev.quorate.core.Card;
import dev.quorate.core.ChangedResults;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Decision;
import dev.quorate.core.Fingerprint;
import dev.quorate.core.NamedCall;
import dev.quorate.core.NumberRanges;
import dev.quorate.core.Recovery;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SignedChange;
import dev.quorate.crypto.files.DurableWrite;
import dev.quorate.operator.change.ChangeFile;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.FingerprintArgument;
import dev.quorate.operator.cli.ParsedArgument;
import dev.quorate.operator.cli.Pipes;
import dev.quorate.operator.cli.Program;
import dev.quorate.operator.cli.Progress;
import dev.quorate.operator.cli.Text;
import dev.quorate.operator.inspect.StrictOption;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code recover}. */
@Command(
        name = "recover",
        description = {
            "Recover from a poison request that made replicas halt, hang or diverge:"
                    + " replay the log with this program's service, skipping the refused calls.",
            "First stop all replicas and exchange the files from 'backup --stores'."
                    + " This command lists the results that change, and signs the decision with the administrator keys in DIR.",
            "Once the decision has enough signatures, the command applies it to the"
                    + " replicas in DIR, which you can then start. While signatures are missing, the exit code is 1."
        })
public final class RecoverCommand implements Callable<Integer> {
    private static final long SLOW_CALL_SECONDS = 5;

    private final Optional<Supplier<? extends ReplicatedService>> service;

    @Spec
    private CommandSpec spec;

    @Parameters(index = "0", paramLabel = "DIR", description = "Your cluster directory.")
    private Path path;

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "FILE",
            description = "The backups of all stores, and the decisions that other administrators have signed.")
    private List<Path> files;

    @Option(
            names = "--refuse",
            paramLabel = "CLIENT@POSITION",
            split = ",",
            converter = Calls.class,
            description = "Refuse a client's calls at a position, as in 3@17, or at several, as in 3@17-20 and 3@17-.")
    private List<Decision.Refusal> refusals = List.of();

    @Option(
            names = "--revoke",
            paramLabel = "CLIENTS",
            converter = ChangesOption.Numbers.class,
            description = "Revoke these clients, as in 3 or 3,5.")
    private NumberRanges revoked = NumberRanges.NONE;

    @Option(names = "--up-to", paramLabel = "POSITION", description = "Discard the batches after this position.")
    private Long upTo;

    @Mixin
    private ChangesOption consent;

    @Mixin
    private StrictOption strict;

    @Option(
            names = "--fingerprint",
            paramLabel = "HEX",
            converter = FingerprintArgument.class,
            preprocessor = FingerprintArgument.Groups.class,
            description = "Sign the decision that has this fingerprint, even if it goes beyond your options.")
    private Fingerprint fingerprint;

    @Option(names = "--dry-run", description = "Show what would happen, without signing or changing anything.")
    private boolean dryRun;

    private Progress progress;

    /** Reads what {@code --refuse} names. */
    static final class Calls implements ParsedArgument<Decision.Refusal> {
        @Override
        public Decision.Refusal parse(String text) {
            return Decision.Refusal.parse(text);
        }
    }

    /** Takes the service from the {@link Program}. */
    public RecoverCommand() {
        this.service = Optional.empty();
    }

    public RecoverCommand(Supplier<? extends ReplicatedService> service) {
        this.service = Optional.of(service);
    }

    /** Carries out a decision for the replicas in a directory, and signs nothing. For a command that starts a replica next. */
    public void carryOut(CommandSpec command, Path folder, List<Path> files) throws IOException {
        spec = command;
        path = folder;
        ClusterConfig inForce = Program.of(spec).config(folder);
        try (Pipes pipes = new Pipes(folder)) {
            carryOut(Inbox.of(pipes.asFiles(files), inForce), inForce);
        }
    }

    private void carryOut(Inbox inbox, ClusterConfig inForce) throws IOException {
        Decision given = inbox.decision().orElseThrow(() -> CliException.mistake("pass the signed decision files too"));
        if (isPast(given, inForce)) {
            // A supervisor repeats the command, also after further epochs have ended.
            spec.commandLine()
                    .getOut()
                    .println("The decision is not carried out again: the cluster is in " + inForce.epoch()
                            + " already.");
            return;
        } else if (!isComplete(given, inForce)) {
            throw CliException.mistake(signatures(given, inForce) + ": pass the other administrators' files too");
        }
        try (Recovery recovery = open(inbox)) {
            execute(recovery, inbox, inForce);
            warnOfOthers(recovery.carryOut(given), inForce);
        }
    }

    private static boolean isPast(Decision decision, ClusterConfig inForce) {
        return !decision.end().isAfter(inForce.epoch().begin());
    }

    /** The files that the parties have exchanged. */
    private record Inbox(List<Path> backups, Optional<Decision> decision) {
        static Inbox of(List<Path> files, ClusterConfig inForce) throws IOException {
            List<Path> backups = new ArrayList<>();
            Optional<Decision> all = Optional.empty();
            for (Path file : files) {
                Optional<Decision> one = new ChangeFile(file).decision();
                // The administrators of a past decision may have changed since, and no command acts on one.
                one.filter(decision -> !isPast(decision, inForce))
                        .ifPresent(decision -> new ChangeFile(file).requireGenuine(decision.signed(), inForce));
                if (one.isEmpty()) {
                    backups.add(file);
                } else if (all.isEmpty()) {
                    all = one;
                } else if (all.get().fingerprint().equals(one.get().fingerprint())) {
                    all = Optional.of(all.get().with(one.get().signed()));
                } else {
                    throw CliException.mistake(
                            file
                                    + " holds a different decision from the preceding files. Agree on one, and have the other administrators pass its file");
                }
            }
            return new Inbox(backups, all);
        }
    }

    @Override
    public Integer call() throws IOException {
        if (upTo != null && upTo < 0) {
            throw CliException.mistake("positions must not be negative");
        }
        ClusterConfig inForce = Program.of(spec).config(path);
        try (Pipes pipes = new Pipes(path)) {
            recover(Inbox.of(pipes.asFiles(files), inForce), inForce);
        }
        return 0;
    }

    private void recover(Inbox inbox, ClusterConfig inForce) throws IOException {
        inbox.decision().ifPresent(given -> given.next(inForce));
        try (Recovery recovery = open(inbox)) {
            recovery.acceptDoubts(strict.refusingOrWarning(spec.commandLine().getOut()));
            Decision decision = execute(recovery, inbox, inForce);
            if (fingerprint != null && !fingerprint.equals(decision.fingerprint())) {
                throw CliException.failure("nothing has been signed: the decision does not match --fingerprint."
                        + " Compare your files with those of the other parties");
            }
            if (dryRun) {
                return;
            }
            if (!isComplete(decision, inForce)) {
                if (fingerprint == null && !recovery.followsFrom(typed())) {
                    throw notNamed(decision);
                }
                decision = sign(decision, inForce, recovery.changes());
            }
            if (!isComplete(decision, inForce)) {
                throw CliException.failure("no store has been changed yet: " + signatures(decision, inForce)
                        + ". Run this command again with the other administrators' files");
            }
            List<Integer> bound = recovery.carryOut(decision);
            warnOfOthers(bound, inForce);
            explain(bound);
        }
    }

    /** Names the directory's replicas that are not among {@code bound}. */
    private void warnOfOthers(List<Integer> bound, ClusterConfig inForce) throws IOException {
        for (int number : new ClusterFolder(path).numbersOfKeys(Card.Role.REPLICA)) {
            if (inForce.replicaNumbered(number).isPresent() && !bound.contains(number)) {
                Program.warn(
                        spec,
                        "the decision was not carried out for replica " + number
                                + ", because its store is missing or has lost votes. A quorum of other replicas has to carry it out. This one then rejoins");
            }
        }
    }

    private Recovery open(Inbox inbox) throws IOException {
        ReplicatedService code = service.isPresent()
                ? service.get().get()
                : Program.of(spec)
                        .service(path)
                        .orElseThrow(
                                () -> CliException.mistake(
                                        "a recovery executes operations, but this program has no service: add the commands to your own with OperatorCommand.addTo(program, service)"));
        progress = new Progress(spec);
        try {
            return Recovery.of(new ClusterFolder(path), inbox.backups(), code, progress.throttled());
        } finally {
            progress.end();
        }
    }

    /** Executes the log, and says what the decision does. */
    private Decision execute(Recovery recovery, Inbox inbox, ClusterConfig inForce) throws IOException {
        Decision.Terms terms = typed();
        inbox.decision().ifPresent(given -> requireSame(terms, given.terms()));
        ScheduledExecutorService watch = watchForHangs(recovery);
        Decision decision;
        try {
            if (inbox.decision().isPresent()) {
                decision = inbox.decision().get();
                recovery.check(decision);
            } else {
                decision = recovery.propose(terms);
            }
        } finally {
            watch.shutdownNow();
            progress.end();
        }
        PrintWriter out = spec.commandLine().getOut();
        ChangeFile.describe(decision, inForce, out);
        listRefused(recovery, decision, out);
        ChangesOption.list(recovery.changes(), out);
        ChangesOption.listUnrecorded(recovery.unrecorded(), out);
        if (inbox.backups().size() < inForce.n()) {
            out.println("Only the backups of all " + inForce.n() + " stores are sure to record every result.");
        }
        return decision;
    }

    private Decision.Terms typed() {
        return new Decision.Terms(refusals, revoked, Optional.ofNullable(upTo).map(SequenceNumber::new));
    }

    private static void listRefused(Recovery recovery, Decision decision, PrintWriter out) {
        List<NamedCall> refused = recovery.refused();
        out.println(refused.isEmpty() ? "No call in the log is refused." : "These calls in the log do not run:");
        refused.stream()
                .collect(Collectors.groupingBy(call -> call, LinkedHashMap::new, Collectors.counting()))
                .forEach((call, times) -> out.println("  " + call + (times == 1 ? "" : " (" + times + " times)")));
        if (!recovery.repeated().isEmpty()) {
            out.println("Of those, these reuse an idempotency key, and keep its earlier outcome:");
            recovery.repeated().stream().distinct().forEach(call -> out.println("  " + call));
        }
        long checkpoint = recovery.checkpoint().value();
        if (checkpoint > 0 && decision.terms().refusals().stream().anyMatch(calls -> calls.from() <= checkpoint)) {
            out.println(
                    "All calls up to position " + checkpoint + " stay, because the stable checkpoint includes them.");
        }
    }

    private static void requireSame(Decision.Terms typed, Decision.Terms signed) {
        boolean isSame = typed.refusals().equals(signed.refusals())
                && typed.revoked().equals(signed.revoked())
                && (typed.upTo().isEmpty() || typed.upTo().equals(signed.upTo()));
        if (!typed.equals(Decision.Terms.NONE) && !isSame) {
            throw CliException.mistake("the options differ from the decision in the files: leave out one or the other");
        }
    }

    private ScheduledExecutorService watchForHangs(Recovery recovery) {
        ScheduledExecutorService watch = Executors.newSingleThreadScheduledExecutor();
        AtomicReference<Optional<NamedCall>> before = new AtomicReference<>(Optional.empty());
        var _ = watch.scheduleWithFixedDelay(
                () -> {
                    Optional<NamedCall> now = recovery.runningCall();
                    if (now.isPresent() && now.equals(before.getAndSet(now))) {
                        spec.commandLine()
                                .getErr()
                                .printf(
                                        "The service is still in %s. If that does not end, press Ctrl-C, and add --refuse %d@%d%n",
                                        now.get(),
                                        now.get().client().value(),
                                        now.get().position().value());
                    }
                },
                1,
                SLOW_CALL_SECONDS,
                TimeUnit.SECONDS);
        return watch;
    }

    private Decision sign(Decision decision, ClusterConfig inForce, ChangedResults changes) throws IOException {

        if (!consent.accepted().containsAll(changes.positions())) {
            throw ChangesOption.missing(changes);
        }
        decision.requireCanonical(inForce);
        SignedChange own = decision.signed().signedBy(inForce, new ClusterFolder(path).signers(inForce));
        Decision signed = decision.with(own);
        // Each administrator's file has another name, so that all fit into one directory.
        String signer = own.signatures().isEmpty()
                ? "unsigned"
                : "admin-" + own.signatures().firstKey();
        Path file = path.resolve("epoch-" + inForce.epoch().number() + "-" + signer + ".decision");
        DurableWrite.FOLDER_FILE.replace(file, signed.signed().encode().toArray());
        spec.commandLine().getOut().println("Wrote " + Text.quote(file) + ". Send it to all parties.");
        return signed;
    }

    /** A decision may lie among the backups unnoticed, so nobody signs what they have not typed. */
    private CliException notNamed(Decision decision) {
        Decision.Terms terms = decision.terms();
        String options =
                terms.refusals().stream().map(calls -> " --refuse " + calls).collect(Collectors.joining())
                        + (terms.revoked().isEmpty() ? "" : " --revoke " + terms.revoked());
        boolean lacksOptions = refusals.isEmpty() && revoked.isEmpty() && !options.isEmpty();
        return CliException.failure(
                "nothing has been signed: the decision in the files "
                        + (lacksOptions
                                ? "refuses calls or revokes clients. If you agree, add" + options
                                : "discards batches, or differs from your cluster.yaml, as shown above."
                                        + " If you agree, confirm its fingerprint with the other parties, and pass it with --fingerprint"));
    }

    private static boolean isComplete(Decision decision, ClusterConfig inForce) {
        return decision.signed().signatures().size() >= SignedChange.needed(inForce);
    }

    private static String signatures(Decision decision, ClusterConfig inForce) {
        return "the decision has " + decision.signed().signatures().size() + " of the " + SignedChange.needed(inForce)
                + " signatures that it needs";
    }

    private void explain(List<Integer> replicas) {
        PrintWriter out = spec.commandLine().getOut();
        if (replicas.isEmpty()) {
            out.println(
                    "The decision is complete. This directory has no intact store, so the other parties have to carry it out.");
            return;
        }
        out.println("The decision is carried out. The cluster goes on once a quorum of replicas has done this. Start:");
        replicas.forEach(number ->
                out.println("  " + Program.of(spec).startCommand(path, number).orElse("replica " + number)));
    }
}
