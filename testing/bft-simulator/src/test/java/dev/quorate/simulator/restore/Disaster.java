package dev.quorate.simulator.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.CallRules;
import dev.quorate.core.ChangedResults;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.InvalidBackupException;
import dev.quorate.core.NumberRanges;
import dev.quorate.core.Operation;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.backup.BackupSet;
import dev.quorate.core.backup.Seeding;
import dev.quorate.core.backup.Trust;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.node.SimReplica;
import dev.quorate.simulator.scenario.Scenario;
import dev.quorate.simulator.workload.SimService;
import dev.quorate.testing.StoreBackups;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The disks of a simulated cluster that has lost power, as real files. Each party has a folder with its own store. */
final class Disaster {
    private final Path directory;
    private final ClusterConfig config;
    private final Map<Integer, Path> backups = new TreeMap<>();
    private int files;
    private int secondRounds;

    Disaster(Scenario scenario, Path directory) throws IOException {
        this(scenario, directory, scenario.members().config().n());
    }

    /** @param parties how many of the first replicas have a store */
    Disaster(Scenario scenario, Path directory, int parties) throws IOException {
        this.directory = directory;
        this.config = scenario.members().config();
        for (int number = 0; number < parties; number++) {
            SimReplica replica = scenario.replica(number);
            replica.loseAllUnsynced();
            Path store = Files.createDirectories(party(number).storeDirectory(number));
            Files.writeString(party(number).configFile(), config.toYaml());
            for (String name : replica.disk().names()) {
                Files.write(store.resolve(name), replica.disk().read(name));
            }
            backups.put(number, backUp(number, List.of()));
        }
    }

    ClusterFolder party(int number) {
        return new ClusterFolder(directory.resolve("party-" + number));
    }

    Path backUp(int number, List<Path> others) throws IOException {
        Path file = directory.resolve("backup-" + files++);
        StoreBackups.write(party(number), List.of(number), others, file);
        return file;
    }

    /** The file that a party has made from its store. */
    Path backup(int number) {
        return backups.get(number);
    }

    /** How often the parties had to make their files again, each with those of the others. */
    int secondRounds() {
        return secondRounds;
    }

    /** The files of these parties, merged. */
    BackupSet merge(List<Integer> survivors) throws IOException {
        List<Path> first = survivors.stream().map(backups::get).toList();
        return whole(first).isPresent() || survivors.size() == 1 ? read(first) : secondRound(survivors, first);
    }

    private Optional<BackupSet> whole(List<Path> paths) throws IOException {
        try {
            return Optional.of(read(paths)).filter(set -> !set.stable().isAfter(set.position()));
        } catch (InvalidBackupException e) {
            assertThat(e).hasMessageContaining("no backup holds a state");
            return Optional.empty();
        }
    }

    private BackupSet secondRound(List<Integer> survivors, List<Path> first) throws IOException {
        secondRounds++;
        List<Path> second = new ArrayList<>();
        for (int number : survivors) {
            second.add(backUp(number, first));
        }
        return whole(second).orElseThrow(() -> new AssertionError("a gap after the second round of " + survivors));
    }

    private BackupSet read(List<Path> paths) throws IOException {
        return BackupSet.read(paths, Trust.in(config), Optional.of(config), step -> {});
    }

    /** Executes the merged files, and returns what the service has seen. */
    Sums restore(BackupSet set) throws IOException {
        return restore(set, directory.resolve("restored-" + files++));
    }

    static Sums restore(BackupSet set, Path into) throws IOException {
        Sums service = new Sums();
        ClusterFolder folder = new ClusterFolder(into);
        Seeding.restore(
                set,
                set.position(),
                service,
                folder,
                set.config().clusterId(),
                List.of(0),
                (old, last, changes, unrecorded, first) -> {
                    service.unrecorded = unrecorded;
                    service.changes = changes;
                    return service;
                },
                step -> {});
        return service;
    }

    /** The simulator's service, for operations that add distinct positive numbers to {@code x}. */
    static final class Sums implements ReplicatedService {
        private final SimService service = new SimService();
        private final Map<String, String> replayed = new HashMap<>();
        private long atCheckpoint;
        private NumberRanges unrecorded;
        private ChangedResults changes;

        ChangedResults changes() {
            return changes;
        }

        NumberRanges unrecorded() {
            return unrecorded;
        }

        /** Whether the operation is in the checkpoint, or was replayed with the same result. */
        boolean has(String operation, String result) {
            return Long.parseLong(result) <= atCheckpoint || result.equals(replayed.get(operation));
        }

        @Override
        public byte[] execute(Operation operation) {
            byte[] result = service.execute(operation);
            if (replayed.put(operation.asString(), new String(result, StandardCharsets.US_ASCII)) != null) {
                throw new AssertionError("executed twice: " + operation.asString());
            }
            return result;
        }

        @Override
        public void snapshot(SnapshotWriter out) throws IOException {
            service.snapshot(out);
        }

        @Override
        public void restore(SnapshotReader in) throws IOException {
            service.restore(in);
            Bytes get = Bytes.wrap("get x".getBytes(StandardCharsets.US_ASCII));
            byte[] sum = service.read(Operation.of(new ClientId(0), SequenceNumber.ZERO, get, CallRules.newest()))
                    .value();
            atCheckpoint = Long.parseLong(new String(sum, StandardCharsets.US_ASCII));
        }
    }
}
