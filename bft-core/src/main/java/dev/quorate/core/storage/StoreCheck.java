package dev.quorate.core.storage;

import dev.quorate.core.storage.Finding.Category;
import dev.quorate.core.storage.disk.Disk;
import dev.quorate.crypto.files.PrivateFiles;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Checks the store of a replica that is not running. Reads the log and the snapshots, including data that opening the store
 * leaves for later, and changes nothing. It does not read the map of a {@link dev.quorate.core.MapService}.
 */
public final class StoreCheck {
    /**
     * The result of a check.
     *
     * @param owner the store's owner; empty if unreadable
     * @param contents a description of the contents, one line per item
     * @param findings the problems found; none in a sound store
     */
    public record Report(
            Optional<StoreOwner> owner, Condition condition, List<String> contents, List<Finding> findings) {
        public Report {
            contents = List.copyOf(contents);
            findings = List.copyOf(findings);
        }

        /** Returns whether the store needs no repair. A truncated tail does not count as damage. */
        public boolean isSound() {
            return findings.stream().allMatch(finding -> finding.category() == Category.CUT);
        }

        /** Returns the whole report in human-readable form, one item per line. */
        @Override
        public String toString() {
            List<String> lines = new ArrayList<>();
            lines.add("store of " + owner.map(StoreOwner::toString).orElse("an unknown owner"));
            lines.addAll(contents);
            findings.forEach(finding -> lines.add(finding.toString()));
            lines.add(verdict());
            return String.join("\n", lines);
        }

        private String verdict() {
            String state = switch (condition) {
                case FRESH -> "Nothing was ever kept here.";
                case INTACT -> "The store is intact: it has all records that were ever reported durable.";
                case REJOINING -> "The replica was rejoining, and resumes the rejoin when it is started.";
                case LOST -> "The store has lost votes: when the replica is started, it starts over and rejoins.";
            };
            return isSound() || condition == Condition.LOST
                    ? state
                    : state + " The damage is repaired when the replica is started.";
        }
    }

    private StoreCheck() {}

    /**
     * Checks a store.
     *
     * @throws StoreException if a replica has it open, if a later release wrote it, or if it cannot be read
     */
    public static Report check(Disk disk) throws StoreException {
        try {
            if (disk.list().isEmpty()) {
                return new Report(
                        Optional.empty(), Condition.FRESH, List.of("there is no store in " + disk), List.of());
            }
            try (Closeable lock = StoreLock.takeToRead(disk)) {
                return read(disk, lock);
            }
        } catch (StoreException e) {
            throw e;
        } catch (IOException e) {
            throw new StoreException(
                    StoreException.Reason.FAILED,
                    "cannot read the store in " + disk + ": " + PrivateFiles.explain(e),
                    e);
        }
    }

    /** @param lock shows that the caller has it */
    @SuppressWarnings("unused")
    private static Report read(Disk disk, Closeable lock) throws IOException {
        StoreReader.Reading reading = StoreReader.read(disk);
        List<Finding> findings = new ArrayList<>(reading.findings());
        List<String> contents = new ArrayList<>();
        LogReader.Contents log = reading.log();
        contents.add("log: " + log.highest.size() + " segments, " + log.records.size() + " records"
                + (log.records.isEmpty()
                        ? ""
                        : ", the last one of " + log.records.getLast().sequenceNumber())
                + (log.state.floor() == 0 ? "" : ", discarded below s=" + log.state.floor()));
        log.state.cells().forEach((name, value) -> contents.add("cell " + name + ": " + value));
        for (SnapshotFile file : reading.snapshots()) {
            contents.add("snapshot of " + file.sequenceNumber() + ": "
                    + file.chunks().size() + " chunks");
            checkChunks(disk, file, findings);
        }
        List<SnapshotFile> snapshots = reading.snapshots();
        if (!snapshots.isEmpty() && hasMap(snapshots.getLast()) && !Engines.hasFiles(disk)) {
            findings.add(
                    new Finding(
                            Category.REPAIRABLE,
                            "map",
                            "the newest snapshot has a map, but the map's files are missing. It has to come from other replicas"));
        }
        Engines.describe(disk)
                .ifPresent(
                        engine -> contents.add("map: " + engine + ", not checked here; the running replica checks it"));
        return new Report(reading.identity().map(IdentityFile::owner), reading.condition(), contents, findings);
    }

    /** A state with a map begins its manifest with a marker, where others have their length. */
    private static boolean hasMap(SnapshotFile file) {
        return file.manifest().length() > Long.BYTES
                && file.manifest().unsafeBuffer().getLong() == Long.MIN_VALUE;
    }

    private static void checkChunks(Disk disk, SnapshotFile file, List<Finding> findings) throws IOException {
        for (int i = 0; i < file.chunks().size(); i++) {
            SnapshotFile.Part part = file.chunks().get(i);
            if (SnapshotFiles.read(disk, part).isEmpty()) {
                String how = SnapshotFiles.isThere(disk, part) ? "damaged" : "missing, or has a wrong length";
                findings.add(new Finding(
                        Category.REPAIRABLE,
                        Layout.chunk(part.digest()),
                        "chunk " + i + " of the snapshot of " + file.sequenceNumber() + " is " + how
                                + ", and has to come from other replicas"));
            }
        }
    }
}
