package dev.quorate.core.client;

import static dev.quorate.core.Unsigned.handover;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.RejectionReason;
import org.junit.jupiter.api.Test;

class ClientRulesTest {
    private final ClientRules rules = new ClientRules(ConfigAndKeys.pbft(4).config());

    @Test
    void aClientAcceptsAHandoverOnlyWithAQuorum() {
        assertThat(rules.violation(handover(3))).isEmpty();
        assertThat(rules.violation(handover(2))).contains(RejectionReason.BAD_CERTIFICATE);
    }
}
