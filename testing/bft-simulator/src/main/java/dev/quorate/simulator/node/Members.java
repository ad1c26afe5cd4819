package dev.quorate.simulator.node;

import dev.quorate.core.Administrators;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ClientInfo;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.Epoch;
import dev.quorate.core.Identity;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.UsigConfig;
import dev.quorate.core.Versions;
import dev.quorate.crypto.InvalidKeyException;
import dev.quorate.crypto.PrivateKey;
import dev.quorate.crypto.PublicKey;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.simulator.crypto.SimulatedSignatures;
import dev.quorate.simulator.crypto.SimulatedUsigs;
import dev.quorate.simulator.kernel.Seed;
import dev.quorate.simulator.kernel.SeededSecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A cluster's configuration and everybody's keys, all of it from the seed.
 *
 * @param replicas the identity of each replica, by id; and behind them those of replicas that may become members later
 * @param clients the identity of each client, by id
 */
public record Members(ClusterConfig config, List<Identity> replicas, List<Identity> clients) {
    public Members {
        replicas = List.copyOf(replicas);
        clients = List.copyOf(clients);
    }

    /** Makes the keys and the configuration of a cluster. */
    public static Members create(
            Seed seed, Protocol protocol, String signatureScheme, int replicas, int clients, Limits limits) {
        return create(seed, protocol, signatureScheme, replicas, clients, limits, false);
    }

    /** Makes the keys and the configuration of a cluster, with or without fast reads. */
    public static Members create(
            Seed seed,
            Protocol protocol,
            String signatureScheme,
            int replicas,
            int clients,
            Limits limits,
            boolean fastReads) {
        return create(seed, protocol, signatureScheme, replicas, 0, clients, limits, fastReads);
    }

    /** Makes the keys and the configuration of a cluster with spare replicas, which are no members yet. */
    public static Members create(
            Seed seed,
            Protocol protocol,
            String signatureScheme,
            int replicas,
            int spares,
            int clients,
            Limits limits,
            boolean fastReads) {
        SignatureScheme scheme = SignatureScheme.named(signatureScheme);
        SeededSecureRandom random = new SeededSecureRandom(seed.stream("keys"));
        List<Identity> replicaIdentities = new ArrayList<>();
        List<ReplicaInfo> replicaInfos = new ArrayList<>();
        for (int i = 0; i < replicas; i++) {
            PrivateKey key = scheme.generate(random);
            replicaIdentities.add(new Identity(key));
            replicaInfos.add(new ReplicaInfo(new ReplicaId(i), "simulated", 1 + i, publicKey(scheme, key)));
        }
        List<Identity> clientIdentities = new ArrayList<>();
        List<ClientInfo> clientInfos = new ArrayList<>();
        for (int i = 0; i < clients; i++) {
            PrivateKey key = scheme.generate(random);
            clientIdentities.add(new Identity(key));
            clientInfos.add(new ClientInfo(new ClientId(i), publicKey(scheme, key)));
        }
        ClusterConfig config = new ClusterConfig(
                        ClusterConfig.newClusterId(random),
                        protocol,
                        signatureScheme,
                        replicaInfos,
                        clientInfos,
                        limits,
                        fastReads,
                        protocol == Protocol.MINBFT ? Optional.of(usigs(replicas)) : Optional.empty(),
                        Administrators.NONE,
                        Epoch.FIRST,
                        Versions.newest(0))
                .withVersions(Versions.newest(0));
        for (int i = 0; i < spares; i++) {
            replicaIdentities.add(new Identity(scheme.generate(random)));
        }
        return new Members(config, replicaIdentities, clientIdentities);
    }

    /** These members, with keys that count as external for all replicas. */
    public Members withExternalKeys() {
        List<Identity> identities = replicas.stream()
                .map(own -> new Identity(SimulatedSignatures.external(own.key())))
                .toList();
        Members next = new Members(config, identities, clients);
        List<ReplicaInfo> infos = config.replicas().stream()
                .map(old -> new ReplicaInfo(
                        old.id(), old.host(), old.port(), next.keyOf(old.id().value())))
                .toList();
        return new Members(config.toBuilder().replicas(infos).build(), identities, clients);
    }

    private static UsigConfig usigs(int replicas) {
        return new UsigConfig(
                SimulatedUsigs.PROVIDER,
                Map.of(),
                IntStream.range(0, replicas).mapToObj(SimulatedUsigs::identity).toList());
    }

    /** The public key of a replica, spare or not. */
    public PublicKey keyOf(int replica) {
        return publicKey(
                SignatureScheme.named(config.signatureScheme()),
                replicas.get(replica).key());
    }

    public static PublicKey publicKey(SignatureScheme scheme, PrivateKey key) {
        try {
            return scheme.publicKey(key);
        } catch (InvalidKeyException e) {
            throw new IllegalStateException("the scheme made this key itself", e);
        }
    }
}
