package dev.quorate.core.proof;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.ProofQuery;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.StateProof;
import dev.quorate.core.View;
import dev.quorate.core.map.MapRoot;
import dev.quorate.core.map.Node;
import dev.quorate.core.map.SealedMap;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.message.Renewal;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.StreamPosition;
import dev.quorate.core.smr.state.Manifest;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.usig.UniqueIdentifier;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** A cluster with one map, which signs what a test asks for. Its epochs can end. */
public final class Prover {

    private static final Digest TOP = Digest.sha256(Bytes.EMPTY);

    private final SealedMap map;
    private final List<Bytes> handovers = new ArrayList<>();
    private ConfigAndKeys cluster;

    public Prover(ConfigAndKeys cluster, Map<Bytes, Bytes> entries) {
        this.cluster = cluster;
        this.map = new SealedMap(entries);
    }

    public static Bytes text(String text) {
        return Bytes.wrap(text.getBytes(UTF_8));
    }

    /** The keys key-000, key-001 and so on, each with a value that names it. */
    public static NavigableMap<Bytes, Bytes> numbered(int count) {
        NavigableMap<Bytes, Bytes> entries = new TreeMap<>();
        for (int i = 0; i < count; i++) {
            entries.put(text(String.format(Locale.ROOT, "key-%03d", i)), text("value of " + i));
        }
        return entries;
    }

    public ClusterConfig config() {
        return cluster.config();
    }

    /** The first checkpoint after the epoch's beginning. */
    public SequenceNumber at() {
        return config().epoch().begin().plus(config().limits().get(Limit.CHECKPOINT_INTERVAL));
    }

    /** Ends the epoch because a replica has rejoined. */
    public Prover renew() {
        return endWith(Renewal.of(config()).encode());
    }

    /** Ends the epoch with a change that removes the last replica. */
    public Prover shrink() {
        ClusterChange change = ClusterChange.of(config()).removeReplica(new ReplicaId(config().n() - 1));
        return endWith(text(change.next().toYaml()));
    }

    /** Ends the epoch with a change that keeps the members. */
    public Prover retune() {
        return endWith(text(change().toYaml()));
    }

    /** Raises the service's version. */
    Prover migrate() {

        return endWith(
                text(ClusterChange.of(config()).raiseServiceVersion().next().toYaml()));
    }

    /** The configuration that {@link #retune} leads to, as it is planned. */
    public ClusterConfig change() {
        return ClusterChange.of(config()).limit(Limit.PIPELINE_DEPTH, 3).next();
    }

    /** A later configuration in which these replicas have other keys. This cluster stays as it is. */
    public ClusterConfig withNewKeys(int... replicas) {
        String yaml = change().toYaml();
        ClusterConfig others = ConfigAndKeys.pbft(2 * config().n()).config();
        for (int id : replicas) {
            yaml = yaml.replace(keyOf(config(), id), keyOf(others, config().n() + id));
        }
        return ClusterConfig.parse(yaml);
    }

    private static String keyOf(ClusterConfig config, int replica) {
        return config.replica(new ReplicaId(replica)).key().encoded().toHex();
    }

    /** Those of all epochs so far. */
    public List<Bytes> handovers() {
        return List.copyOf(handovers);
    }

    Prover endWith(Bytes configuration) {
        handovers.add(handover(configuration, quorum()));
        cluster = cluster.in(config().followedBy(configuration, at(), root(map.root())));
        return this;
    }

    /** A HANDOVER of the present epoch. */
    Bytes handover(Bytes configuration, int... signers) {
        StableCertificate end = certificate(map.root(), Optional.of(Digest.sha256(configuration)), signers);
        return cluster.replicaSealer(0)
                .seal(new Handover(new ReplicaId(0), end, configuration))
                .frame();
    }

    int[] quorum() {
        return IntStream.range(0, config().protocol().quorum(config().n())).toArray();
    }

    private Digest root(MapRoot of) {
        return Manifest.root(at(), TOP, Optional.of(of));
    }

    /** A quorum's certificate for any state at {@link #at}. */
    public StableCertificate certificate(Digest root) {
        return certificate(root, Optional.empty(), quorum());
    }

    StableCertificate certificate(MapRoot of, Optional<Digest> next, int... signers) {
        return certificate(root(of), next, signers);
    }

    private StableCertificate certificate(Digest root, Optional<Digest> next, int... signers) {
        List<Signed<Checkpoint>> votes = new ArrayList<>();
        for (int signer : signers) {
            List<StreamPosition> streams = next.isEmpty() ? streams() : List.of();
            Checkpoint vote = new Checkpoint(new ReplicaId(signer), at(), root, streams, next);
            votes.add(cluster.replicaSealer(signer).seal(vote).signed());
        }
        return new StableCertificate(votes);
    }

    /** In MinBFT each stream has a VIEW-CHANGE, whose UI a checker cannot verify. */
    private List<StreamPosition> streams() {
        List<StreamPosition> streams = new ArrayList<>();
        for (int i = 0; config().protocol() == Protocol.MINBFT && i < config().n(); i++) {
            View view = new View(1);
            UniqueIdentifier ui = cluster.replicaSealer(i)
                    .seal(new MinViewChange(new ReplicaId(i), view))
                    .ui();
            streams.add(new StreamPosition(ui.place() + 1, Optional.of(new StreamPosition.Left(view, ui))));
        }
        return streams;
    }

    Bytes stable(StableCertificate certificate) {
        return cluster.replicaSealer(0)
                .seal(new Stable(new ReplicaId(0), certificate))
                .frame();
    }

    /** A proof at {@link #at}. */
    public Bytes prove(ProofQuery query) {
        return prove(query, certificate(map.root(), Optional.empty(), quorum()));
    }

    Bytes prove(ProofQuery query, int... signers) {
        return prove(query, certificate(map.root(), Optional.empty(), signers));
    }

    Bytes prove(ProofQuery query, StableCertificate certificate) {
        List<Bytes> nodes = new ArrayList<>();
        var _ = new QueryRun(query, map.root(), id -> {
            Node node = map.load(id);
            nodes.add(node.content());
            return node;
        });
        return encode(new ProofContent(query, handovers, stable(certificate), TOP, map.root(), nodes));
    }

    /** Encodes a proof as release 1.0 did. */
    static Bytes encode(ProofContent proof) {
        ByteBuffer out = ByteBuffer.allocate(StateProof.MAX_BYTES);
        Fields.put(out, proof.query().from());
        Fields.put(out, proof.query().to().orElse(Bytes.EMPTY));
        out.putInt(proof.query().limit()).putInt(proof.handovers().size());
        proof.handovers().forEach(handover -> Fields.put(out, handover));
        Fields.put(out, proof.stable());
        out.put(proof.top().toArray()).put(proof.map().encode().unsafeBuffer());
        out.putInt(proof.nodes().size());
        proof.nodes().forEach(node -> Fields.put(out, node));
        return ProofContent.CONTAINER.write(
                ProofContent.CONTAINER.length(out.position()), content -> content.put(out.flip()));
    }

    /** A proof that a quorum has signed a map with this node as its root. */
    Bytes proveNode(ProofQuery query, Bytes node) {
        MapRoot root = SealedMap.rootOf(node);
        Bytes stable = stable(certificate(root, Optional.empty(), quorum()));
        return encode(new ProofContent(query, handovers, stable, TOP, root, List.of(node)));
    }
}
