package dev.quorate.core.quorum;

import static dev.quorate.core.Unsigned.OTHER;
import static dev.quorate.core.Unsigned.certificate;
import static dev.quorate.core.Unsigned.checkpoint;
import static dev.quorate.core.Unsigned.handover;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.crypto.Bytes;
import org.junit.jupiter.api.Test;

/** Checkpoints are 64 positions apart, and a quorum is three. */
class CertificateRulesTest {
    private static boolean proves(StableCertificate certificate) {
        return CertificateRules.proves(certificate, 3, 64);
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
        assertThat(CertificateRules.proves(StableCertificate.INITIAL, 64)).isFalse();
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

        assertThat(CertificateRules.proves(good, 3, 64)).isTrue();
        assertThat(CertificateRules.proves(swapped, 3, 64)).isFalse();
        assertThat(CertificateRules.proves(ofNoEnd, 3, 64)).isFalse();
        assertThat(CertificateRules.proves(handover(2), 3, 64)).isFalse();
    }
}
