package dev.quorate.core.proof;

import static dev.quorate.core.proof.Prover.numbered;
import static dev.quorate.core.proof.Prover.text;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.ProofQuery;
import dev.quorate.core.StateProof;
import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ProofTextTest {
    private static final ProofQuery KEY = ProofQuery.key(text("key-001"));

    private final Bytes binary = new Prover(ConfigAndKeys.pbft(1), numbered(3)).prove(KEY);
    private final String form = ProofText.write(binary);

    @Test
    void theFormIsBase64BetweenMarkers() {
        assertThat(ProofText.write(text("quorate-proof")))
                .isEqualTo("BEGIN-QUORATE-PROOF\ncXVvcmF0ZS1wcm9vZg\nEND-QUORATE-PROOF\n");
    }

    @Test
    void aProofSurvivesMail() throws Exception {
        String quoted = form.replaceAll("(?m)^", "> > ").replace("\n", "\r\n");
        for (byte[] mail : List.of(
                form.getBytes(UTF_16),
                ("Gr\u00fc\u00dfe\n" + form + "Earlier:\n" + quoted).getBytes(ISO_8859_1),
                ("```" + form.replace("\n", "\u200b\u00a0") + "```").getBytes(UTF_8))) {
            assertThat(StateProof.decode(Bytes.wrap(mail)).encode()).isEqualTo(binary);
        }
    }

    @Test
    void damageIsNotCalledForgery() {
        Map.of(
                        form.substring(0, 200),
                        "cut off",
                        form.replaceFirst("(\n.*)\n.*", "$1"),
                        "cut short",
                        form.replaceFirst("\n.", "\n?"),
                        "damaged",
                        form + ProofText.write(text("another")),
                        "several proofs")
                .forEach((mail, cause) ->
                        assertThatThrownBy(() -> StateProof.decode(text(mail))).hasMessageContaining(cause));
    }

    @Test
    void aValueThatIsAProofStaysAValue() throws Exception {
        Prover prover = new Prover(ConfigAndKeys.pbft(1), Map.of(KEY.from(), text(form)));

        assertThat(StateProof.decode(prover.prove(KEY)).check(prover.config()).get(KEY.from()))
                .contains(text(form));
    }
}
