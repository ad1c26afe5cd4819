package dev.quorate.crypto;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AccelerationTest {
    private static final SignatureScheme SCHEME = SignatureScheme.named(SignatureScheme.DEFAULT);
    private static final byte[] MESSAGE = {1, 2, 3};

    private final PrivateKey key = SCHEME.generate(new SecureRandom());
    private final List<Runnable> background = new ArrayList<>();
    private final Usual usual = new Usual(SCHEME.signer(key));
    private final byte[] signature = SCHEME.signer(key).sign(MESSAGE);

    AccelerationTest() throws InvalidKeyException {}

    /** Counts how often it is asked, and accepts what it is told to. */
    private static final class Usual implements Signer, SignatureVerifier {
        private final Signer signer;
        private boolean accepts = true;
        private int asked;

        Usual(Signer signer) {
            this.signer = signer;
        }

        @Override
        public PublicKey publicKey() {
            return signer.publicKey();
        }

        @Override
        public byte[] sign(byte[] message) {
            asked++;
            return signer.sign(message);
        }

        @Override
        public boolean verify(byte[] message, byte[] signature) {
            asked++;
            return accepts;
        }
    }

    @Test
    void aBusyProcessLoadsOnceAndDoesNotWaitForIt() {
        SignatureVerifier verifier = new Acceleration(Optional::empty, background::add).of(usual);

        use(verifier, Acceleration.USES_BEFORE_LOADING - 1);
        assertThat(background).isEmpty();
        use(verifier, 3 * Acceleration.USES_BEFORE_LOADING);
        assertThat(background).hasSize(1);
    }

    @Test
    void theAcceleratorTakesOverFromThoseThatWereMadeBefore() {
        Acceleration acceleration = new Acceleration(() -> Optional.of(new JdkEd25519()), Runnable::run);
        Signer signer = acceleration.of(usual, key);
        SignatureVerifier verifier = acceleration.of(usual);
        use(verifier, Acceleration.USES_BEFORE_LOADING);
        usual.asked = 0;

        assertThat(signer.sign(MESSAGE)).isEqualTo(signature);
        assertThat(verifier.verify(MESSAGE, signature)).isTrue();
        assertThat(usual.asked).isZero();
        assertThat(signer.publicKey()).isEqualTo(usual.publicKey()).isEqualTo(verifier.publicKey());
    }

    @Test
    void whatTheAcceleratorRefusesIsJudgedAgain() {
        SignatureVerifier verifier = new Acceleration(() -> Optional.of(new JdkEd25519()), Runnable::run).of(usual);
        use(verifier, Acceleration.USES_BEFORE_LOADING);

        assertThat(verifier.verify(new byte[0], signature)).isTrue();
        usual.accepts = false;
        assertThat(verifier.verify(new byte[0], signature)).isFalse();
    }

    @Test
    void withoutAnAcceleratorNothingChanges() {
        use(new Acceleration(Optional::empty, Runnable::run).of(usual), 2 * Acceleration.USES_BEFORE_LOADING);

        assertThat(usual.asked).isEqualTo(2 * Acceleration.USES_BEFORE_LOADING);
    }

    private void use(SignatureVerifier verifier, int times) {
        for (int i = 0; i < times; i++) {
            assertThat(verifier.verify(MESSAGE, signature)).isTrue();
        }
    }
}
