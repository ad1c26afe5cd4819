package dev.quorate.simulator.check;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.storage.Recovered;
import dev.quorate.simulator.disk.SimulatedDisk;
import dev.quorate.simulator.node.SimReplica;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Judgements;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Violation;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Checks the part of {@code bounded-store} that needs no load: the disk gets rid of what lies below a stable checkpoint.
 *
 * <p>The whole invariant has three parts, of which {@code SustainedLoadPhase} and {@code ReplayInvariants} check the last two:
 *
 * <ul>
 *   <li>At the end, the simulated disk holds no record, log segment or outdated snapshot from below the second-last stable
 *       checkpoint, and no orphaned chunk.
 *   <li>Under sustained load, it returns to {@code 8*(n+1)} records per position of the window within 16 view timeouts in which batches are
 *       ordered. A faulty primary's long tenure does not count, because it can keep a STARTS waiting.
 *   <li>A replayed BEGIN is stored at most {@code n+1} times, unless another vote of that view arrives.
 * </ul>
 */
public final class TruncationChecker {
    /** A start copies the log's tail into a new segment, and the segment before it may hold nothing else. */
    private static final int SEGMENTS_UP_TO_FIRST_RECORD = 2;

    /** Each replica's last stable checkpoint since it began its epoch or process. */
    private final Map<ReplicaId, SequenceNumber> stable = new TreeMap<>();

    /** The stable checkpoint before that. An orderly stop keeps it on purpose. */
    private final Map<ReplicaId, SequenceNumber> floors = new TreeMap<>();

    private final Judgements judgements;

    public TruncationChecker(Judgements judgements) {
        this.judgements = judgements;
    }

    public void observe(Observation observation) {
        if (observation instanceof Observation.Began began) {
            stable.remove(began.replica());
            floors.remove(began.replica());
        } else if (observation instanceof Observation.Applied applied
                && applied.effect() instanceof Effect.Report report
                && report.notice() instanceof Notice.CheckpointStable checkpoint) {
            Optional.ofNullable(stable.put(applied.replica(), checkpoint.sequenceNumber()))
                    .ifPresent(before -> floors.put(applied.replica(), before));
        }
    }

    /** Returns a violation if the replica's disk holds garbage now. That is normal while it fetches a state. */
    public Optional<Violation> judge(SimReplica replica) {
        return Optional.ofNullable(floors.get(replica.id()))
                .flatMap(floor -> garbage(replica.disk(), replica.storeContents(), floor))
                .map(what -> Invariant.BOUNDED_STORE.violated(replica.id() + " has the stable checkpoint "
                        + stable.get(replica.id()) + ", and its disk still holds " + what + "."));
    }

    private Optional<String> garbage(SimulatedDisk disk, Recovered store, SequenceNumber floor) {
        judgements.judged(Invariant.BOUNDED_STORE);
        long neededChunks = store.snapshots().stream()
                .flatMap(snapshot -> snapshot.chunkDigests().stream())
                .distinct()
                .count();
        if (store.records().stream().anyMatch(record -> floor.isAfter(record.sequenceNumber()))) {
            return Optional.of("records below " + floor);
        } else if (store.snapshots().stream().skip(1).anyMatch(older -> floor.isAfter(older.sequenceNumber()))) {
            return Optional.of("outdated snapshots below " + floor);
        } else if (files(disk, "chunk-").count() > neededChunks) {
            return Optional.of("chunks that belong to no snapshot");
        }
        return store.records().stream()
                .findFirst()
                .map(first -> text(first.bytes().unsafeArray()))
                .filter(first -> files(disk, "log-")
                        .limit(SEGMENTS_UP_TO_FIRST_RECORD)
                        .noneMatch(name -> text(disk.read(name)).contains(first)))
                .map(first -> "segments whose records are all discarded");
    }

    private static Stream<String> files(SimulatedDisk disk, String prefix) {
        return disk.names().stream().filter(name -> name.startsWith(prefix));
    }

    /** One character for each byte, because strings can be searched. */
    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }
}
