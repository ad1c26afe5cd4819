package dev.quorate.core.receipt;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SignedChange;
import dev.quorate.core.TestOperations;
import dev.quorate.core.Versions;
import dev.quorate.core.message.Answer;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Origin;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.Statement;
import dev.quorate.core.proof.Excerpt;
import dev.quorate.core.proof.KeyChange;
import dev.quorate.core.proof.ReceiptContent;
import dev.quorate.core.proof.ReplicaKeys;
import dev.quorate.core.wire.EpochEndVote;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.PublicKey;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.crypto.hash.Sha256Suffix;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Receipts in which one replica is faulty, in Java and in the manual's script. */
class ReceiptBordersTest {
    private static final SignatureScheme SCHEME = SignatureScheme.named(SignatureScheme.DEFAULT);
    private static final Bytes CALL = Bytes.wrap("pay".getBytes(UTF_8));
    private static final ClientId CLIENT = new ClientId(0);
    private static final Result STATED = new Statement(
                    Origin.of(TestOperations.of(CLIENT, new SequenceNumber(5), CALL)),
                    CLIENT,
                    Digest.sha256(CALL),
                    Result.ok(CALL))
            .toResult();

    private final ConfigAndKeys keys = ConfigAndKeys.pbft(4);
    private final ClusterConfig first = keys.config();

    @TempDir
    private Path files;

    private byte[] signed(int epoch) {
        return Statement.signedBytes(
                first.clusterId(), epoch, Answer.whole(STATED).digest());
    }

    private Bytes sign(int key, byte[] message) throws Exception {
        return Bytes.wrap(SCHEME.signer(keys.replica(key).key()).sign(message));
    }

    private PublicKey publicKey(int key) throws Exception {
        return SCHEME.publicKey(keys.replica(key).key());
    }

    /** The signatures are those of the replicas from 0 on. */
    private Receipt receipt(int epoch, List<KeyChange> changes, Bytes... signatures) throws Exception {
        return Receipt.decode(new ReceiptContent(
                        first.clusterId(),
                        epoch,
                        CALL,
                        STATED.value(),
                        IntStream.range(0, signatures.length)
                                .mapToObj(i -> new ReceiptContent.Signature(i, signatures[i]))
                                .toList(),
                        changes)
                .encode());
    }

