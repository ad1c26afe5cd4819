package dev.quorate.transport.channel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ClientId;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Identity;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.wire.Peer;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.PrivateKey;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.testing.ClusterKeys;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

/** The small parts that channels are made of. */
class ChannelPartsTest {
    @Test
    void aCertificateIdentifiesAMemberOnlyByItsKey() throws Exception {
        ClusterKeys cluster = ClusterKeys.of(4, 2);
        Members everybody = Members.of(cluster.config());
        Members replicas = Members.replicasOf(cluster.config());
        var ofReplica =
                KeyCertificate.of(cluster.replica(2), SignatureScheme.DEFAULT).certificate();
        var ofClient =
                KeyCertificate.of(cluster.client(1), SignatureScheme.DEFAULT).certificate();
        var ofNobody = KeyCertificate.of(ClusterKeys.newIdentity(), SignatureScheme.DEFAULT)
                .certificate();
        ofReplica.verify(ofReplica.getPublicKey());
        assertThat(everybody.owner(ofReplica)).contains(new Peer.OfReplica(new ReplicaId(2)));
        assertThat(everybody.owner(ofClient)).contains(new Peer.OfClient(new ClientId(1)));
        assertThat(everybody.owner(ofNobody)).isEmpty();
        assertThat(replicas.owner(ofReplica)).contains(new Peer.OfReplica(new ReplicaId(2)));
        assertThat(replicas.owner(ofClient)).isEmpty();
        assertThat(ofReplica.getSubjectX500Principal()).isEqualTo(ofClient.getSubjectX500Principal());
    }

    @Test
    @DisplayName("K2 A key that is none is refused")
    void k2KeysOfTheWrongKindAreRefused() {
        Identity tooShort = new Identity(new PrivateKey(SignatureScheme.DEFAULT, Bytes.wrap(new byte[7])));
        assertThatThrownBy(() -> KeyCertificate.of(tooShort, SignatureScheme.DEFAULT))
                .isInstanceOf(ConfigException.class);
        assertThatThrownBy(() -> KeyCertificate.of(ClusterKeys.newIdentity(), "no such scheme"))
                .isInstanceOf(ConfigException.class);
    }

    @Test
    void helloSurvivesTheWire() throws IOException {
        Hello hello = Hello.of(ClusterKeys.of(4, 1).config(), 1234567890123L);
        assertThat(Hello.decode(hello.encode())).contains(hello);
        assertThat(hello.encode().length()).isEqualTo(Hello.LENGTH);
        assertThat(hello.refusedBy(hello, false)).isEmpty();
        Hello foreign = Hello.of(ClusterKeys.of(4, 1).config(), 0);
        assertThat(hello.refusedBy(foreign, false)).map(Refusal::reason).contains(RejectionReason.FOREIGN_CLUSTER);
        Hello newer = new Hello(Hello.VERSION + 1, hello.cluster(), 0, Verdict.WELCOME);
        assertThat(newer.refusedBy(hello, false).orElseThrow().detail())
                .contains("version " + (Hello.VERSION + 1), "this side " + Hello.VERSION);
    }

    @Test
    void anAnswerSaysWhyItRefuses() throws IOException {
        Hello answer = Hello.of(ClusterKeys.of(4, 1).config(), 0).refusing(RejectionReason.UNKNOWN_SENDER);
        assertThat(Hello.decode(answer.encode())).map(Hello::verdict).contains(Verdict.UNKNOWN_KEY);
        assertThat(Verdict.ofCode(65_535)).isEqualTo(Verdict.OTHER);
    }

    @Test
    void otherFramesDoNotDecodeAsAHello() {
        assertThat(Hello.decode(Bytes.EMPTY)).isEqualTo(Optional.empty());
        assertThat(Hello.decode(Bytes.wrap(new byte[Hello.LENGTH]))).isEmpty();
        assertThat(Hello.decode(Bytes.wrap(new byte[Hello.LENGTH + 1]))).isEmpty();
    }

    @RepeatedTest(20)
    void backOffDoublesUpToItsCapAndStartsAnew() {
        BackOff backOff = new BackOff(Duration.ofMillis(20), Duration.ofSeconds(1));
        long expected = Duration.ofMillis(20).toNanos();
        for (int i = 0; i < 10; i++) {
            assertThat(backOff.nextNanos()).isBetween(expected / 2, expected);
            expected = Math.min(2 * expected, Duration.ofSeconds(1).toNanos());
        }
        backOff.reset();
        assertThat(backOff.nextNanos())
                .isLessThanOrEqualTo(Duration.ofMillis(20).toNanos());
    }

    @Test
    void dialsWaitForTheirTurn() {
        DialLimit limit = new DialLimit(2);
        List<Integer> dialled = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            int number = i;
            limit.acquire(() -> dialled.add(number));
        }
        assertThat(dialled).containsExactly(0, 1);
        limit.release(false, Duration.ZERO);
        assertThat(dialled).containsExactly(0, 1, 2);
        limit.release(false, Duration.ZERO);
        limit.release(false, Duration.ZERO);
        limit.release(false, Duration.ZERO);
        limit.acquire(() -> dialled.add(4));
        limit.acquire(() -> dialled.add(5));
        limit.acquire(() -> dialled.add(6));
        assertThat(dialled).containsExactly(0, 1, 2, 3, 4, 5);
    }

    @Test
    void theDialLimitGrowsOnlyWhileHandshakesArePrompt() {
        DialLimit limit = new DialLimit(4);
        assertThat(waves(limit, 300, wave -> 300)).containsExactly(4, 8, 16, 32, 64, 64, 64, 48);
        assertThat(waves(limit, 36, wave -> wave < 3 ? 300 : 2_000)).containsExactly(4, 8, 16, 4, 4);
    }

    /** How many of a burst of dials are in progress together, if the handshakes of each such wave succeed after that long. */
    private static List<Integer> waves(DialLimit limit, int dials, IntUnaryOperator millis) {
        AtomicInteger started = new AtomicInteger();
        for (int i = 0; i < dials; i++) {
            limit.acquire(started::incrementAndGet);
        }
        List<Integer> waves = new ArrayList<>();
        for (int size = started.getAndSet(0); size > 0; size = started.getAndSet(0)) {
            waves.add(size);
            for (int i = 0; i < size; i++) {
                limit.release(true, Duration.ofMillis(millis.applyAsInt(waves.size())));
            }
        }
        return waves;
    }

    @Test
    void rejectionsAreAllCounted() {
        Rejections rejections = new Rejections("a test");
        for (int i = 0; i < 1000; i++) {
            rejections.rejected(RejectionReason.MALFORMED, "somebody", "something");
        }
        rejections.unfitting(RejectionReason.WRONG_VIEW, "something");
        assertThat(rejections.counts()).containsEntry(RejectionReason.MALFORMED, 1000L);
        assertThat(rejections.total()).isEqualTo(1001);
        assertThat(rejections.counts())
                .containsOnlyKeys(RejectionReason.values())
                .containsEntry(RejectionReason.WRONG_VIEW, 1L)
                .containsEntry(RejectionReason.OVERSIZE, 0L);
    }
}
