package dev.quorate.core.proof;

import static dev.quorate.core.proof.Prover.numbered;
import static dev.quorate.core.proof.Prover.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.Limits;
import dev.quorate.core.ProofQuery;
import dev.quorate.core.Protocol;
import dev.quorate.core.ProvenEntries;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.StateMap;
import dev.quorate.core.StateProof;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.receipt.ClusterHistory;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a valid proof shows, and to whom. */
class StateProofTest {

    private static final ProofQuery KEY = ProofQuery.key(text("key-123"));
    private static final ProofQuery ALL = ProofQuery.range(Bytes.EMPTY, Optional.empty());

    private static Prover prover(Protocol protocol) {
        return new Prover(ConfigAndKeys.of(protocol, 5, 1, Limits.defaults()), numbered(500));
    }

    private static ProvenEntries check(Bytes proof, ClusterConfig config) throws InvalidProofException {
        return StateProof.decode(proof).check(config);
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void showsAValueInAFewKib(Protocol protocol) throws Exception {
        Prover prover = prover(protocol);
        Bytes proof = prover.prove(KEY);

        ProvenEntries proven = check(proof, prover.config());

        assertThat(proven.get(KEY.from())).contains(text("value of 123"));
        assertThat(proven.position()).isEqualTo(prover.at());
        assertThat(proven.epoch()).isZero();
        assertThat(proven.query()).isEqualTo(KEY);
        assertThat(proven.rest()).isEmpty();
        assertThat(proven.firstKey()).isEqualTo(text("key-000"));
        assertThat(proof.length()).isLessThan(6 << 10);
    }

    @Test
    void saysNothingOfKeysOutsideItsRange() throws Exception {
        Prover prover = prover(Protocol.PBFT);
        ProofQuery two = new ProofQuery(text("key-100"), Optional.empty(), 2);

        ProvenEntries proven = check(prover.prove(two), prover.config());

        assertThat(proven.get(text("key-100x"))).isEmpty();
        assertThat(proven.completeUpTo()).contains(text("key-101\0"));
        assertThatIllegalArgumentException().isThrownBy(() -> proven.get(text("key-099")));
        assertThatIllegalArgumentException().isThrownBy(() -> proven.get(text("key-101\0")));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void agreesWithATreeMap(long seed) throws Exception {
        Random random = new Random(seed);
        NavigableMap<Bytes, Bytes> model = new TreeMap<>();
        for (int left = 1 + random.nextInt(3000); left > 0; left--) {
            int longest = random.nextInt(100) == 0 ? 60_000 : random.nextInt(10) == 0 ? 2000 : 50;
            model.put(someKey(random), bytes(random, random.nextInt(longest)));
        }
        Prover prover = new Prover(ConfigAndKeys.pbft(1), model);
        for (int i = 0; i < 40; i++) {
            ProofQuery query = someQuery(random, model);
            NavigableMap<Bytes, Bytes> expected = query.to()
                    .map(to -> model.subMap(query.from(), true, to, false))
                    .orElseGet(() -> model.tailMap(query.from(), true));

            ProvenEntries proven = check(prover.prove(query), prover.config());

            NavigableMap<Bytes, Bytes> covered = proven.completeUpTo()
                    .map(end -> expected.headMap(end, false))
                    .orElse(expected);
            assertThat(proven.entries()).isEqualTo(entriesOf(covered)).hasSizeLessThanOrEqualTo(query.limit());
            assertThat(proven.rest().isPresent()).isEqualTo(covered.size() < expected.size());
            assertThat(covered.isEmpty()).isEqualTo(expected.isEmpty());
            assertThat(proven.firstKey()).isEqualTo(model.firstKey());
        }
    }

    private static List<StateMap.Entry> entriesOf(Map<Bytes, Bytes> map) {
        return map.entrySet().stream()
                .map(entry -> new StateMap.Entry(entry.getKey(), entry.getValue()))
                .toList();
    }

    private static ProofQuery someQuery(Random random, NavigableMap<Bytes, Bytes> model) {
        Bytes one = someKey(random);
        Bytes other = someKey(random);
        int limit = random.nextBoolean() ? 1 + random.nextInt(50) : Integer.MAX_VALUE;
        return switch (random.nextInt(4)) {
            case 0 -> ProofQuery.key(one);
            case 1 -> ProofQuery.key(Objects.requireNonNullElse(model.floorKey(one), model.lastKey()));
            default -> new ProofQuery(one, Optional.of(other).filter(to -> to.compareTo(one) > 0), limit);
        };
    }

    /** From four byte values, so that keys are often prefixes and successors of each other. */
    private static Bytes someKey(Random random) {
        byte[] key = new byte[random.nextInt(100) == 0 ? StateMap.MAX_KEY_BYTES : random.nextInt(9)];
        for (int i = 0; i < key.length; i++) {
            key[i] = (byte) (random.nextInt(4) * 85);
        }
        return Bytes.wrap(key);
    }

    private static Bytes bytes(Random random, int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return Bytes.wrap(bytes);
    }

    @Test
    void aLargeRangeComesInSeveralProofsAndTheLargestValueFitsIntoEach() throws Exception {
        NavigableMap<Bytes, Bytes> model = numbered(40);
        model.replaceAll((key, value) -> Bytes.wrap(new byte[25_000]));
        model.put(text("key-009x"), Bytes.wrap(new byte[StateMap.MAX_VALUE_BYTES]));
        Prover prover = new Prover(ConfigAndKeys.pbft(1), model);

        List<Integer> sizes = new ArrayList<>();
        List<StateMap.Entry> all = new ArrayList<>();
        for (Optional<ProofQuery> next = Optional.of(ALL); next.isPresent(); ) {
            ProvenEntries proven = check(prover.prove(next.get()), prover.config());
            sizes.add(proven.entries().size());
            all.addAll(proven.entries());
            next = proven.rest();
        }

        assertThat(all).isEqualTo(entriesOf(model));
        assertThat(sizes).as("part of the format").containsExactly(11, 11, 11, 8);
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void isValidForEveryEarlierConfiguration(Protocol protocol) throws Exception {
        Prover prover = prover(protocol);
        List<ClusterConfig> configs = List.of(
                prover.config(),
                prover.renew().config(),
                prover.shrink().config(),
                prover.renew().config(),
                prover.renew().config());
        StateProof proof = StateProof.decode(prover.prove(KEY));

        for (ClusterConfig config : configs) {
            assertThat(ClusterHistory.of(config)
                            .reportingTo(doubt -> {})
                            .check(proof)
                            .epoch())
                    .isEqualTo(prover.config().epoch().number());
        }
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void aMigratedStateDoesNotPassForOneOfTheEpochBefore(Protocol protocol) throws Exception {
        ConfigAndKeys cluster = ConfigAndKeys.of(protocol, 5, 1, Limits.defaults());
        Prover prover = new Prover(cluster, numbered(3));
        ProofContent real = ProofContent.decode(prover.prove(KEY));
        StableCertificate end =
                prover.certificate(real.map(), Optional.of(Digest.sha256(text("next"))), prover.quorum());
        Bytes stable =
                cluster.replicaSealer(0).seal(new Stable(new ReplicaId(0), end)).frame();
        Bytes relabeled = Prover.encode(new ProofContent(KEY, List.of(), stable, real.top(), real.map(), real.nodes()));

        assertThatThrownBy(() -> check(relabeled, cluster.config())).hasMessageContaining("the end of epoch 0");
        assertThat(check(prover.prove(KEY), cluster.config()).serviceVersion()).isZero();
        assertThat(check(prover.migrate().prove(KEY), cluster.config()).serviceVersion())
                .isOne();
    }

    @Test
    void theFirstStateOfAnEpochIsProvenByTheHandoverOrByTheConfiguration() throws Exception {
        Prover prover = prover(Protocol.PBFT);
        ClusterConfig founding = prover.config();
        ClusterConfig current = prover.shrink().config();
        Bytes proof = prover.prove(KEY, StableCertificate.ofBegin(current.epoch()));

        assertThat(check(proof, founding).position()).isEqualTo(current.epoch().begin());
        assertThat(check(proof, current)).isEqualTo(check(proof, founding));
    }

    @Test
    void aLaterConfigurationIsToldWhichOneItTakes() {
        Prover prover = prover(Protocol.PBFT);
        Bytes proof = prover.prove(KEY);
        ClusterConfig later = prover.shrink().config();

        InvalidProofException refusal = assertThrows(InvalidProofException.class, () -> check(proof, later));

        assertThat(refusal.reason()).isEqualTo(RejectionReason.WRONG_EPOCH);
        assertThat(refusal)
                .hasMessageContaining("the proof is of epoch 0, but the configuration is of the later epoch 1");
    }

    /** Never write these files again: users keep proofs. */
    @ParameterizedTest
    @ValueSource(strings = {"pbft", "minbft"})
    void proofsOfVersion1StayValid(String protocol) throws Exception {
        Path samples = Path.of(StateProofTest.class.getResource("version-1").toURI());

        StateProof proof = StateProof.read(samples.resolve(protocol + ".proof"));
        ClusterConfig earlier = ClusterConfig.load(samples.resolve(protocol + ".yaml"));

        ProvenEntries proven =
                ClusterHistory.of(earlier).reportingTo(doubt -> {}).check(proof);
        if (protocol.equals("pbft")) { // Its cluster has shrunk below the earlier quorum.
            assertThatThrownBy(() -> proof.check(earlier)).hasMessageContaining("may be forged");
        }

        assertThat(proven.entries()).containsExactly(new StateMap.Entry(text("key-123"), text("value of 123")));
        assertThat(proven.epoch()).isEqualTo(1);
        assertThat(proven.position().value()).isEqualTo(192);
    }

    @Test
    void needsEveryHandoverSinceTheCheckersConfiguration() throws Exception {
        Prover prover = prover(Protocol.PBFT);
        ClusterConfig founding = prover.config();
        ProofContent real = ProofContent.decode(prover.retune().prove(KEY));

        Bytes bare =
                Prover.encode(new ProofContent(KEY, List.of(), real.stable(), real.top(), real.map(), real.nodes()));

        assertThat(assertThrows(InvalidProofException.class, () -> check(bare, founding)))
                .hasMessageContaining("has no handovers that lead there from epoch 0");
    }

    @Test
    void refusesQueriesThatMakeNoSense() {
        Bytes tooLong = Bytes.wrap(new byte[StateMap.MAX_KEY_BYTES + 1]);
        assertThatIllegalArgumentException().isThrownBy(() -> ProofQuery.key(tooLong));
        assertThatIllegalArgumentException().isThrownBy(() -> ProofQuery.range(text("b"), Optional.of(text("b"))));
        assertThatIllegalArgumentException().isThrownBy(() -> new ProofQuery(text("a"), Optional.empty(), 0));
    }
}
