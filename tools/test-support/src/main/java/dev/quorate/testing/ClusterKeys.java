package dev.quorate.testing;

import dev.quorate.core.Administrators;
import dev.quorate.core.BftClient;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ClientInfo;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Epoch;
import dev.quorate.core.Identity;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.Versions;
import dev.quorate.core.wire.Sealer;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.InvalidKeyException;
import dev.quorate.crypto.PrivateKey;
import dev.quorate.crypto.PublicKey;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.junit.TestCluster;
import dev.quorate.junit.ports.Ports;
import dev.quorate.usig.Usig;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A cluster's configuration with all of its keys, for tests that forge messages or play a member. It starts no replica:
 * {@link TestCluster} does.
 */
public final class ClusterKeys {
    private static final SignatureScheme SCHEME = SignatureScheme.named(SignatureScheme.DEFAULT);
    private static final SecureRandom RANDOM = new SecureRandom();

    private final ClusterConfig config;
    private final List<Identity> replicas;
    private final List<Identity> clients;

    private ClusterKeys(ClusterConfig config, List<Identity> replicas, List<Identity> clients) {
        this.config = config;
        this.replicas = replicas;
        this.clients = clients;
    }

    public static ClusterKeys of(int replicas, int clients) {
        return of(replicas, clients, Patience.limits());
    }

    /** A new PBFT cluster that exists only in memory, with ports that are free now. */
    public static ClusterKeys of(int replicas, int clients, Limits limits) {
        List<Identity> replicaKeys = newIdentities(replicas);
        List<Identity> clientKeys = newIdentities(clients);
        List<ReplicaInfo> replicaInfos = new ArrayList<>();
        for (int id = 0; id < replicas; id++) {
            replicaInfos.add(
                    new ReplicaInfo(new ReplicaId(id), "127.0.0.1", Ports.next(), publicKey(replicaKeys.get(id))));
        }
        List<ClientInfo> clientInfos = new ArrayList<>();
        for (int id = 0; id < clients; id++) {
            clientInfos.add(new ClientInfo(new ClientId(id), publicKey(clientKeys.get(id))));
        }
        ClusterConfig config = new ClusterConfig(
                        ClusterConfig.newClusterId(RANDOM),
                        Protocol.PBFT,
                        SignatureScheme.DEFAULT,
                        replicaInfos,
                        clientInfos,
                        limits,
                        false,
                        Optional.empty(),
                        Administrators.NONE,
                        Epoch.FIRST,
                        Versions.newest(0))
                .withVersions(Versions.newest(0));
        return new ClusterKeys(config, replicaKeys, clientKeys);
    }

    /** The keys that a cluster has now. */
    public static ClusterKeys of(TestCluster cluster) throws IOException {
        ClusterFolder folder = cluster.folder();
        ClusterConfig config = cluster.config();
        List<Identity> replicas = new ArrayList<>();
        for (int id = 0; id < config.n(); id++) {
            replicas.add(folder.replicaIdentity(config, id));
        }
        List<Identity> clients = new ArrayList<>();
        for (int id = 0; id < config.clients().size(); id++) {
            clients.add(folder.clientIdentity(config, id));
        }
        return new ClusterKeys(config, replicas, clients);
    }

    /** These members and keys under another cluster id. */
    public ClusterKeys withOtherClusterId() {
        ClusterConfig other =
                config.toBuilder().clusterId(ClusterConfig.newClusterId(RANDOM)).build();
        return new ClusterKeys(other, replicas, clients);
    }

    public static Identity newIdentity() {
        return new Identity(SCHEME.generate(RANDOM));
    }

    private static List<Identity> newIdentities(int count) {
        List<Identity> identities = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            identities.add(newIdentity());
        }
        return identities;
    }

    private static PublicKey publicKey(Identity identity) {
        return publicKey(identity.key());
    }

    private static PublicKey publicKey(PrivateKey key) {
        try {
            return SCHEME.publicKey(key);
        } catch (InvalidKeyException e) {
            throw new AssertionError(e);
        }
    }

    public ClusterConfig config() {
        return config;
    }

    public Identity replica(int id) {
        return replicas.get(id);
    }

    public Identity client(int id) {
        return clients.get(id);
    }

    public int port(int replica) {
        return config.replicas().get(replica).port();
    }

    /** A client for replicas that the test plays. The caller closes it. */
    public BftClient connect(int client) {
        return BftClient.connect(config, client(client));
    }

    public Sealer replicaSealer(int id) {
        return replicaSealer(id, Optional.empty());
    }

    public Sealer replicaSealer(int id, Optional<Usig> usig) {
        return sealer(id, replica(id), usig);
    }

    public Sealer clientSealer(int id) {
        return sealer(id, client(id), Optional.empty());
    }

    private Sealer sealer(int id, Identity identity, Optional<Usig> usig) {
        try {
            return new Sealer(config, id, SCHEME.signer(identity.key()), usig);
        } catch (InvalidKeyException e) {
            throw new AssertionError(e);
        }
    }

    public Bytes clusterId() {
        return config.clusterId();
    }
}
