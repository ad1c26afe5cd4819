package dev.quorate.sample.kv.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.Address;
import dev.quorate.core.Card;
import dev.quorate.core.NewCard;
import dev.quorate.crypto.ExternalKey;
import dev.quorate.crypto.SignerException;
import dev.quorate.junit.ports.Ports;
import dev.quorate.testing.SshAgent;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What can go wrong for a new party with an external key. */
class ExternalCardTest {
    @TempDir
    private Path home;

    @Test
    void aCardCanBeMadeAgainAfterItsSignerFailed() throws Exception {
        NewCard card = NewCard.named("ann")
                .replica(Address.parse(Ports.address()))
                .usig("ed25519", Map.of())
                .client();
        try (SshAgent agent = SshAgent.start(home)) {
            card.externalKey(Card.Role.CLIENT, ExternalKey.find(agent.newKey("client")));
            agent.run("ssh-add", "-D");
            assertThatThrownBy(() -> card.create(home.resolve("ann"))).isInstanceOf(SignerException.class);
            assertThat(home.resolve("ann")).isEmptyDirectory();

            agent.restart();
            assertThat(card.create(home.resolve("ann")).cardFile()).exists();
        }
    }

    @Test
    void aCardDoesNotDeclareThatAnExternalKeyHasNeverVoted() throws IOException {
        try (SshAgent agent = SshAgent.start(home);
                GuideTerminal terminal = new GuideTerminal()) {
            terminal.define("DIR", home.resolve("ann"));
            terminal.type(0, "kv card DIR ann " + Ports.address() + " --external replica=" + agent.newKey("replica"));
            terminal.type(0, "kv found --force DIR DIR/ann.card");

            assertThat(Cli.run(terminal.arguments("kv replica DIR --fingerprint FINGERPRINT"))
                            .err())
                    .contains("add --bootstrap");
            assertThat(terminal.type(0, "kv join --force DIR --fingerprint FINGERPRINT"))
                    .contains("--bootstrap");
            assertThat(home.resolve("ann/replica-0.new")).doesNotExist();
        }
    }
}
