package dev.quorate.core.runtime;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Identity;
import dev.quorate.core.Replica;
import dev.quorate.crypto.plugin.Plugins;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Starts replicas and clients. Loaded through {@link java.util.ServiceLoader}; {@code bft-transport} provides the
 * standard implementation.
 */
public interface RuntimeProvider {
    /** See {@link Replica.Builder#start()}. */
    Replica start(ReplicaSetup setup) throws IOException;

    /** See {@link BftClient#connect}. */
    default BftClient connect(ClusterConfig cluster, Identity identity) {
        return connect(cluster, identity, inForce -> List.of());
    }

    /** See {@link BftClient#connect(ClusterConfig, Identity, Function)}. */
    default BftClient connect(
            ClusterConfig cluster, Identity identity, Function<ClusterConfig, List<Identity>> nextIdentities) {
        return connect(cluster, identity, new TrustedReplicas(cluster, Optional.empty()), nextIdentities);
    }

    /**
     * Creates a client that may have a directory for its pins.
     *
     * @param trusted must be told of each epoch that the client enters
     */
    BftClient connect(
            ClusterConfig cluster,
            Identity identity,
            TrustedReplicas trusted,
            Function<ClusterConfig, List<Identity>> nextIdentities);

    /**
     * Returns the provider on the class path.
     *
     * @throws ConfigException if there is none, a library that the core needs is too old, or the Java runtime lacks a
     *     required module
     */
    static RuntimeProvider find() {
        Library.requireModules("java.logging");
        Library.SLF4J.require(RuntimeProvider.class.getClassLoader());
        Library.PROTOBUF.require(RuntimeProvider.class.getClassLoader());
        return Plugins.of(RuntimeProvider.class)
                .findFirst()
                .orElseThrow(() -> new ConfigException("no runtime on the class path: add dev.quorate:bft-transport"));
    }
}
