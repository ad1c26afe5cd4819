package dev.quorate.core.backup.legacy;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigException;
import dev.quorate.core.MapService;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.Versions;
import dev.quorate.core.backup.Rehearsal;
import dev.quorate.core.map.ServiceMap;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.runtime.StoredReplica;
import dev.quorate.core.storage.Condition;
import dev.quorate.core.storage.OpenedStore;
import dev.quorate.core.storage.StoreProvider;
import dev.quorate.core.wire.Envelope;
import dev.quorate.core.wrapper.ForwardingService;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The epochs version executed some calls of replicated objects in another way, and recorded no results with which a replay could be
 * compared. So a replica rehearses such a log before it changes the store, and stops if a call would now have another effect.
 */
public final class EarlierCalls {
    private EarlierCalls() {}

    /**
     * Wraps the stores, so that opening one with such calls of the epochs version throws a {@link ConfigException} that names the
     * way out.
     */
    public static StoreProvider guard(
            StoreProvider stores, ClusterConfig cluster, ReplicatedService service, Path usig) {
        return owner -> {
            OpenedStore opened = stores.open(owner);
            try {
                if (opened.recovered().condition() == Condition.INTACT) {
                    ReplicaId id = cluster.replicaNumbered(owner.replica().value())
                            .orElseThrow()
                            .id();
                    requireSameEffects(service, new StoredReplica(opened.recovered(), cluster, id), usig);
                }
                return opened;
            } catch (RuntimeException e) {
                opened.store().close();
                throw e;
            }
        };
    }

    private static void requireSameEffects(ReplicatedService service, StoredReplica store, Path usig) {
        Optional<ServiceMap.EarlierCallWatcher> watcher = ForwardingService.unwrap(service) instanceof MapService own
                ? own.serviceMap().earlierCalls()
                : Optional.empty();
        if (watcher.isEmpty() || !mayBeOfThatRelease(store)) {
            return;
        }
        Optional<String> changed = watcher.get().firstChangedIn(() -> Rehearsal.run(store, usig, service));
        if (changed.isPresent()) {
            throw new ConfigException(
                    "the log is from the epochs version, and would now produce a different state from the acknowledged one: "
                            + changed.get()
                            + ". The store is unchanged. Have that version of Quorate take a checkpoint: see 'Objects of release 0.2' in docs/operate/earlier-versions.md. To accept the different state, start this replica once with acceptChangedResults");
        }
    }

    /** Later releases record results, and only they have maps. */
    private static boolean mayBeOfThatRelease(StoredReplica store) {
        return store.config().versions().equals(Versions.FIRST)
                && !store.frames().isEmpty()
                && store.frames().stream()
                        .flatMap(frame -> Envelope.unverified(frame).stream())
                        .noneMatch(envelope -> envelope.type() == MessageType.RESULTS)
                && store.states().values().stream()
                        .noneMatch(state -> state.map().isPresent());
    }
}
