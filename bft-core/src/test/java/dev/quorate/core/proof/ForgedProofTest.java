package dev.quorate.core.proof;

import static dev.quorate.core.RejectionReason.BAD_CERTIFICATE;
import static dev.quorate.core.RejectionReason.BAD_SIGNATURE;
import static dev.quorate.core.RejectionReason.FOREIGN_CLUSTER;
import static dev.quorate.core.RejectionReason.MALFORMED;
import static dev.quorate.core.RejectionReason.OVERSIZE;
import static dev.quorate.core.RejectionReason.UNKNOWN_SENDER;
import static dev.quorate.core.RejectionReason.UNKNOWN_TYPE;
import static dev.quorate.core.RejectionReason.WRONG_DIGEST;
import static dev.quorate.core.RejectionReason.WRONG_EPOCH;
import static dev.quorate.core.proof.Prover.numbered;
import static dev.quorate.core.proof.Prover.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.Limits;
import dev.quorate.core.ProofQuery;
import dev.quorate.core.Protocol;
import dev.quorate.core.ProvenEntries;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.StateProof;
import dev.quorate.core.map.Node;
import dev.quorate.core.map.SealedMap;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Damaged proofs, and forged ones whose checksum is right. */
class ForgedProofTest {

    private static final ProofQuery KEY = ProofQuery.key(text("key-123"));
    private static final ProofQuery RANGE = ProofQuery.range(text("key-100"), Optional.of(text("key-400")));

    private final NavigableMap<Bytes, Bytes> entries = numbered(500);
    private final Prover prover = new Prover(ConfigAndKeys.pbft(5), entries);
    private final ClusterConfig founding = prover.config();

    private InvalidProofException refusal(Bytes proof) {
        return refusal(proof, founding);
    }

    private static InvalidProofException refusal(Bytes proof, ClusterConfig config) {
        return assertThrows(
                InvalidProofException.class, () -> StateProof.decode(proof).check(config));
    }

    private static Bytes with(ProofContent proof, ProofQuery query, List<Bytes> nodes) {
        return Prover.encode(
                new ProofContent(query, proof.handovers(), proof.stable(), proof.top(), proof.map(), nodes));
    }

    private static Bytes with(ProofContent proof, List<Bytes> handovers, Bytes stable) {
        return Prover.encode(
                new ProofContent(proof.query(), handovers, stable, proof.top(), proof.map(), proof.nodes()));
    }

    // --- damage

    @Test
    void anyChangedByteIsRefused() {
        byte[] proof = prover.renew().prove(KEY).toArray();
        for (int i = 0; i < proof.length; i++) {
            byte[] changed = proof.clone();
            changed[i] ^= (byte) (1 << (i % 8));
            refusal(Bytes.wrap(changed));
        }
    }

    @Test
    void aCutOrLongerOrOversizedProofIsRefused() {
        byte[] proof = prover.prove(KEY).toArray();
        for (int length = 1; length < proof.length; length++) {
            assertThat(refusal(Bytes.wrap(proof, 0, length)).getMessage()).contains("cut short");
        }
        assertThat(refusal(Bytes.EMPTY)).hasMessageContaining("empty");
        assertThat(refusal(Bytes.wrap(Arrays.copyOf(proof, proof.length + 1)))).hasMessageContaining("extra bytes");
        assertThat(refusal(Bytes.wrap(Arrays.copyOf(proof, StateProof.MAX_BYTES + 1)))
                        .reason())
                .isEqualTo(OVERSIZE);
    }

    @Test
    void aLaterVersionIsNamed() {
        byte[] proof = prover.prove(KEY).toArray();
        proof[15] = 2;

        assertThat(refusal(Bytes.wrap(proof)).reason()).isEqualTo(UNKNOWN_TYPE);
        assertThat(refusal(Bytes.wrap(proof))).hasMessageContaining("version 2");
    }

    @Test
    void aProofOfAnotherClusterIsRefusedEvenWithTheSameKeys() {
        byte[] id = new byte[ClusterConfig.CLUSTER_ID_BYTES];
        id[0] = 1;
        ClusterConfig other = founding.toBuilder().clusterId(Bytes.wrap(id)).build();

        assertThat(refusal(prover.prove(KEY), other).reason()).isEqualTo(FOREIGN_CLUSTER);
    }

    // --- the map

    @Test
    void noNodeMayBeMissingMovedOrAdded() throws Exception {
        ProofContent proof = ProofContent.decode(prover.prove(RANGE));
        assertThat(proof.nodes()).hasSizeGreaterThan(3);
        for (int i = 0; i < proof.nodes().size(); i++) {
            List<Bytes> nodes = new ArrayList<>(proof.nodes());
            Bytes removed = nodes.remove(i);
            assertThat(refusal(with(proof, RANGE, nodes)).reason()).isEqualTo(WRONG_DIGEST);
            nodes.add(i == 0 ? 1 : 0, removed);
            assertThat(refusal(with(proof, RANGE, nodes)).reason()).isEqualTo(WRONG_DIGEST);
        }
        assertThat(refusal(with(proof, ProofQuery.key(RANGE.from()), proof.nodes()))
                        .reason())
                .isEqualTo(MALFORMED);
    }

