package dev.quorate.simulator;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ClientInfo;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.Identity;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.runtime.ClientCore;
import dev.quorate.core.runtime.ReplicaCore;
import dev.quorate.core.runtime.ReplicaUsig;
import dev.quorate.core.storage.StoreProvider;
import dev.quorate.crypto.PublicKey;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.simulator.kernel.Seed;
import dev.quorate.simulator.kernel.SeededSecureRandom;
import dev.quorate.simulator.node.CoreFactory;
import dev.quorate.simulator.node.Members;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The keys that replicas, clients and administrators are given while a cluster runs. Whoever begins an epoch gets the one that
 * its configuration names, as in production, where it is among the files.
 */
final class Keyring implements CoreFactory {
    private final CoreFactory cores;
    private final Seed seed;
    private final SignatureScheme scheme;
    /** By their public parts. */
    private final Map<PublicKey, Later> later = new LinkedHashMap<>();

    /** A key, and the one with which its owner began. */
    private record Later(Identity identity, Identity first) {}

    Keyring(CoreFactory cores, Seed seed, SignatureScheme scheme) {
        this.cores = cores;
        this.seed = seed;
        this.scheme = scheme;
    }

    /**
     * Another key for somebody: the same whenever it is asked for.
     *
     * @param first the one with which its owner began
     * @param number of the change that brings it
     */
    PublicKey next(String owner, Identity first, long number) {
        return add(generate(owner, number), first);
    }

    /** The keys of new administrators. */
    List<PublicKey> administrators(int count, long number) {
        return Stream.iterate(0, i -> i + 1)
                .limit(count)
                .map(i -> generate("administrator " + i, number))
                .map(identity -> add(identity, identity))
                .toList();
    }

    private Identity generate(String owner, long number) {
        return new Identity(scheme.generate(new SeededSecureRandom(seed.stream("later keys: " + owner, number))));
    }

    private PublicKey add(Identity identity, Identity first) {
        PublicKey key = Members.publicKey(scheme, identity.key());
        later.put(key, new Later(identity, first));
        return key;
    }

    /** The key of an administrator. */
    Identity administrator(PublicKey key) {
        return later.get(key).identity();
    }

    /** What somebody who began with the key {@code first} uses in a configuration. */
    Identity in(ClusterConfig config, Identity first) {
        if (later.isEmpty()) {
            return first;
        }
        return Stream.concat(
                        config.replicas().stream().map(ReplicaInfo::key),
                        config.clients().stream().map(ClientInfo::key))
                .filter(later::containsKey)
                .map(later::get)
                .filter(key -> key.first().equals(first))
                .map(Later::identity)
                .findFirst()
                .orElse(first);
    }

    @Override
    public ReplicaCore replica(ClusterConfig config, Identity identity, ReplicatedService service, ReplicaUsig usig) {
        return cores.replica(config, identity, service, usig);
    }

    @Override
    public List<Identity> laterKeys(Identity first) {
        return later.values().stream()
                .filter(key -> key.first().equals(first))
                .map(Later::identity)
                .toList();
    }

    @Override
    public StoreProvider store(StoreProvider files) {
        return cores.store(files);
    }

    @Override
    public ClientCore client(ClusterConfig config, Identity identity, long session) {
        return cores.client(config, in(config, identity), session);
    }
}
