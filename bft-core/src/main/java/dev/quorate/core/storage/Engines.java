package dev.quorate.core.storage;

import dev.quorate.core.storage.disk.DirectoryDisk;
import dev.quorate.core.storage.disk.Disk;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.crypto.plugin.Plugins;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Which engine a {@link FileStore} takes for a new map. A map that exists stays in its engine. */
enum Engines {
    HEAP,
    ROCKSDB_IF_AVAILABLE;

    private static final Logger LOG = LoggerFactory.getLogger(FileStore.class);
    private static final String PROPERTY = "quorate.rocksdb";

    StateEngine open(Disk disk, FileStoreSettings settings) throws IOException {
        if (!(disk instanceof DirectoryDisk local)) {
            return ChangeLogEngine.open(disk, settings);
        }
        Path database = local.directory().resolve(Layout.ROCKSDB);
        boolean inRocksDb = hasRocksDb(disk);
        if (!inRocksDb && hasChangeLog(disk)) {
            LOG.info(onHeap(disk, "the store began with this engine"));
            return ChangeLogEngine.open(disk, settings);
        }
        if (!inRocksDb && this == HEAP) {
            LOG.info(onHeap(disk, "the program asked for this engine"));
            return ChangeLogEngine.open(disk, settings);
        }
        Optional<StateEngineProvider> rocksDb = loadRocksDb(local, inRocksDb);
        if (rocksDb.isEmpty()) {
            LOG.warn(onHeap(disk, absence()));
            return ChangeLogEngine.open(disk, settings);
        }
        LOG.info("The map is kept in RocksDB, in {}. It may be larger than the heap", database);
        return rocksDb.get().open(database);
    }

    /** Opens the store's map without changing one of its files. A store without a map gives an empty engine. */
    static StateEngine openToRead(Disk disk) throws IOException {
        if (disk instanceof DirectoryDisk local && hasRocksDb(disk)) {
            return loadRocksDb(local, true)
                    .orElseThrow()
                    .openToRead(local.directory().resolve(Layout.ROCKSDB));
        }
        MemoryEngine records = new MemoryEngine();
        List<String> names = disk.list();
        if (names.contains(Layout.OLD_CHANGE_LOG)) {
            ChangeLogReader.salvage(disk, Layout.OLD_CHANGE_LOG, records);
            records.setAside();
        }
        if (names.contains(Layout.CHANGE_LOG)
                && ChangeLogReader.replay(disk, records).isDamaged()) {
            ChangeLogReader.salvage(disk, Layout.CHANGE_LOG, records);
        }
        return records;
    }

    /** Names the engine that holds the store's map; empty if there is no map. */
    static Optional<String> describe(Disk disk) throws IOException {
        if (hasRocksDb(disk)) {
            return Optional.of("in RocksDB");
        }
        return hasChangeLog(disk) ? Optional.of("in a journal") : Optional.empty();
    }

    /** Whether the store has a file in which an engine keeps records. */
    static boolean hasFiles(Disk disk) throws IOException {
        if (disk instanceof DirectoryDisk local && hasRocksDb(disk)) {
            try (Stream<Path> files =
                    Files.walk(local.directory().resolve(Layout.ROCKSDB), FileVisitOption.FOLLOW_LINKS)) {
                return files.map(Path::toString).anyMatch(name -> name.endsWith(".sst") || name.endsWith(".log"));
            } catch (UncheckedIOException e) {
                throw e.getCause();
            }
        }
        return hasChangeLog(disk);
    }

    private static boolean hasRocksDb(Disk disk) throws IOException {
        return disk instanceof DirectoryDisk local
                && PrivateFiles.exists(local.directory().resolve(Layout.ROCKSDB));
    }

    private static boolean hasChangeLog(Disk disk) throws IOException {
        List<String> names = disk.list();
        return names.contains(Layout.CHANGE_LOG) || names.contains(Layout.OLD_CHANGE_LOG);
    }

    /** Empty if the program does without RocksDB. A library that does not load is a failure, because a new map would stay on the heap. */
    private static Optional<StateEngineProvider> loadRocksDb(DirectoryDisk disk, boolean holdsMap)
            throws StoreException {
        try {
            Optional<StateEngineProvider> provider = findRocksDb();
            if (provider.isPresent()) {
                provider.get().load(disk.directory());
            } else if (holdsMap) {
                throw new IOException(absence());
            }
            return provider;
        } catch (IOException e) {
            throw unavailable(disk, holdsMap, e);
        } catch (ServiceConfigurationError | LinkageError e) {
            throw unavailable(disk, holdsMap, new IOException("bft-state-rocksdb does not load: " + e, e));
        }
    }

    static Optional<StateEngineProvider> findRocksDb() {
        return isTurnedOff()
                ? Optional.empty()
                : Plugins.of(StateEngineProvider.class).findFirst();
    }

    private static boolean isTurnedOff() {
        return "false".equalsIgnoreCase(System.getProperty(PROPERTY));
    }

    private static String absence() {
        return isTurnedOff()
                ? "-D" + PROPERTY + "=false turns RocksDB off"
                : "bft-state-rocksdb is not on the class path";
    }

    private static String onHeap(Disk disk, String reason) {
        return "The map is held on the heap, with a journal in " + disk + " (" + reason
                + "). It must fit into the heap, and each start reads all of it";
    }

    private static StoreException unavailable(DirectoryDisk disk, boolean holdsMap, IOException cause) {
        String onHeap = "start Java with -D" + PROPERTY + "=false";
        String problem =
                "the map in " + disk.directory().resolve(Layout.ROCKSDB) + " needs RocksDB, but " + cause.getMessage();
        if (cause.getCause() instanceof IllegalCallerException) {
            return new StoreException(StoreException.Reason.FAILED, problem, cause); // It names the only remedy.
        }
        return new StoreException(
                StoreException.Reason.FAILED,
                problem + ". Run the replica with bft-state-rocksdb on a machine where its native library loads. Or"
                        + (holdsMap
                                ? ", if the other replicas are healthy, delete that directory and " + onHeap
                                        + ": the replica then fetches the map from them, and holds it on the heap"
                                : " " + onHeap + ": the map then stays on the heap"),
                cause);
    }
}
