package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.quorate.core.config.ChangeText;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.PublicKey;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The service keeps data under a client's id, so no other client may get that id. */
class RevokedClientsTest {
    private static final ClientId LAST = new ClientId(1);

    private final ClusterConfig first =
            ConfigAndKeys.of(Protocol.PBFT, 4, 2, Limits.defaults()).config();
    private final PublicKey key = first.clientNumbered(1).orElseThrow().key();

    private ClusterConfig afterRevocation(Versions versions) {
        ClusterConfig before = first.withVersions(versions);
        Bytes next = SignedChange.of(
                        before, ClusterChange.of(before).removeClient(LAST).next(), List.of())
                .configuration();
        return before.followedBy(next, new SequenceNumber(64), Digest.sha256());
    }

    @Test
    void aRevokedIdIsNotGivenOutAgain() {
        ClusterConfig config = afterRevocation(Versions.newest(0));

        assertThat(config.nextClientId()).isEqualTo(new ClientId(2));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ClusterChange.of(config).addClient(LAST, key))
                .withMessageContaining("was revoked");
        assertThat(ClusterChange.of(config)
                        .addClient(config.nextClientId(), key)
                        .next()
                        .revokedClients())
                .hasToString("1");
    }

    @Test
    void signersSeeAReadmissionAndAListThatShrinks() {
        ClusterConfig config = afterRevocation(Versions.newest(0));
        ClusterConfig forgetful =
                config.toBuilder().revokedClients(NumberRanges.NONE).build();

        assertThat(ChangeText.lines(
                        config,
                        ClusterChange.of(config).readmitClient(LAST, key).next()))
                .singleElement()
                .asString()
                .startsWith("client 1 is readmitted");
        assertThat(ChangeText.lines(config, forgetful))
                .singleElement()
                .asString()
                .contains("forgotten");
        assertThat(forgetful.fingerprint()).isNotEqualTo(config.fingerprint());
    }

    @Test
    void earlierLevelsKeepTheirFormatAndGetNoBudgetWhenTheyAreRaised() {
        ClusterConfig second = afterRevocation(new Versions(2, 0));

        assertThat(second.toYaml()).doesNotContain("revokedClients", "maxCall");
        assertThat(ClusterChange.of(second).raiseLevel().next().limits()).isEqualTo(Limits.defaults());
        assertThatIllegalArgumentException()
                .isThrownBy(() ->
                        ClusterChange.of(second).limit(Limit.MAX_CALL_READS, 5).next())
                .withMessageContaining("needs level 3");
    }
}
