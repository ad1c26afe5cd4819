package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.Card.Role;
import dev.quorate.core.config.CardText;
import dev.quorate.core.config.SignedCard;
import dev.quorate.crypto.Bytes;
import dev.quorate.usig.UsigIdentity;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Long reconfigurations and cards may be signed by their digest. */
class PrehashedDocumentsTest {
    private final ConfigAndKeys keys = ConfigAndKeys.pbft(4);
    private final ClusterConfig fifth = keys.atLevel(5).config();
    private final ClusterConfig sixth = keys.atLevel(6).config();
    private final RecordingSigner signer = new RecordingSigner(keys.replica(0));

    private SignedChange change(ClusterConfig inForce, int signedBytes) {
        int prefix = "quorate-change\0".length() + ClusterConfig.CLUSTER_ID_BYTES;
        return new SignedChange(Bytes.wrap(new byte[signedBytes - prefix]), new TreeMap<>())
                .withSignatureOf(inForce, signer);
    }

    @Test
    void aLongChangeIsPrehashedOnlyAtLevel6() {
        change(sixth, 1024).requireGenuine(fifth);
        change(fifth, 1025).requireGenuine(sixth);
        SignedChange prehashed = change(sixth, 1025);
        prehashed.requireGenuine(sixth);
        assertThatThrownBy(() -> prehashed.requireGenuine(fifth)).isInstanceOf(ConfigException.class);
        assertThat(signer.lengths()).containsExactly(1024, 1025, 47);
    }

    private Card longCard(String name) {
        UsigIdentity usig = new UsigIdentity("ed25519", 0, Bytes.wrap(new byte[32]), Bytes.EMPTY);
        return new Card(
                name,
                Map.of(Role.REPLICA, signer.publicKey()),
                Optional.of(Address.of(sixth.replica(new ReplicaId(0)))),
                Optional.of(new Card.Usig(usig, Map.of(), Bytes.wrap(new byte[1024]))));
    }

    @Test
    void aLongCardIsSignedInEitherForm() {
        Card card = longCard("ann");
        assertThat(card.bytesToSign().length()).isEqualTo(47);
        for (byte[] form : List.of(card.bytesToSign().toArray(), CardText.content(card))) {
            Map<Role, Bytes> signatures = Map.of(Role.REPLICA, Bytes.wrap(signer.sign(form)));
            assertThat(new SignedCard(card, signatures).isSignedBy(Role.REPLICA))
                    .isTrue();
            assertThat(new SignedCard(longCard("bob"), signatures).isSignedBy(Role.REPLICA))
                    .isFalse();
        }
    }
}
