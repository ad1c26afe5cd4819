package dev.quorate.core.backup;

import dev.quorate.core.ChangedResults;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Epoch;
import dev.quorate.core.Limit;
import dev.quorate.core.NamedCall;
import dev.quorate.core.NumberRanges;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.map.MapRoot;
import dev.quorate.core.map.MapStore;
import dev.quorate.core.map.NodeId;
import dev.quorate.core.map.NodeImport;
import dev.quorate.core.runtime.DecisionCell;
import dev.quorate.core.runtime.Seeds;
import dev.quorate.core.runtime.StoredReplica;
import dev.quorate.core.smr.Window;
import dev.quorate.core.smr.state.Bookkeeping;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.storage.Condition;
import dev.quorate.core.storage.OpenedStore;
import dev.quorate.core.storage.Recovered;
import dev.quorate.core.storage.ReplicaStore;
import dev.quorate.core.storage.StoppedStore;
import dev.quorate.core.storage.StoreOwner;
import dev.quorate.crypto.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/**
 * Executes the log of an epoch again, in a temporary store, and gives the resulting state to replicas of the same cluster. Closing it
 * deletes the temporary store. For one thread, except {@link #runningCall}.
 */
public final class Reexecution implements Closeable {
    /** The directory of the temporary store, in the cluster's folder. */
    public static final String SCRATCH = "store-of-recovery";

    /** How much of a map is copied in one step, in the units of {@link NodeImport#cost}. */
    private static final int STEP = 8 << 20;

    private final ClusterFolder folder;
    private final BackupSet backups;
    private final ReplicatedService service;
    private final Consumer<String> progress;
    private final Replay replay;
    private final SeededStore temporary;

    private Replay.Outcome outcome;
    private DecisionCell decided;
    private StateImage state;

    /** @param service in its initial state */
    public Reexecution(ClusterFolder folder, BackupSet backups, ReplicatedService service, Consumer<String> progress)
            throws IOException {
        if (backups.hasEpochEnded()) {
            throw new ConfigException(backups.config().epoch()
                    + " has already ended. Start the replicas, so that they enter the next one");
        }
        this.folder = folder;
        this.backups = backups;
        this.service = service;
        this.progress = progress;
        this.replay = new Replay(backups, service);
        this.temporary = new SeededStore(
                folder.path().resolve(SCRATCH),
                new StoreOwner(backups.config().clusterId(), new ReplicaId(0)),
                backups.machine());
    }

    /**
     * Executes the log up to {@code last}. Returns the configuration after it, with a change that was ordered there.
     *
     * @param endsEveryCall whether later requests are refused and not dropped, and refused calls keep their keys' outcomes
     */
    public ClusterConfig run(SequenceNumber last, boolean endsEveryCall, BiPredicate<ClientId, SequenceNumber> refused)
            throws IOException {
        try {
            Seeding.install(backups, replay, service, temporary, progress);
            replay.refuse(refused.or((client, at) -> at.isAfter(last)), endsEveryCall);
            outcome = replay.run(last, endsEveryCall ? backups.position() : last, progress);
            return outcome.config();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** On any thread. */
    public Optional<NamedCall> runningCall() {
        return replay.runningCall();
    }

    /** See {@link Replay#repeated}. */
    public List<NamedCall> repeated() {
        return replay.repeated();
    }

    /** After {@link #run}: the requests that were refused or given up. */
    public List<NamedCall> refused() {
        return replay.refused();
    }

    /** After {@link #run}. */
    public ChangedResults changes() {
        return outcome.changes();
    }

    /** After {@link #run}. */
    public NumberRanges unrecorded() {
        return outcome.unrecorded();
    }

    /** After {@link #run}: ends the epoch at a checkpoint beyond all that was ordered, so that no replica has another state there. */
    public DecisionCell endWith(Epoch next, Bytes configuration) throws IOException {
        ClusterConfig config = backups.config();
        SequenceNumber reached = Collections.max(List.of(outcome.at(), backups.position(), backups.stable()));
        SequenceNumber end = new Window(config.limits(), SequenceNumber.ZERO)
                .checkpointAtOrAbove(reached.plus(config.limits().get(Limit.WINDOW) + 1L));
        state = replay.stateEndingWith(new Bookkeeping.End(next.code(), end, configuration));
        decided = new DecisionCell(config.epoch().code(), end, state.root(end));
        return decided;
    }

    // --- the stores of replicas

    /** Throws unless the backups have all that a stopped replica's store has. Changes nothing. */
    public void requireCovered(int replica) throws IOException {
        try (StoppedStore store = StoppedStore.open(backups.machine().disk(folder.storeDirectory(replica)))) {
            requireCovered(store.contents(), replica);
        }
    }

    private void requireCovered(Recovered contents, int replica) throws IOException {
        ClusterConfig config = backups.config();
        Path directory = folder.storeDirectory(replica);
        StoredReplica stored = new StoredReplica(
                contents, config, ClusterFolder.replica(config, replica).id());
        if (stored.config().epoch().code() != config.epoch().code()) {
            throw new ConfigException(directory + " is in " + stored.config().epoch()
                    + " already, but the backups are from " + config.epoch());
        }
        Tail own = new Tail(config, backups.base().trust().usig());
        own.addLog(stored, directory);
        if (!backups.tail().covers(own, backups.checkpoint())) {
            throw new ConfigException(
                    directory
                            + " has batches or results that the backups lack, and that clients may have seen. Read it with 'backup --stores', and create a new decision that includes that file");
        }
    }

    /** After {@link #endWith}: gives a stopped replica the state. Returns false if it has lost its memory, and so cannot vouch. */
    public boolean carryOut(int replica) throws IOException {
        Path directory = folder.storeDirectory(replica);
        OpenedStore opened = backups.machine()
                .store(directory)
                .open(new StoreOwner(backups.config().clusterId(), new ReplicaId(replica)));
        try (ReplicaStore store = opened.store()) {
            if (opened.recovered().condition() != Condition.INTACT || Seeds.isUnused(opened.recovered())) {
                return false;
            }
            requireCovered(opened.recovered(), replica);
            decided.requireNoOther(opened.recovered(), directory);
            decided.writeTo(
                    store); // First, because the replica must never take this state for one of the ordinary ones.
            if (state.map().isPresent()) {
                copyMap(store, directory);
            }
            Seeds.keep(store, decided.end(), state);
            return true;
        } finally {
            SeededStore.giveToOwner(directory);
        }
    }

    /** Like a transfer, this copies only the nodes that the store lacks. */
    private void copyMap(ReplicaStore store, Path directory) throws IOException {
        MapRoot root = state.map().orElseThrow();
        CopiedNodes counted = new CopiedNodes(root, "writing " + directory.getFileName(), progress);
        try (MapStore maps = MapStore.open(store.openEngine(), new MapStore.Memory(0, 0))) {
            NodeImport.Progress step = maps.importNodes(decided.end(), root, true, Map.of(), STEP);
            while (!step.isWhole()) {
                Map<NodeId, Bytes> nodes = new LinkedHashMap<>();
                for (NodeId id : step.wanted()) {
                    nodes.put(id, counted.add(Seeding.node(service, id)));
                }
                step = maps.importNodes(decided.end(), root, false, nodes, STEP);
            }
        }
    }

    @Override
    public void close() throws IOException {
        temporary.close();
    }
}
