package dev.quorate.operator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Address;
import dev.quorate.core.BftClient;
import dev.quorate.core.Card;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Fingerprint;
import dev.quorate.core.Founding;
import dev.quorate.core.NewCard;
import dev.quorate.core.Party;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.Versions;
import dev.quorate.junit.ports.Ports;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Parties found a cluster through the Java API alone. */
class FoundingInAProgramTest {
    /** At each party. Returns the file to send. */
    static Path makeCard(Path home, String name, String address) throws IOException {
        return NewCard.named(name)
                .replica(Address.parse(address))
                .client()
                .administrator()
                .create(home)
                .cardFile();
    }

    /** At the coordinator. Writes cluster.yaml. */
    static Fingerprint found(Path home, List<Path> cardFiles, ReplicatedService service) throws IOException {
        List<Card> cards = new ArrayList<>();
        for (Path file : cardFiles) {
            cards.add(Card.load(file));
        }
        return Founding.of(cards)
                .versions(Versions.newest(service))
                .mapOnDisk(true)
                .allowNoFaultTolerance()
                .write(home);
    }

    /** At each party, once it has cluster.yaml. */
    static Replica start(Path home, String agreed, ReplicatedService service) throws IOException {
        ClusterFolder folder = new Party(home).join(Fingerprint.parse(agreed), true, false);
        return folder.start(folder.ownReplica(), service);
    }

    @Test
    void twoPartiesFoundAClusterAndUseIt(@TempDir Path alpha, @TempDir Path beta) throws Exception {
        List<Path> cards = List.of(makeCard(alpha, "alpha", Ports.address()), makeCard(beta, "beta", Ports.address()));
        String agreed = found(alpha, cards, new Nothing()).toString();
        ClusterFolder folder = new ClusterFolder(beta);
        Files.copy(new ClusterFolder(alpha).configFile(), folder.configFile());
        ClusterConfig patient = folder.config().withLimits(Patience.limits());

        try (Replica first = start(alpha, agreed, new Nothing());
                Replica second = start(beta, agreed, new Nothing());
                BftClient client = folder.connect(patient, folder.ownClient(patient))) {
            client.invoke(new byte[0]).get();

            assertThat(List.of(first, second))
                    .extracting(replica -> replica.status().replica().value())
                    .containsExactly(0, 1);
        }
    }
}