    private Receipt sound(int epoch) throws Exception {
        return receipt(epoch, List.of(), sign(0, signed(epoch)), sign(1, signed(epoch)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"minbft", "MinBFT"})
    void oneSignatureIsTooFewHoweverTheProtocolIsSpelled(String protocol) throws Exception {
        String yaml = ConfigAndKeys.of(Protocol.MINBFT, 3, 1, Limits.defaults())
                .config()
                .toYaml()
                .replace("protocol: minbft", "protocol: " + protocol);
        assertThat(ClusterConfig.load(Files.writeString(files.resolve("java.yaml"), yaml))
                        .f())
                .isOne();
        assertThat(script(yaml, receipt(0, List.of(), sign(0, signed(0))).toText()))
                .startsWith("refused");
    }

    @Test
    void theScriptAcceptsEverySignatureThatAClientCounts() throws Exception {
        assertThat(script(first.toYaml(), sound(0).toText())).startsWith("valid");
        Bytes odd = signWithTorsion(1, signed(0));
        boolean counts = new ReplicaKeys(first).verifies(new ReplicaId(1), signed(0), odd);
        assertThat(script(
                        first.toYaml(),
                        receipt(0, List.of(), sign(0, signed(0)), odd).toText()))
                .startsWith(counts ? "valid" : "refused");
    }

    /** The neutral point, with y = p + 1, and with a sign although x = 0. */
    @ParameterizedTest
    @ValueSource(ints = {-18, 1})
    void theScriptRefusesAPointThatIsNotCanonical(int offset) throws Exception {
        Bytes odd =
                signWith(bytes(BigInteger.TWO.pow(255).add(BigInteger.valueOf(offset))), BigInteger.ZERO, 1, signed(0));

        assertThat(new ReplicaKeys(first).verifies(new ReplicaId(1), signed(0), odd))
                .isFalse();
        assertThat(script(
                        first.toYaml(),
                        receipt(0, List.of(), sign(0, signed(0)), odd).toText()))
                .startsWith("refused");
    }

    @ParameterizedTest
    @ValueSource(strings = {"pbft", "minbft"})
    void theScriptFollowsTheChangesInAStoredReceipt(String name) throws Exception {
        Path samples = Path.of("src/test/resources/receipts");

        assertThat(script(
                        Files.readString(samples.resolve(name + ".yaml")),
                        Files.readString(samples.resolve(name + ".receipt")),
                        "--no-strict"))
                .contains("\nvalid\n");
    }

    @Test
    void bothFollowStoredExcerptsAndAStoredHistory() throws Exception {
        Path sample = Path.of("src/test/resources/receipts/level-5");
        ClusterConfig trusted = ClusterConfig.load(sample.resolve("first.yaml"));
        Receipt receipt = Receipt.read(sample.resolve("rotated.receipt"));

        assertThat(receipt.check(despiteDoubts(trusted).following(sample)).value())
                .isEqualTo(receipt.check(despiteDoubts(trusted)).value());
        assertThat(script(trusted.toYaml(), receipt.toText(), "--no-strict")).contains("\nvalid\n");
        assertThat(script(trusted.toYaml(), receipt.toText(), "--history", sample.toString(), "--no-strict"))
                .contains("\nvalid\n");
    }

    @Test
    void bothRefuseAFileWithTwoReceipts() throws Exception {
        String both = sound(0).toText() + receipt(0, List.of()).toText();
        assertThatThrownBy(() -> Receipt.decode(Bytes.wrap(both.getBytes(UTF_8))))
                .hasMessageContaining("several");
        assertThat(script(first.toYaml(), both)).startsWith("refused");
    }

    @Test
    void aLargerClusterRefusesAnEarlierReceiptAlthoughItHasTheSignersKeys() throws Exception {
        Receipt early = sound(0);
        assertThatThrownBy(() -> early.check(ConfigAndKeys.pbft(7).config())).hasMessageContaining("but 3 have to");
    }

    /** In a split, replicas vote for a change that a recovery may then give up. Replica 0 is faulty, and has kept the votes. */
    @Test
    void aChangeThatNeverTookEffectLetsNoReplicaSignAlone() throws Exception {
        KeyChange givenUp =
                voted(ClusterChange.of(first).removeReplica(new ReplicaId(3)).next());
        Receipt forged = receipt(1, List.of(givenUp), sign(0, signed(1)));
        assertThatThrownBy(() -> forged.check(despiteDoubts(first))).isInstanceOf(InvalidProofException.class);
        assertThat(script(first.toYaml(), forged.toText(), "--no-strict")).startsWith("refused");
    }

    /** Replicas 0 and 1 get the keys 10 and 11. */
    private Bytes rotation() throws Exception {
        ClusterConfig next = ClusterChange.of(first)
                .replicaKey(new ReplicaId(0), publicKey(10))
                .replicaKey(new ReplicaId(1), publicKey(11))
                .next();
        return SignedChange.of(first, next, List.of()).configuration();
    }

    private List<EpochEndVote> quorumFor(Bytes text) throws Exception {
        return List.of(vote(0, 0, text), vote(1, 0, text), vote(2, 0, text));
    }

    private Receipt rotated(int epoch, KeyChange... changes) throws Exception {
        return receipt(epoch, List.of(changes), sign(10, signed(epoch)), sign(11, signed(epoch)));
    }

    /** These tests are about signatures, and check with a configuration from before the keys changed. */
    private static ClusterHistory despiteDoubts(ClusterConfig trusted) {
        return ClusterHistory.of(trusted).reportingTo(doubt -> {});
    }

    private ClusterHistory historyWith(KeyChange change) throws Exception {
        Files.write(
                files.resolve("epoch-" + change.epoch() + ".handover"),
                change.toFile().toArray());
        return despiteDoubts(first).following(files);
    }

    @Test
    void withAHistoryKeysSignOnlyForTheirOwnEpoch() throws Exception {
        ClusterHistory history = historyWith(new KeyChange(1, rotation(), quorumFor(rotation())));

        assertThat(history.replacedKeys(sound(0).check(history))).isEqualTo(Map.of(0, 1L, 1, 1L));
        assertThat(history.replacedKeys(rotated(1).check(history))).isEmpty();
        assertThat(history.replacedKeys(rotated(2).check(history))).isEmpty();
        for (Receipt forged :
                List.of(sound(1), sound(2), rotated(0, new KeyChange(1, rotation(), quorumFor(rotation()))))) {
            assertThatThrownBy(() -> forged.check(history)).isInstanceOf(InvalidProofException.class);
            assertThat(script(first.toYaml(), forged.toText(), "--no-strict", "--history", files.toString()))
                    .startsWith("refused");
        }
    }

    @Test
    void aHandoverWithoutAQuorumIsRefusedByName() throws Exception {
        assertThatThrownBy(() -> historyWith(
                        new KeyChange(1, rotation(), quorumFor(rotation()).subList(0, 2))))
                .hasMessageContaining("epoch-1.handover: no quorum");
        assertThat(script(first.toYaml(), rotated(1).toText(), "--history", files.toString()))
                .contains("epoch-1.handover: no quorum");
    }

    /** Whatever the text ends with. */
    private KeyChange excerpt(int epoch, Bytes text, Bytes votedFor) throws Exception {
        return excerpt(epoch, Sha256Suffix.of(text, lineLength(text)), votedFor);
    }

    private static int lineLength(Bytes text) {
        return text.length() - new String(text.toArray(), ISO_8859_1).lastIndexOf("\n# signers");
    }

    private KeyChange excerpt(int epoch, Sha256Suffix end, Bytes votedFor) throws Exception {
        ByteBuffer quoted = ByteBuffer.allocate(37 + end.suffix().length())
                .put((byte) 1)
                .putInt(end.omittedBytes())
                .put(end.state().toArray())
                .put(end.suffix().toArray());
        return new KeyChange(epoch, Bytes.wrap(quoted.array()), quorumFor(votedFor));
    }

    @Test
    void anExcerptCountsOnlyAsTheEndOfWhatReplicasOfLevel5HaveVotedFor() throws Exception {
        Bytes text = rotation();
        Bytes padded = Excerpt.unquotable(first, text);
        Receipt genuine = rotated(1, excerpt(1, text, text));

        assertThat(genuine.check(despiteDoubts(first)).signers()).containsExactly(0, 1);
        bothRefuse(
                first.toBuilder()
                        .versions(new Versions(4, 0))
                        .limits(Limits.defaults())
                        .build(),
                genuine);
        bothRefuse(first, rotated(2, excerpt(1, text, padded), excerpt(1, padded, padded), excerpt(2, text, text)));
    }

    /** A longer excerpt sorts first, so {@code forChecker} would keep it, with the clients in it. */
    @Test
    void anExcerptHasExactlyOneValidLength() throws Exception {
        Bytes text = rotation();
        Sha256Suffix end = Sha256Suffix.of(text, lineLength(text));
        KeyChange longer = excerpt(1, Sha256Suffix.of(text, lineLength(text) + 64), text);
        KeyChange shifted = excerpt(1, new Sha256Suffix(end.omittedBytes() + 64, end.state(), end.suffix()), text);

        bothRefuse(first, rotated(1, longer, shifted));
    }

    private void bothRefuse(ClusterConfig trusted, Receipt receipt) throws Exception {
        assertThatThrownBy(() -> receipt.check(trusted)).hasMessageContaining("0 of its signatures");
        assertThat(script(trusted.toYaml(), receipt.toText())).startsWith("refused: too few");
    }

    @Test
    void aChangeWithAFalseLineOfSignersIsRefused() throws Exception {
        String text = new String(rotation().toArray(), UTF_8) + "# signers: pbft 0 "
                + publicKey(12).encoded().toHex() + "\n";

        assertThatThrownBy(() -> new SignedChange(Bytes.wrap(text.getBytes(UTF_8)), new TreeMap<>()).next(first))
                .hasMessageContaining("contradicts its replicas");
    }

    private KeyChange voted(ClusterConfig next) throws Exception {
        Bytes yaml = Bytes.wrap(next.toYaml().getBytes(UTF_8));
        return new KeyChange(
                (int) next.epoch().number(), yaml, List.of(vote(0, 0, yaml), vote(1, 0, yaml), vote(2, 1, yaml)));
    }

    /** Votes for different states end no epoch. */
    private EpochEndVote vote(int replica, int state, Bytes yaml) throws Exception {
        byte[] payload = keys.replicaSealer(replica)
                .seal(new Checkpoint(new ReplicaId(replica), new SequenceNumber(128), Digest.sha256(new byte[state]))
                        .endingWith(Digest.sha256(yaml)))
                .envelope()
                .payload()
                .toArray();
        byte[] vote = ByteBuffer.allocate(43 + payload.length)
                .put("quorate-v1\0".getBytes(UTF_8))
                .put(first.clusterId().toArray())
                .putInt(6)
                .putInt(replica)
                .putLong(0)
                .put(payload)
                .array();
        return new EpochEndVote(Bytes.wrap(vote), sign(replica, vote));
    }

    /** Adds the point of order 2 to R. RFC 8032, section 5.1.7, lets a verifier accept or refuse that. */
    private Bytes signWithTorsion(int key, byte[] message) throws Exception {
        BigInteger prime = BigInteger.TWO.pow(255).subtract(BigInteger.valueOf(19));

        int nonce = 77;
        BigInteger point = number(publicKey(nonce).encoded().toArray());
        BigInteger y = prime.subtract(point.clearBit(255));
        return signWith(bytes(point.testBit(255) ? y : y.setBit(255)), scalar(nonce), key, message);
    }

    private Bytes signWith(byte[] r, BigInteger nonce, int key, byte[] message) throws Exception {
        BigInteger order = BigInteger.TWO.pow(252).add(new BigInteger("27742317777372353535851937790883648493"));
        MessageDigest hash = MessageDigest.getInstance("SHA-512");
        hash.update(r);
        hash.update(publicKey(key).encoded().toArray());
        BigInteger s =
                number(hash.digest(message)).multiply(scalar(key)).add(nonce).mod(order);
        return Bytes.wrap(ByteBuffer.allocate(64).put(r).put(bytes(s)).array());
    }

    private BigInteger scalar(int key) throws Exception {
        byte[] hash = MessageDigest.getInstance("SHA-512")
                .digest(keys.replica(key).key().encoded().toArray());
        return number(Arrays.copyOf(hash, 32))
                .andNot(BigInteger.valueOf(7))
                .clearBit(255)
                .setBit(254);
    }

    private static BigInteger number(byte[] littleEndian) {
        BigInteger number = BigInteger.ZERO;
        for (int i = littleEndian.length - 1; i >= 0; i--) {
            number = number.shiftLeft(8).add(BigInteger.valueOf(littleEndian[i] & 0xff));
        }
        return number;
    }

    private static byte[] bytes(BigInteger number) {
        byte[] littleEndian = new byte[32];
        for (int i = 0; i < littleEndian.length; i++) {
            littleEndian[i] = number.shiftRight(8 * i).byteValue();
        }
        return littleEndian;
    }

    private String script(String yaml, String receipt, String... options) throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/python3")), "needs Debian's python3");
        ProcessBuilder script = new ProcessBuilder(
                "/usr/bin/python3",
                "../docs/examples/check_receipt.py",
                Files.writeString(files.resolve("cluster.yaml"), yaml).toString(),
                Files.writeString(files.resolve("receipt"), receipt).toString());
        script.command().addAll(List.of(options));
        Process run = script.redirectErrorStream(true).start();
        String printed = new String(run.getInputStream().readAllBytes(), UTF_8);
        assumeTrue(!printed.contains("ModuleNotFoundError"), "needs Debian's python3-ecdsa and python3-yaml");
        return printed;
    }
}