    @Test
    void aRangeCannotBeProvenWithTheNodesOfAShorterOne() throws Exception {
        ProofContent shorter = ProofContent.decode(prover.prove(new ProofQuery(RANGE.from(), RANGE.to(), 3)));

        assertThat(refusal(with(shorter, RANGE, shorter.nodes())).reason()).isEqualTo(WRONG_DIGEST);
    }

    @Test
    void anEntryCannotBeOmitted() throws Exception {
        ProofContent honest = ProofContent.decode(prover.prove(KEY));
        entries.remove(KEY.from());
        ProofContent without = ProofContent.decode(new Prover(ConfigAndKeys.pbft(5), entries).prove(KEY));
        List<Bytes> otherLeaf = List.of(honest.nodes().get(0), without.nodes().get(1));

        assertThat(refusal(with(honest, KEY, otherLeaf)).reason()).isEqualTo(WRONG_DIGEST);
        assertThat(refusal(with(without, List.of(), honest.stable())))
                .hasMessageContaining("not the one that the replicas have signed");
    }

    // --- the certificate

    @Test
    void itTakesAQuorumOfDifferentMembers() {
        assertThat(refusal(prover.prove(KEY, 0, 1, 2)).reason()).isEqualTo(BAD_CERTIFICATE);
        assertThat(refusal(prover.prove(KEY, 0, 1, 2, 2)).reason()).isEqualTo(BAD_CERTIFICATE);
        assertThat(refusal(prover.prove(KEY, 0, 1, 2, 0)).reason()).isEqualTo(BAD_CERTIFICATE);
        assertThat(refusal(prover.prove(KEY, 0, 1, 2, 5)).reason()).isEqualTo(UNKNOWN_SENDER);
        assertThat(refusal(prover.prove(KEY, StableCertificate.INITIAL)).reason())
                .isEqualTo(BAD_CERTIFICATE);
    }

    @Test
    void minBftTakesMoreThanItsFaultyReplicas() {
        Prover three = new Prover(ConfigAndKeys.of(Protocol.MINBFT, 3, 1, Limits.defaults()), entries);

        assertThat(refusal(three.prove(KEY, 1), three.config()).reason()).isEqualTo(BAD_CERTIFICATE);
    }

    @Test
    void allSignersVouchForTheSameState() {
        List<Signed<Checkpoint>> votes = new ArrayList<>(certificate(0).checkpoints());
        votes.addAll(prover.certificate(SealedMap.rootOf(text("other")), Optional.empty(), 1, 2, 3)
                .checkpoints());

        assertThat(refusal(prover.prove(KEY, new StableCertificate(votes))).reason())
                .isEqualTo(BAD_CERTIFICATE);
    }

    private StableCertificate certificate(int... signers) {
        return prover.certificate(new SealedMap(entries).root(), Optional.empty(), signers);
    }

    // --- epochs

    @Test
    void signaturesOfOneEpochDoNotCountInAnother() {
        StableCertificate earlier = certificate(prover.quorum());

        assertThat(refusal(prover.renew().prove(KEY, earlier)).reason()).isEqualTo(BAD_SIGNATURE);
    }

    @Test
    void anUnsignedCertificateCountsOnlyForTheStateWithWhichTheEpochBegan() {
        prover.renew();
        Checkpoint later = certificate(0).checkpoints().get(0).message();
        StableCertificate unsigned = new StableCertificate(List.of(new Signed<>(later, Bytes.EMPTY)));

        assertThat(refusal(prover.prove(KEY, unsigned)).reason()).isEqualTo(BAD_CERTIFICATE);
    }

    @Test
    void aHandoverIsNeededAndTakesAQuorum() throws Exception {
        Bytes next = text(ClusterChange.of(founding)
                .removeReplica(new ReplicaId(4))
                .next()
                .toYaml());
        Bytes ofThree = prover.handover(next, 0, 1, 2);
        ProofContent proof = ProofContent.decode(prover.endWith(next).prove(KEY));

        assertThat(refusal(with(proof, List.of(), proof.stable())).reason()).isEqualTo(WRONG_EPOCH);
        assertThat(refusal(with(proof, List.of(ofThree), proof.stable())).reason())
                .isEqualTo(BAD_CERTIFICATE);
        assertThat(refusal(with(proof, List.of(proof.stable()), proof.stable())).reason())
                .isEqualTo(MALFORMED);
    }

