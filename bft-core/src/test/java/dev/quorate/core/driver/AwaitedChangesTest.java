package dev.quorate.core.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.InvocationException;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SignedChange;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.crypto.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The replicas have accepted a change, and then the epoch ends with whatever a recovery has decided. */
class AwaitedChangesTest {
    private static final ClientEffect OK = new ClientEffect.Complete(1, Result.ok(Bytes.EMPTY));

    private final ConfigAndKeys keys = ConfigAndKeys.of(Protocol.PBFT, 4, 3, Limits.defaults());
    private final List<ClientEffect> outcomes = new ArrayList<>();
    private final AwaitedChanges changes = new AwaitedChanges(outcomes::add);

    private SignedChange signed(UnaryOperator<ClusterChange> change) {
        return SignedChange.of(
                keys.config(),
                change.apply(ClusterChange.of(keys.config())).next(),
                IntStream.range(0, 4).mapToObj(keys::replica).toList());
    }

    private void accept(UnaryOperator<ClusterChange> change) {
        changes.add(1, signed(change), 100);
        assertThat(changes.take(OK, keys.config())).isTrue();
        assertThat(outcomes).isEmpty();
    }

    private void endWith(UnaryOperator<ClusterChange> decided) {
        StableCertificate end = StableCertificate.ofBegin(
                keys.renewedAt(new SequenceNumber(64)).config().epoch());
        changes.onHandover(
                keys.config(),
                new Handover(new ReplicaId(0), end, signed(decided).configuration()));
    }

    private void assertRefused() {
        assertThat(outcomes)
                .singleElement()
                .isInstanceOfSatisfying(
                        ClientEffect.Complete.class,
                        ended -> assertThat(ended.result().outcome()).isEqualTo(Result.Outcome.REFUSED));
    }

    @Test
    void aChangeBesideARevocationIsInForce() {
        accept(change -> change.fastReads(true));
        endWith(change -> change.fastReads(true).removeClient(new ClientId(1)));
        assertThat(outcomes).containsExactly(OK);
    }

    @Test
    void aChangeThatIsLeftOutIsRefused() {
        accept(change -> change.fastReads(true));
        endWith(change -> change.removeClient(new ClientId(1)));
        assertRefused();
    }

    @Test
    void anotherRevocationDoesNotCount() {
        accept(change -> change.removeClient(new ClientId(2)));
        endWith(change -> change.removeClient(new ClientId(1)));
        assertRefused();
    }

    @Test
    void anAcceptedChangeTimesOut() {
        accept(change -> change.fastReads(true));
        changes.expire(100);
        assertThat(outcomes).isEmpty();
        changes.expire(101);
        assertThat(outcomes).containsExactly(new ClientEffect.Fail(1, InvocationException.Reason.TIMEOUT));
    }

    @Test
    void aChangeEndsOnceIfItsRequestEndsLater() {
        changes.add(1, signed(change -> change.fastReads(true)), 100);
        endWith(change -> change.fastReads(true));
        assertThat(changes.take(OK, keys.config())).isTrue();
        assertThat(outcomes).containsExactly(OK);
    }
}
