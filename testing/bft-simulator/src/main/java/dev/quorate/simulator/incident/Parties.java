package dev.quorate.simulator.incident;

import dev.quorate.core.ChangedResults;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Decision;
import dev.quorate.core.Identity;
import dev.quorate.core.InvalidBackupException;
import dev.quorate.core.NumberRanges;
import dev.quorate.core.Recovery;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SignedChange;
import dev.quorate.core.backup.BackupSet;
import dev.quorate.core.backup.Seeding;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.disk.PowerFailure;
import dev.quorate.simulator.disk.SimulatedDisk;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.kernel.SeededSecureRandom;
import dev.quorate.simulator.node.SimReplica;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.observation.Situation;
import dev.quorate.simulator.observation.Violation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** What the parties do with their backups: they choose terms, and recover or restore with production's code. */
public final class Parties {
    private final World world;
    private final Workstation station;
    private final Exchange exchange;
    private final FlawedCode code;
    private final Randomness random;
    private final ClusterConfig config;

    /** The positions of the bad calls in the log. */
    private List<Long> bad = List.of();

    /** Empty unless the log has a batch with a time in the future, which has to be given up. */
    private Optional<SequenceNumber> lastInTime = Optional.empty();

    private Revision revision = Revision.NONE;

    /** A new cluster, whose stores are in the folder. */
    public record Restored(ClusterConfig config, ClusterFolder folder) {}

    public Parties(World world, Workstation station, Exchange exchange, FlawedCode code) {
        this.world = world;
        this.station = station;
        this.exchange = exchange;
        this.code = code;
        this.random = world.seed().stream("parties");
        this.config = exchange.config();
    }

    /** A dry run finds the bad calls. The parties may leave out a file that alone claims a result. */
    public void examine() throws IOException {
        BackupSet files = exchange.merged();
        lastInTime =
                files.firstInFuture(files.position(), station.wallClockMillis()).map(at -> at.plus(-1));
        ClusterFolder folder = station.folder(config);
        ChangedResults changes;
        try {
            changes = station.run(progress -> {
                try (Recovery recovery = Recovery.of(
                        folder, exchange.files(), code.reference(Revision.NONE::refuses), progress, station)) {
                    recovery.propose(new Decision.Terms(List.of(), NumberRanges.NONE, lastInTime));
                    return recovery.changes();
                }
            });
        } catch (InvalidBackupException | ConfigException e) {
            if (!exchange.leaveOutLie()) {
                throw e;
            }
            examine();
            return;
        }
        bad = station.replayed().stream()
                .filter(batch -> batch.given().stream().anyMatch(FlawedCode::isBad)
                        && batch.sequenceNumber().isAfter(files.stable()))
                .map(batch -> batch.sequenceNumber().value())
                .toList();
        if (exchange.exposesLie(changes)) {
            world.note(Situation.LYING_BACKUP_NAMED, "operator", "finds results that only one file records");
            if (random.chance(0.5) && exchange.leaveOutLie()) {
                examine();
            }
        }
    }

    /** A position before the first poison request. */
    private Optional<SequenceNumber> earlierEnd(BackupSet files) {
        long latest =
                Math.min(lastInTime.orElse(files.position()).value(), bad.isEmpty() ? Long.MAX_VALUE : bad.get(0) - 1);
        return Optional.of(new SequenceNumber(random.between(files.stable().value(), latest)));
    }

