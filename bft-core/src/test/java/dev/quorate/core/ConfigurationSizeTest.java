package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ClusterConfig.ClientInfo;
import dev.quorate.core.config.ConfigurationSize;
import dev.quorate.core.folder.FolderFiles;
import dev.quorate.crypto.PublicKey;
import dev.quorate.crypto.SignatureScheme;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class ConfigurationSizeTest {
    private static final SignatureScheme SCHEME = SignatureScheme.named(SignatureScheme.DEFAULT);
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final List<ClientInfo> CLIENTS = IntStream.range(0, 4500)
            .mapToObj(id -> new ClientInfo(new ClientId(id), newKey()))
            .toList();

    @TempDir
    private Path directory;

    private static PublicKey newKey() {
        return FolderFiles.publicKey(SCHEME, SCHEME.generate(RANDOM));
    }

    private static ClusterConfig withClients(int count) {
        return ConfigAndKeys.pbft(4).config().toBuilder()
                .clients(CLIENTS.subList(0, count))
                .build();
    }

    @Test
    void fourThousandClientsFitButManyMoreCannotBeAdded() {
        ClusterConfig config = withClients(4000);
        ConfigurationSize.requireReconfigurable(config);
        ClusterChange change = ClusterChange.of(config);
        CLIENTS.stream().skip(4000).forEach(client -> change.addClient(client.id(), client.key()));

        assertThatThrownBy(change::next).hasMessageContainingAll("4500 clients", "393216");
    }

    @Test
    void anOversizedClusterLoadsAndCanRevokeClients() {
        ClusterConfig stored = ClusterConfig.parse(withClients(4500).toYaml());
        ClusterChange change = ClusterChange.of(stored);
        CLIENTS.stream().skip(4300).forEach(client -> change.removeClient(client.id()));

        assertThat(SignedChange.of(stored, change.next(), List.of())
                        .next(stored)
                        .clients())
                .hasSize(4300);
    }

    @Test
    void anOversizedClusterIsNotCreated() {
        assertThatThrownBy(() -> ClusterFolder.create(
                        directory,
                        ClusterFolder.Choices.of(Protocol.PBFT),
                        List.of("localhost:1"),
                        4300,
                        Versions.newest(0)))
                .hasMessageContainingAll("4300 clients", "a new cluster");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void namesFromCardsCountTowardsTheLimit() {
        List<Card> cards = new ArrayList<>();
        cards.add(new Card(
                "host",
                Map.of(Card.Role.REPLICA, newKey()),
                Optional.of(new Address("localhost", 1)),
                Optional.empty()));
        for (ClientInfo client : CLIENTS.subList(0, 2700)) {
            cards.add(new Card(
                    "x".repeat(36) + client.id().value(),
                    Map.of(Card.Role.CLIENT, client.key()),
                    Optional.empty(),
                    Optional.empty()));
        }

        assertThatThrownBy(() -> Founding.of(cards)
                        .versions(Versions.newest(0))
                        .allowNoFaultTolerance()
                        .write(directory))
                .hasMessageContaining("2700 clients");
        assertThat(directory).isEmptyDirectory();
    }
}
