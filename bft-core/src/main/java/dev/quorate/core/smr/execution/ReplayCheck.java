package dev.quorate.core.smr.execution;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.Results;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.smr.Window;
import dev.quorate.core.wire.Sealer;
import dev.quorate.crypto.Digest;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Keeps a restart from changing what clients were told. A replica executes the batches after its last state again, perhaps with
 * another version of the service. So it stores a digest of each batch's results before it replies, and stops if the replay gives
 * other ones.
 *
 * <p>Bound: one digest for each position of the window.
 */
public final class ReplayCheck {
    /** The digest of no results. In a record, it voids all earlier records. */
    private static final Digest NONE = Digest.sha256();

    private final ReplicaId self;
    private final Sealer sealer;
    private final Window window;
    private final Effects effects;

    /** What earlier runs stored for each position, until the replay gets that far. */
    private final NavigableMap<SequenceNumber, Digest> expected = new TreeMap<>();

    /** Of the results of the batch that is being executed. */
    private Digest digest = NONE;

    /** Whether the store has records that are not void. */
    private boolean hasRecords;

    public ReplayCheck(ReplicaId self, Sealer sealer, Window window, Effects effects) {
        this.self = self;
        this.sealer = sealer;
        this.window = window;
        this.effects = effects;
    }

    /** A record of an earlier run, in the order of the log. */
    public void recall(Results record) {
        hasRecords = !record.digest().equals(NONE);
        if (hasRecords) {
            expected.put(record.sequenceNumber(), record.digest());
        } else {
            expected.clear();
        }
    }

    /**
     * The service has given results at a position. They must not leave before this is called.
     *
     * @param areLast whether they complete the batch
     */
    public void onResults(SequenceNumber at, List<Result> results, boolean areLast) {
        boolean isRecorded = false;
        for (Result result : results) {
            byte[] outcome = {(byte) result.outcome().code()};
            digest = Digest.sha256(digest.toArray(), outcome, result.value().unsafeArray());
            isRecorded = expected.remove(at, digest);
        }
        if (expected.containsKey(at)) {
            if (areLast) {
                halt(at);
            }
        } else if (!results.isEmpty() && !isRecorded && at.isAfter(window.low())) {
            hasRecords = true;
            persist(at, digest);
        }
        if (areLast) {
            digest = NONE;
        }
    }

    private void halt(SequenceNumber at) {
        effects.add(new Effect.Halt("its service gives other results at " + at + " than it gave before the restart."
                + " If the service is a new version: start all replicas with the old one, stop the clients, stop the"
                + " replicas in an orderly way, and then start the new one. Otherwise the service is not deterministic:"
                + " correct it, and move this replica's store away"));
    }

    /** The replica's state is wrong, and so may its results be. Once it has fetched the right state, it owes them nothing. */
    public void onDiverged() {
        expected.clear();
        digest = NONE;
        if (hasRecords) {
            hasRecords = false;
            persist(window.high(), NONE);
        }
    }

    private void persist(SequenceNumber at, Digest results) {
        effects.add(new Effect.Persist(
                at, sealer.seal(new Results(self, at, results)).frame()));
    }
}
