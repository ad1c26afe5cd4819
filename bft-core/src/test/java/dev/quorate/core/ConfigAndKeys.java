package dev.quorate.core;

import dev.quorate.core.message.Renewal;
import dev.quorate.core.wire.Sealer;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.InvalidKeyException;
import dev.quorate.crypto.PrivateKey;
import dev.quorate.crypto.PublicKey;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.crypto.Signer;
import dev.quorate.usig.Usig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** A cluster's configuration and all of its keys, the same at every run. It has the newest feature level: see {@link #atLevel}. */
public final class ConfigAndKeys {
    private static final SignatureScheme SCHEME = SignatureScheme.named(SignatureScheme.DEFAULT);
    /** Making a signer costs as much as a signature. */
    private static final Map<Integer, Signer> SIGNERS = new ConcurrentHashMap<>();

    private final ClusterConfig config;

    private ConfigAndKeys(ClusterConfig config) {
        this.config = config;
    }

    public static ConfigAndKeys of(Protocol protocol, int replicas, int clients, Limits limits) {
        return of(protocol, replicas, clients, limits, false);
    }

    public static ConfigAndKeys of(Protocol protocol, int replicas, int clients, Limits limits, boolean fastReads) {
        List<ClusterConfig.ReplicaInfo> replicaInfos = new ArrayList<>();
        for (int i = 0; i < replicas; i++) {
            replicaInfos.add(new ClusterConfig.ReplicaInfo(
                    new ReplicaId(i), "localhost", 7000 + i, signer(i).publicKey()));
        }
        List<ClusterConfig.ClientInfo> clientInfos = new ArrayList<>();
        for (int i = 0; i < clients; i++) {
            clientInfos.add(new ClusterConfig.ClientInfo(
                    new ClientId(i), signer(1000 + i).publicKey()));
        }
        Bytes clusterId = Bytes.copyOf(new byte[ClusterConfig.CLUSTER_ID_BYTES]);
        Optional<UsigConfig> usigs = Optional.of(TestUsigs.of(
                        replicaInfos.stream().map(ClusterConfig.ReplicaInfo::id).toList()))
                .filter(made -> protocol == Protocol.MINBFT);
        return new ConfigAndKeys(new ClusterConfig(
                clusterId,
                protocol,
                SignatureScheme.DEFAULT,
                replicaInfos,
                clientInfos,
                limits.forNewCluster(Versions.newest(0)),
                fastReads,
                usigs,
                Administrators.NONE,
                Epoch.FIRST,
                Versions.newest(0)));
    }

    public static ConfigAndKeys pbft(int replicas) {
        return of(Protocol.PBFT, replicas, 4, Limits.defaults());
    }

    /** The same replicas in the epoch after one that ended at {@code begin}, because some had forgotten what they said. */
    public ConfigAndKeys renewedAt(SequenceNumber begin) {
        return in(config.followedBy(Renewal.of(config).encode(), begin, Digest.sha256(Bytes.EMPTY)));
    }

    /** The same replicas with a later configuration. */
    public ConfigAndKeys in(ClusterConfig later) {
        return new ConfigAndKeys(later);
    }

    /** The same replicas at another level. */
    public ConfigAndKeys at(Versions versions) {
        return in(config.withVersions(versions));
    }

    public ConfigAndKeys atLevel(int level) {
        return at(new Versions(level, 0));
    }

    /** The same replicas, which stripe proposals from this size on. */
    public ConfigAndKeys striping(int bytes) {
        return with(Limit.STRIPE_BYTES, bytes);
    }

    public ConfigAndKeys with(Limit limit, int value) {
        return in(config.withLimits(config.limits().with(limit, value)));
    }

    public ClusterConfig config() {
        return config;
    }

    public Identity replica(int id) {
        return new Identity(key(id));
    }

    public Identity client(int id) {
        return new Identity(key(1000 + id));
    }

    public Sealer replicaSealer(int id) {
        return replicaSealer(id, TestUsigs.of(id));
    }

    /** Of a replica with that USIG. */
    public Sealer replicaSealer(int id, Usig usig) {
        return sealer(id, signer(id), usig);
    }

    public Sealer clientSealer(int id) {
        return sealer(id, signer(1000 + id), TestUsigs.of(id));
    }

    /** A client's sealer whose signatures are blank, for tests of many requests that never validate them. */
    public Sealer unsignedSealer(int id) {
        Signer blank = new Signer() {
            @Override
            public PublicKey publicKey() {
                return signer(1000 + id).publicKey();
            }

            @Override
            public byte[] sign(byte[] message) {
                return new byte[SCHEME.signatureLength()];
            }
        };
        return sealer(id, blank, TestUsigs.of(id));
    }

    private Sealer sealer(int id, Signer signer, Usig usig) {
        return new Sealer(config, id, signer, Optional.of(usig));
    }

    private static PrivateKey key(int number) {
        byte[] seed = new byte[32];
        seed[0] = (byte) number;
        seed[1] = (byte) (number >> 8);
        return new PrivateKey(SignatureScheme.DEFAULT, Bytes.wrap(seed));
    }

    private static Signer signer(int number) {
        return SIGNERS.computeIfAbsent(number, unknown -> {
            try {
                return SCHEME.signer(key(number));
            } catch (InvalidKeyException e) {
                throw new AssertionError(e);
            }
        });
    }
}
