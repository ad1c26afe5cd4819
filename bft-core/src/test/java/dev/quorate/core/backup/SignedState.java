package dev.quorate.core.backup;

import static dev.quorate.core.proof.Prover.text;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.map.NodeId;
import dev.quorate.core.map.SealedMap;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.proof.Prover;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.smr.state.TestImages;
import dev.quorate.crypto.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** A state with a map, at the first checkpoint of a {@link Prover}'s present epoch. */
record SignedState(Prover cluster, StateImage image, SealedMap map) {
    static final SortedMap<String, Bytes> FILES = new TreeMap<>(Map.of("store.properties", text("quota=1\n")));

    static Prover cluster(Protocol protocol, int n) {
        return cluster(protocol, n, Limits.defaults());
    }

    static Prover cluster(Protocol protocol, int n, Limits limits) {
        ConfigAndKeys keys = ConfigAndKeys.of(protocol, n, 1, limits);
        return new Prover(keys, Prover.numbered(1));
    }

    static SignedState of(Prover cluster, Bytes fields, Map<Bytes, Bytes> entries) {
        SealedMap map = new SealedMap(entries);
        return new SignedState(cluster, TestImages.of(text("sessions"), fields).with(Optional.of(map.root())), map);
    }

    /** Two chunks, and a map with an inner node, leaves and a large value. */
    static SignedState small(Prover cluster) {
        Map<Bytes, Bytes> entries = Prover.numbered(200);
        entries.put(text("large"), text("x".repeat(1100)));
        return of(cluster, text("fields"), entries);
    }

    ClusterConfig config() {
        return cluster.config();
    }

    SequenceNumber at() {
        return cluster.at();
    }

    StableCertificate certificate() {
        return cluster.certificate(image.root(at()));
    }

    BackupHead head() {
        return new BackupHead(config(), cluster.handovers(), certificate(), FILES);
    }

    Bytes node(NodeId id) {
        return map.load(id).content();
    }

    byte[] file() throws IOException {
        return file(head());
    }

    byte[] file(BackupHead head) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        BackupWriter writer = new BackupWriter(out, head);
        writer.state(image, this::node);
        writer.finish(head.checkpoint());
        return out.toByteArray();
    }
}
