package dev.quorate.simulator.broken;

import dev.quorate.core.map.NodeId;
import dev.quorate.core.map.NodeImport;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.storage.OpenedStore;
import dev.quorate.core.storage.ReplicaStore;
import dev.quorate.core.storage.StateEngine;
import dev.quorate.core.storage.StoreProvider;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.node.CoreFactory;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Replicas with one mistake each in how they keep a map. */
public final class BrokenMaps {
    private BrokenMaps() {}

    /** The engine never syncs. */
    public static CoreFactory withoutSync() {
        return new CoreFactory() {
            @Override
            public StoreProvider store(StoreProvider files) {
                return owner -> {
                    OpenedStore opened = files.open(owner);
                    return new OpenedStore(withoutSync(ReplicaStore.class, opened.store()), opened.recovered());
                };
            }
        };
    }

    /** Passes every call on, also to the engine that a store opens, but turns off the sync of a write. */
    private static <T> T withoutSync(Class<T> type, T right) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    try {
                        Object result = method.invoke(
                                right,
                                method.getName().equals("write") ? new Object[] {arguments[0], false} : arguments);
                        return result instanceof StateEngine engine ? withoutSync(StateEngine.class, engine) : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    /** Stores fetched leaves and values with a wrong last byte, as if it took a liar's part without checking it. */
    public static CoreFactory believingNodes() {
        return replacing(Effect.ImportNodes.class, step -> {
            Map<NodeId, Bytes> arrived = new LinkedHashMap<>(step.arrived());
            arrived.replaceAll((id, content) -> {
                byte[] bytes = content.toArray();
                bytes[bytes.length - 1] ^= (byte) (NodeImport.cost(id) - id.length() < 1 << 10 ? 1 : 0);
                return Bytes.wrap(bytes);
            });
            return new Effect.ImportNodes(
                    step.fetch(), step.sequenceNumber(), step.root(), step.isFirst(), arrived, step.room());
        });
    }

    /** Deletes the map that a peer is fetching. */
    public static CoreFactory ignoringTheLease() {
        return replacing(Effect.ReleaseMaps.class, release -> new Effect.ReleaseMaps(release.from(), List.of()));
    }

    /** Keeps only the newest map, even if that is not stable. */
    public static CoreFactory releasingTheStableMap() {
        return replacing(
                Effect.ReleaseMaps.class,
                release -> new Effect.ReleaseMaps(release.from().plus(1_000), release.leased()));
    }

    public static CoreFactory releasingNothing() {
        return BrokenCores.notSaying(Effect.ReleaseMaps.class::isInstance);
    }

    /** Finds only the damage that an operation meets. */
    public static CoreFactory withoutScrubbing() {
        return BrokenCores.notSaying(Effect.Scrub.class::isInstance);
    }

    private static <E extends Effect> CoreFactory replacing(Class<E> type, UnaryOperator<E> instead) {
        return BrokenCores.rewriting(
                effect -> Stream.of(type.isInstance(effect) ? instead.apply(type.cast(effect)) : effect));
    }
}