    /** Whoever has the keys of an old epoch can sign anything. */
    @Test
    void aMalformedRenewalIsRefusedEvenIfAQuorumHasSignedIt() throws Exception {
        Bytes cutOff = prover.renew().handover(Bytes.fromHex("00"), prover.quorum());
        ProofContent proof = ProofContent.decode(prover.renew().prove(KEY));

        assertThat(refusal(with(proof, List.of(cutOff), proof.stable())).reason())
                .isEqualTo(MALFORMED);
    }

    // --- fuzzing

    /** A forger may change the question, but never the answer. */
    @Test
    void mutationsWithARightChecksumAreRefusedOrTrue() {
        Prover single = new Prover(ConfigAndKeys.pbft(1), entries);
        ClusterConfig config = single.config();
        byte[] proof = single.renew().prove(KEY).toArray();
        Random random = new Random(7);
        Set<RejectionReason> reasons = EnumSet.noneOf(RejectionReason.class);
        for (int i = 0; i < 1500; i++) {
            // Mostly before the leaf, where the structure is.
            byte[] changed = mutate(proof, random.nextInt(random.nextInt(4) == 0 ? proof.length : 700), random);
            try {
                ProvenEntries proven = StateProof.decode(resealed(changed)).check(config);
                Map<Bytes, Bytes> truth = entries.subMap(
                        proven.query().from(), proven.completeUpTo().orElse(text("z")));
                assertThat(proven.entries().stream().map(entry -> Map.entry(entry.key(), entry.value())))
                        .containsExactlyElementsOf(truth.entrySet());
            } catch (InvalidProofException e) {
                reasons.add(e.reason());
            }
        }
        assertThat(reasons)
                .contains(MALFORMED, WRONG_DIGEST, BAD_SIGNATURE, BAD_CERTIFICATE, WRONG_EPOCH, FOREIGN_CLUSTER);
    }

    @Test
    void aMalformedNodeIsRefusedEvenIfAQuorumHasSignedIt() throws Exception {
        Prover single = new Prover(ConfigAndKeys.pbft(1), entries);
        List<Bytes> nodes = ProofContent.decode(single.prove(KEY)).nodes();
        Random random = new Random(8);
        Set<String> outcomes = new TreeSet<>();
        for (int i = 0; i < 300; i++) {
            byte[] node = nodes.get(i % 2).toArray();
            Bytes changed = Bytes.wrap(mutate(node, random.nextInt(random.nextBoolean() ? 3 : node.length), random));
            try {
                StateProof.decode(single.proveNode(RANGE, changed)).check(single.config());
                outcomes.add("accepted");
            } catch (InvalidProofException e) {
                outcomes.add(e.reason().name());
            }
        }
        assertThat(outcomes).containsExactly("MALFORMED", "WRONG_DIGEST", "accepted");
    }

    @Test
    void theParserOfNodesThrowsOnlyWhatItDeclares() throws Exception {
        List<Bytes> nodes = ProofContent.decode(prover.prove(KEY)).nodes();
        Random random = new Random(9);
        int refused = 0;
        for (int i = 0; i < 20_000; i++) {
            byte[] node = nodes.get(i % 2).toArray();
            Bytes changed = Bytes.wrap(mutate(node, random.nextInt(node.length), random));
            try {
                assertThat(Node.parse(changed).firstKey().length()).isLessThan(changed.length());
            } catch (IllegalArgumentException e) {
                refused++;
            }
        }
        assertThat(refused).isBetween(1, 19_999);
    }

    /** Changes a byte, writes an extreme number, or removes some bytes. */
    private static byte[] mutate(byte[] original, int at, Random random) {
        ByteBuffer out = ByteBuffer.allocate(original.length + Integer.BYTES).put(original, 0, at);
        int[] extremes = {0, -1, -2, Integer.MAX_VALUE, Integer.MIN_VALUE, original.length};
        int kind = random.nextInt(4);
        int skipped = kind == 0 ? 1 + random.nextInt(100) : kind == 1 ? Integer.BYTES : 1;
        if (kind == 1) {
            out.putInt(extremes[random.nextInt(extremes.length)]);
        } else if (kind > 1) {
            out.put((byte) (original[at] + 1 + random.nextInt(kind == 2 ? 3 : 255)));
        }
        int from = Math.min(original.length, at + skipped);
        out.put(original, from, original.length - from);
        return Arrays.copyOf(out.array(), out.position());
    }

    /** The same bytes with the right length and checksum. */
    private static Bytes resealed(byte[] proof) {
        int end = proof.length - Digest.LENGTH;
        ByteBuffer out = ByteBuffer.wrap(proof).putInt(16, proof.length);
        out.put(end, Digest.sha256(Bytes.wrap(proof, 0, end)).toArray());
        return Bytes.wrap(proof);
    }
}
