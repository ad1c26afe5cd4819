package dev.quorate.core.smr.execution;

import static dev.quorate.core.message.Results.NONE;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.map.Writes;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.Results;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Window;
import dev.quorate.core.wire.Sealer;
import dev.quorate.crypto.Digest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Keeps a restart from changing what clients were told. A replica executes the batches after its last state again, perhaps with
 * another version of the service. So it stores digests of each batch's writes and results before it replies, and stops if the replay
 * gives other ones.
 *
 * <p>Large results come in portions, each with records of its own. The same results give
 * the same portions.
 *
 * <p>Bound: two digests for each portion of each position of the window.
 */
public final class ReplayCheck {
    /** How a portion compares with what earlier runs have recorded of it. */
    private enum Verdict {
        SAME,
        DIFFERENT,
        NEW
    }

    private final ReplicaId self;
    private final Sealer sealer;
    private final Window window;
    private final Effects effects;

    /** What earlier runs stored for each position, until the replay gets that far. */
    private final Map<SequenceNumber, Set<Digest>> expectedResults = new TreeMap<>();

    private final Map<SequenceNumber, Set<Digest>> expectedWrites = new TreeMap<>();

    /** Of the results of the batch that is being executed. */
    private Digest digest = NONE;

    /** The highest position with a record that is not void; 0 if there is none. */
    private SequenceNumber lastRecorded = SequenceNumber.ZERO;

    /** The same, including void records: their results may have been served. */
    private SequenceNumber everRecorded = SequenceNumber.ZERO;

    /** The latest record, unless it is known to survive a loss of power. */
    private Optional<Results> unsynced = Optional.empty();

    public ReplayCheck(ReplicaId self, Sealer sealer, Window window, Effects effects) {
        this.self = self;
        this.sealer = sealer;
        this.window = window;
        this.effects = effects;
    }

    /** The record that voids all earlier ones of a replica. */
    public static Results voiding(ReplicaId replica, SequenceNumber at) {
        return new Results(replica, at, NONE);
    }

    /** The digest of a batch's results after one more. It begins as {@link Results#NONE}. */
    public static Digest extend(Digest earlier, Result next) {
        byte[] outcome = {(byte) next.outcome().code()};
        return Digest.sha256(earlier.toArray(), outcome, next.value().unsafeArray());
    }

    /** A record of an earlier run, in the order of the log. */
    public void recall(Results record) {
        if (record.isVoiding()) {
            unsynced = Optional.empty();
            lastRecorded = SequenceNumber.ZERO;
            expectNothing();
        } else if (record.isOfWrites()) {
            expect(expectedWrites, record);
        } else {
            unsynced = Optional.of(record);
            noteRecorded(record.position());
            expect(expectedResults, record);
        }
    }

    private static void expect(Map<SequenceNumber, Set<Digest>> expected, Results record) {
        expected.computeIfAbsent(record.position(), at -> new TreeSet<>()).add(record.digest());
    }

    private void expectNothing() {
        expectedResults.clear();
        expectedWrites.clear();
    }

    private void noteRecorded(SequenceNumber at) {
        lastRecorded = at.isAfter(lastRecorded) ? at : lastRecorded;
        everRecorded = at.isAfter(everRecorded) ? at : everRecorded;
    }

    /** Whether this replica has had a later state than that at {@code position}, before a restart or a repair. */
    public boolean hasBeenBeyond(SequenceNumber position) {
        return everRecorded.isAfter(position);
    }

    /** Whether a restart would have to repeat results after the state at {@code stored}. A stable checkpoint discards them, too. */
    public boolean hasResultsAfter(SequenceNumber stored) {
        return lastRecorded.isAfter(stored) && lastRecorded.isAfter(window.low());
    }

    /**
     * The service has given results. They must not leave before this is called.
     *
     * @param areLast whether they complete the batch
     */
    public void onResults(Event.Executed portion, boolean areLast) {
        SequenceNumber at = portion.sequenceNumber();
        List<Digest> steps = new ArrayList<>();
        for (Result result : portion.outcomes()) {
            digest = extend(digest, result);
            steps.add(digest);
        }
        Results written = Results.ofWrites(self, at, portion.writes().digest());
        Verdict results = compare(expectedResults, at, steps, areLast);
        Verdict writes = compare(
                expectedWrites,
                at,
                portion.writes().equals(Writes.NONE) ? List.of() : List.of(written.digest()),
                areLast);
        if (portion.writes().dropped().isPresent() && results != Verdict.NEW && writes == Verdict.NEW) {
            // Only a release up to 1.0 records results alone.
            halt(portion.writes().dropped().get() + ". If the service lacked that field when it executed " + at
                    + ", start this replica once with acceptChangedResults");
        } else if (results == Verdict.DIFFERENT) {
            haltOnChange("its service gives other results at " + at + " than it gave");
        } else if (writes == Verdict.DIFFERENT) {
            haltOnChange("its service writes other data at " + at + " than it wrote");
        } else if (at.isAfter(window.low())) {
            if (writes == Verdict.NEW) {
                persist(written, false);
            }
            if (results == Verdict.NEW) {
                noteRecorded(at);
                persist(at, digest);
            }
        }
        if (areLast) {
            digest = NONE;
        }
    }

    /** @param steps the digests after each step of a portion. A record may hold any of them, but a portion ends with one */
    private static Verdict compare(
            Map<SequenceNumber, Set<Digest>> expected, SequenceNumber at, List<Digest> steps, boolean areLast) {
        Set<Digest> unmet =
                Objects.requireNonNullElseGet(areLast ? expected.remove(at) : expected.get(at), TreeSet::new);
        boolean isRecorded = false;
        for (Digest step : steps) {
            isRecorded = unmet.remove(step);
        }
        if (!unmet.isEmpty() && (areLast || !isRecorded)) {
            return Verdict.DIFFERENT;
        }
        return isRecorded || steps.isEmpty() ? Verdict.SAME : Verdict.NEW;
    }

    private void haltOnChange(String change) {
        halt(change
                + " before the restart. If the service is a new version: start all replicas with the old one, stop the "
                + "clients, shut the replicas down gracefully, and then start the new one. Otherwise the service is not deterministic: fix"
                + " it. To accept the different results, start this replica once with acceptChangedResults");
    }

    private void halt(String reason) {
        effects.add(new Effect.Halt(Effect.Halt.Cause.CHANGED_RESULTS, reason));
    }

    /** The replica's state is wrong, and so may its results be. Once it has fetched the right state, it owes them nothing. */
    public void onDiverged() {
        expectNothing();
        digest = NONE;
        if (lastRecorded.isAfter(SequenceNumber.ZERO)) {
            lastRecorded = SequenceNumber.ZERO;
            persist(window.high(), NONE);
        }
    }

    /** A loss of power may cost the last digests, which weakens only this check. It must not bring back voided ones. */
    private void persist(SequenceNumber at, Digest results) {
        Results record = new Results(self, at, results);
        boolean binds = results.equals(NONE);
        unsynced = binds ? Optional.empty() : Optional.of(record);
        persist(record, binds);
    }

    /** Makes what follows wait until {@link #hasBeenBeyond} would know of all results so far, even after a loss of power. */
    public void syncResults() {
        unsynced.filter(record -> record.sequenceNumber().isAfter(window.low()))
                .ifPresent(record -> persist(record, true));
        unsynced = Optional.empty();
    }

    private void persist(Results record, boolean binds) {
        effects.add(new Effect.Persist(record.position(), sealer.seal(record).frame(), binds));
    }
}