    /** Chooses terms, corrects the code unless the terms keep the poison request away for good, and has a quorum sign. */
    public Decision decide(Incident incident, boolean mayRevoke) throws IOException {
        BackupSet files = exchange.merged();
        boolean givesUp = random.chance(0.4);
        boolean refuses = !bad.isEmpty() && random.chance(givesUp ? 0.2 : 0.7);
        boolean revokes = mayRevoke && random.chance(0.2);
        Decision.Terms terms = new Decision.Terms(
                refuses ? refusals() : List.of(),
                revokes ? NumberRanges.NONE.with(LongStream.of(Incident.CULPRIT.value())) : NumberRanges.NONE,
                givesUp ? earlierEnd(files) : lastInTime);
        boolean leavesOutBadCall = !bad.isEmpty() && (givesUp || refuses);
        if (!leavesOutBadCall || !(revokes || incident.isBadCallKeyed()) || random.chance(0.5)) {
            code.correctAfter(files.stable());
        }
        ClusterFolder folder = station.folder(config);
        Decision decision = station.run(progress -> {
            try (Recovery recovery = Recovery.of(folder, exchange.files(), code.deployed(), progress, station)) {
                Decision proposed = recovery.propose(terms);
                revision = new Revision(
                        files.checkpoint(), station.replayed(), terms, proposed.changes(), recovery.unrecorded());
                checkRecord(proposed.next(config), exchange.invented(recovery.changes(), files.stable()));
                return proposed;
            }
        });
        world.note("decision", "operator", "decides " + terms + ", with changes at [" + decision.changes() + "]");
        reachIf(leavesOutBadCall && incident.isBadCallKeyed(), Situation.KEYED_CALL_REFUSED);
        reachIf(givesUp && !decision.changes().isEmpty(), Situation.RESULTS_GIVEN_UP);
        reachIf(revokes, Situation.DECISION_REVOKES);
        List<Identity> signers = random.shuffled(world.members().replicas()).subList(0, SignedChange.needed(config));
        return decision.with(decision.signed().signedBy(config, signers));
    }

    /**
     * Checkers believe every result up to the recorded checkpoint.
     *
     * @param invented the listed changes whose earlier results no replica has had
     */
    private void checkRecord(ClusterConfig next, Set<SequenceNumber> invented) {
        SequenceNumber lastUnchanged = revision.lastUnchanged(invented);
        long believed = next.recoveries()
                .checkpoint(config.epoch().number())
                .map(SequenceNumber::value)
                .orElse(Long.MAX_VALUE);
        if (believed > lastUnchanged.value()) {
            world.violated(
                    new Violation("recorded recovery", next.recoveries() + " hides changes after " + lastUnchanged));
        }
    }

    private List<Decision.Refusal> refusals() {
        return random.chance(0.5)
                ? List.of(new Decision.Refusal(Incident.CULPRIT, bad.get(0), Long.MAX_VALUE))
                : bad.stream()
                        .map(at -> new Decision.Refusal(Incident.CULPRIT, at, at))
                        .toList();
    }

    private void reachIf(boolean condition, Situation situation) {
        if (condition) {
            world.situations().reached(situation);
        }
    }

    /** One party checks the decision and carries it out, as often as its power fails. Returns false if its store cannot vouch. */
    public boolean carryOut(Decision decision, SimReplica replica) throws IOException {
        SimulatedDisk disk = replica.disk();
        ClusterFolder folder = station.folder(config, replica.id(), disk);
        List<Path> files = random.shuffled(exchange.files());
        while (true) {
            if (random.chance(0.4)) {
                disk.crashAfter(random.below(30));
            }
            try {
                return station.run(progress -> {
                    try (Recovery recovery = Recovery.of(folder, files, code.deployed(), progress, station)) {
                        recovery.check(decision);
                        return !recovery.carryOut(decision).isEmpty();
                    }
                });
            } catch (PowerFailure e) {
                world.note(Situation.CRASH_IN_DECISION, replica.id(), "loses power during " + e.getMessage());
            } finally {
                disk.losePower(random.chance(0.5)); // What the command has reported as done must be durable, too.
            }
        }
    }

    /** Founds a new cluster with the same members and corrected code. */
    public Restored restore() throws IOException {
        BackupSet files = exchange.merged();
        SequenceNumber last = files.last(random.chance(0.3) ? earlierEnd(files) : lastInTime);
        code.correctAfter(files.stable());
        Bytes id = ClusterConfig.newClusterId(new SeededSecureRandom(random));
        ClusterFolder folder = new ClusterFolder(station.newPath("restored"));
        List<Integer> numbers = IntStream.range(0, config.n()).boxed().toList();
        Seeding.Founder<Restored> founder = (old, reached, changes, unrecorded, first) -> {
            revision = new Revision(
                    files.checkpoint(), station.replayed(), Decision.Terms.NONE, changes.positions(), unrecorded);
            return new Restored(
                    world.members().config().toBuilder()
                            .clusterId(id)
                            .epoch(first)
                            .build(),
                    folder);
        };
        return station.run(
                progress -> Seeding.restore(files, last, code.deployed(), folder, id, numbers, founder, progress));
    }

    /** What {@link #decide} or {@link #restore} has done to the history. */
    public Revision revision() {
        return revision;
    }
}
