package dev.quorate.core.backup;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.InvalidBackupException;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.storage.StoreOwner;
import dev.quorate.crypto.files.Scratch;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** A backup's state in a service outside any cluster. The map lives in a temporary store, which closing deletes. */
public final class OpenedBackup implements Closeable {
    private final Closeables files;
    private final Replay.Outcome outcome;
    private final Instant time;

    private OpenedBackup(Closeables files, Replay.Outcome outcome, Instant time) {
        this.files = files;
        this.outcome = outcome;
        this.time = time;
    }

    /**
     * Detects damage, but believes the file's own configuration.
     *
     * @param service in its initial state
     */
    public static OpenedBackup open(Path file, ReplicatedService service, Consumer<String> progress)
            throws IOException {
        BackupSet backup = BackupSet.read(List.of(file), head -> true, Optional.empty(), progress);
        Replay replay = new Replay(backup, service);
        Closeables files = new Closeables();
        try {
            Path directory =
                    files.add(Scratch.temporary("quorate-backup")).path().resolve("store");
            StoreOwner owner = new StoreOwner(backup.config().clusterId(), new ReplicaId(0));
            Seeding.install(
                    backup, replay, service, files.add(new SeededStore(directory, owner, Machine.LOCAL)), progress);
            Replay.Outcome outcome = replay.run(backup.position(), progress);
            if (!outcome.changes().calls().isEmpty()) {
                throw new InvalidBackupException(
                        "use an earlier backup, or the code that the replicas ran: the calls in the log of " + file
                                + " now have other results, first at "
                                + outcome.changes().calls().firstKey());
            }
            return new OpenedBackup(files, outcome, replay.time());
        } catch (IOException | RuntimeException | Error e) {
            files.close();
            throw e;
        }
    }

    public ClusterConfig config() {
        return outcome.config();
    }

    public SequenceNumber position() {
        return outcome.last();
    }

    public Instant time() {
        return time;
    }

    @Override
    public void close() throws IOException {
        files.close();
    }
}
