package dev.quorate.core.quorum;

import static dev.quorate.core.Unsigned.OTHER;
import static dev.quorate.core.Unsigned.certificate;
import static dev.quorate.core.Unsigned.checkpoint;
import static dev.quorate.core.Unsigned.handover;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.crypto.Bytes;
import org.junit.jupiter.api.Test;

/** Checkpoints are 64 positions apart, and a quorum is three. */
class CertificateRulesTest {
    private static final CertificateRules RULES = new CertificateRules(
            ConfigAndKeys.of(Protocol.PBFT, 4, 1, Limits.defaults()).config());

    private static boolean proves(StableCertificate certificate) {
        return RULES.proves(certificate);
    }

    private static StableCertificate withLast(Checkpoint last) {
        return certificate(3, id -> id == 2 ? last : checkpoint(id, 64));
    }

    @Test
    void g5ExactlyAQuorumSigns() {
        assertThat(proves(certificate(3, id -> checkpoint(id, 64)))).isTrue();
        assertThat(proves(certificate(2, id -> checkpoint(id, 64)))).isFalse();
        assertThat(proves(certificate(4, id -> checkpoint(id, 64)))).isFalse();
        assertThat(proves(withLast(checkpoint(1, 64)))).isFalse();
        assertThat(RULES.proves(StableCertificate.INITIAL)).isFalse();
    }

    @Test
    void g5ThePositionIsThatOfACheckpoint() {
        assertThat(proves(certificate(3, id -> checkpoint(id, 0)))).isFalse();
        assertThat(proves(certificate(3, id -> checkpoint(id, 65)))).isFalse();
    }

    @Test
    void g5AllVouchForTheSame() {
        assertThat(proves(withLast(checkpoint(2, 128)))).isFalse();
        assertThat(proves(withLast(new Checkpoint(new ReplicaId(2), new SequenceNumber(64), OTHER))))
                .isFalse();
        assertThat(proves(withLast(checkpoint(2, 64).endingWith(OTHER)))).isFalse();
    }

    @Test
    void aHandoverCarriesTheConfigurationThatWasSigned() {
        Handover good = handover(3);
        Handover swapped = new Handover(good.replica(), good.certificate(), Bytes.EMPTY);
        Handover ofNoEnd = new Handover(good.replica(), withLast(checkpoint(2, 64)), good.configuration());

        assertThat(RULES.proves(good)).isTrue();
        assertThat(RULES.proves(swapped)).isFalse();
        assertThat(RULES.proves(ofNoEnd)).isFalse();
        assertThat(RULES.proves(handover(2))).isFalse();
    }
}
