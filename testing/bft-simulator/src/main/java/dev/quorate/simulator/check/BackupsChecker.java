package dev.quorate.simulator.check;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.backup.BackupReader;
import dev.quorate.core.backup.Tails;
import dev.quorate.core.backup.Trust;
import dev.quorate.core.message.BackupPart;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.smr.Effect;
import dev.quorate.crypto.Digest;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Violation;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Checks {@code true-backups}: a finished backup verifies, has a true state, and covers all that was acknowledged before it began. */
public final class BackupsChecker {
    /** Looked up only, never iterated over. */
    private final Map<RequestId, SequenceNumber> positions = new HashMap<>();

    private final Map<SequenceNumber, Digest> roots = new TreeMap<>();
    private SequenceNumber acknowledged = SequenceNumber.ZERO;

    public void observe(Observation observation) {
        if (observation instanceof Observation.Executed batch) {
            batch.requests().forEach(request -> positions.put(request, batch.sequenceNumber()));
        } else if (observation instanceof Observation.CheckpointTaken taken) {
            roots.putIfAbsent(taken.sequenceNumber(), taken.root());
        } else if (observation instanceof Observation.Completed done) {
            acknowledged = done.request()
                    .map(positions::get)
                    .filter(at -> at.isAfter(acknowledged))
                    .orElse(acknowledged);
        }
    }

    /** Returns a violation if a correct replica answers the FETCH-BACKUP of a client that may not back up. */
    public static Optional<Violation> judgeRight(Observation observation, ClientId permitted) {
        if (observation instanceof Observation.Applied step
                && step.effect() instanceof Effect.SendToClient send
                && send.reply().message() instanceof BackupPart
                && !send.to().equals(permitted)) {
            return Optional.of(Invariant.TRUE_BACKUPS.violated(
                    step.replica() + " sends a BACKUP-PART to " + send.to() + ", which may not back up."));
        }
        return Optional.empty();
    }

    /** The last position of an operation whose result a correct client has accepted. */
    public SequenceNumber acknowledged() {
        return acknowledged;
    }

    /** Returns what is wrong with a backup. {@code notBefore} is what {@link #acknowledged} returned when it began. */
    public Optional<Violation> judge(byte[] file, ClusterConfig trusted, SequenceNumber notBefore) {
        try {
            Trust trust = Trust.in(trusted);
            BackupReader reader = new BackupReader(new ByteArrayInputStream(file), trust);
            SequenceNumber at = reader.finish(new Tails(trust)).checkpoint();
            if (notBefore.isAfter(at)) {
                return violation("is of " + at + ", but " + notBefore + " was acknowledged before it began");
            }
            boolean isTrue = at.equals(SequenceNumber.ZERO)
                    || reader.head().certificate().root().equals(roots.get(at));
            return isTrue ? Optional.empty() : violation("has a root that no correct replica had at " + at);
        } catch (IOException e) {
            return violation("does not verify: " + e.getMessage());
        }
    }

    private static Optional<Violation> violation(String what) {
        return Optional.of(Invariant.TRUE_BACKUPS.violated("A finished backup " + what + "."));
    }
}
