package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.Card.Role;
import dev.quorate.core.ClusterConfig.ClientInfo;
import dev.quorate.crypto.Bytes;
import dev.quorate.usig.UsigIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FoundingTest {
    private static final Map<String, String> SETTINGS = Map.of("counter", "log");

    @TempDir
    private Path temporary;

    private final List<Card> cards = new ArrayList<>();
    private Party beta;
    private ClusterFolder folder;

    @BeforeEach
    void makeCards() throws IOException {
        cards.add(party("gamma", 3).card());
        beta = party("beta", 2);
        cards.add(beta.card());
        cards.add(party("alpha", 1).card());
        folder = new ClusterFolder(beta.path());
    }

    private static Founding founding(List<Card> cards) {
        return Founding.of(cards).versions(Versions.newest(0));
    }

    @Test
    void theVersionsHaveNoDefault() throws IOException {
        assertThatThrownBy(() -> Founding.of(cards).write(temporary))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("versions(Versions.newest(service))");

        ReplicatedService service = new MapService() {
            @Override
            protected byte[] execute(Operation operation, StateMap state) {
                return new byte[0];
            }

            @Override
            public int newestServiceVersion() {
                return 2;
            }
        };
        Founding.of(cards).versions(Versions.newest(service)).write(temporary);
        assertThat(new ClusterFolder(temporary).config().versions().service()).isEqualTo(2);
    }

    private Party party(String name, int port) throws IOException {
        return NewCard.named(name)
                .replica(new Address("host", port))
                .client()
                .administrator()
                .usig("ed25519", SETTINGS)
                .create(Files.createTempDirectory(temporary, name));
    }

    @Test
    void theSameCardsGiveTheSameClusterInAnyOrder() throws IOException {
        cards.add(NewCard.named("aaa").client().create(temporary.resolve("aaa")).card());
        ClusterConfig config = founding(cards).config(temporary);
        Collections.reverse(cards);
        cards.add(beta.card());

        assertThat(founding(cards).config(beta.path())).isEqualTo(config);
        assertThat(config.protocol()).isEqualTo(Protocol.MINBFT);
        assertThat(config.versions()).isEqualTo(Versions.newest(0));
        assertThat(config.administrators().threshold()).isEqualTo(2);
        assertThat(config.clients()).extracting(ClientInfo::mayBackUp).containsExactly(true, true, true, false);
        assertThat(beta.numbers(config)).isEqualTo(Map.of(Role.REPLICA, 1, Role.CLIENT, 1, Role.ADMIN, 1));
        assertThat(founding(cards).threshold(3).config(temporary).clusterId()).isNotEqualTo(config.clusterId());
    }

    @Test
    void aPartyJoinsOnceAndKeepsItsCommandLineAfterChanges() throws IOException {
        Fingerprint agreed = founding(cards).write(beta.path());
        assertThatThrownBy(folder::ownReplica).hasMessageContaining("has not joined");

        beta.join(Fingerprint.parse(agreed.toString().toUpperCase(Locale.ROOT).replace('-', ' ')));

        assertThat(folder.ownReplica()).isEqualTo(1);
        assertThat(folder.ownClient(folder.config())).isEqualTo(1);
        assertThat(folder.signers(folder.config())).hasSize(1);
        assertThat(folder.usigDirectory(1)).isNotEmptyDirectory();
        Files.writeString(
                folder.configFile(),
                ClusterChange.of(folder.config()).fastReads(true).next().toYaml());
        assertThatThrownBy(() -> beta.join(agreed)).hasMessageContaining("the fingerprint of");
        Files.delete(folder.firstStart(1)); // As the first start does.
        beta.join(agreed);
        assertThat(folder.firstStart(1)).doesNotExist();
        assertThatThrownBy(() -> beta.join(new Fingerprint(Bytes.wrap(new byte[Fingerprint.BYTES]))))
                .hasMessageContaining("the fingerprint of");
    }

    @Test
    void aJoinThatWasInterruptedIsCompleted() throws IOException {
        Fingerprint agreed = founding(cards).write(beta.path());
        folder.markAsNew(1);
        Files.move(beta.unnumberedUsig(), folder.usigDirectory(1));
        Files.move(beta.unnumberedKey(Role.REPLICA), folder.replicaKey(1));

        beta.join(agreed);

        assertThat(List.of(folder.firstStart(1), folder.clientKey(1), folder.administratorKey(1)))
                .allMatch(Files::exists);
    }

    @Test
    void aCardJoinsOneClusterOnly() throws IOException {
        beta.join(founding(cards).write(beta.path()));
        Files.delete(folder.configFile());
        Fingerprint other = founding(cards).threshold(1).write(beta.path());

        assertThatThrownBy(() -> beta.join(other)).hasMessageContaining("another cluster");
    }

    @Test
    void aPartyNoticesFilesThatDifferFromThoseOfTheOthers() throws IOException {
        Path settings = Files.writeString(beta.path().resolve("store.properties"), "quota=1\n");
        Fingerprint agreed = founding(cards).write(beta.path());
        String yaml = Files.readString(folder.configFile());
        String administrator = cards.get(0).keys().get(Role.ADMIN).encoded().toHex();
        String intruder =
                ClusterFolder.newKey(temporary.resolve("key")).encoded().toHex();
        Map<String, String> edits = Map.of(
                administrator,
                intruder,
                "host:3",
                "evil:3",
                "threshold: 2",
                "threshold: 1",
                "  window: 384",
                "  window: 512");

        for (Map.Entry<String, String> edit : edits.entrySet()) {
            Files.writeString(folder.configFile(), yaml.replace(edit.getKey(), edit.getValue()));
            assertThatThrownBy(() -> beta.join(agreed)).as(edit.getKey()).hasMessageContaining("the fingerprint of");
        }
        Files.writeString(folder.configFile(), yaml);
        Files.writeString(settings, "quota=2\n");
        assertThatThrownBy(() -> beta.join(agreed)).hasMessageContaining("cluster.yaml and store.properties");
        Files.delete(settings);
        assertThatThrownBy(() -> beta.join(agreed)).hasMessageContaining("the fingerprint of");
        assertThat(beta.isWaiting()).isTrue();
    }

    @Test
    void aPartyNoticesThatAllWereSentAFileThatDiffersFromItsCard() throws IOException {
        String yaml = founding(cards).config(temporary).toYaml();
        Card own = beta.card();
        Card forged = party("beta", 2).card();
        for (Role role : Role.values()) {
            assertRefused(
                    yaml.replace(
                            own.keys().get(role).encoded().toHex(),
                            forged.keys().get(role).encoded().toHex()),
                    "your " + role + " key");
        }
        assertRefused(
                yaml.replace(
                        usigOf(own).encode().toHex(), usigOf(forged).encode().toHex()),
                "USIG");
        assertRefused(yaml.replace("\"log\"", "\"volatile\""), "USIG setting");
        assertRefused(yaml.replace("host:2", "evil:2"), "evil:2");
    }

    private static UsigIdentity usigOf(Card card) {
        return card.usig().orElseThrow().identity();
    }

    private void assertRefused(String yaml, String reason) throws IOException {
        Files.writeString(folder.configFile(), yaml);
        Fingerprint ofAll = Fingerprint.of(folder.config(), beta.path());
        assertThatThrownBy(() -> beta.join(ofAll)).hasMessageContainingAll("does not match your card", reason);
        assertThat(folder.numbersOfKeys(Role.REPLICA)).isEmpty();
    }

    @Test
    void cardsThatDoNotFitTogetherAreNamed() throws IOException {
        Card own = beta.card();
        Card delta = party("delta", 4).card();
        UsigIdentity noKey = new UsigIdentity("ed25519", 0, Bytes.wrap(new byte[3]), Bytes.EMPTY);

        assertRefused(party("beta", 4).card(), "two different cards have the name beta");
        assertRefused(
                new Card("delta", own.keys(), delta.address(), delta.usig()), "beta and delta have a key in common");
        assertRefused(
                new Card("delta", delta.keys(), own.address(), delta.usig()), "beta and delta have the same address");
        assertRefused(withUsig(delta, own.usig().orElseThrow()), "beta and delta have the same USIG");
        assertRefused(withUsig(delta, null), "different protocols");
        assertRefused(withUsig(delta, new Card.Usig(usigOf(delta), Map.of(), Bytes.EMPTY)), "delta: its USIG is");
        assertRefused(withUsig(delta, new Card.Usig(noKey, SETTINGS, Bytes.EMPTY)), "the card of delta");
        assertThatThrownBy(() -> founding(cards).threshold(4).config(temporary)).hasMessageContaining("threshold");
    }

    @Test
    void onePartyBecomesTheSoleAdministratorOnlyOnRequest() throws IOException {
        List<Card> mostlyPlain = new ArrayList<>(List.of(beta.card()));
        for (int port : List.of(4, 5)) {
            mostlyPlain.add(NewCard.named("plain" + port)
                    .replica(new Address("host", port))
                    .usig("ed25519", SETTINGS)
                    .create(Files.createTempDirectory(temporary, "plain"))
                    .card());
        }

        assertThatThrownBy(() -> founding(mostlyPlain).config(temporary)).hasMessageContaining("--threshold");
        assertThat(founding(mostlyPlain)
                        .threshold(1)
                        .config(temporary)
                        .administrators()
                        .threshold())
                .isEqualTo(1);
    }

    private static Card withUsig(Card card, Card.Usig usig) {
        return new Card(card.name(), card.keys(), card.address(), Optional.ofNullable(usig));
    }

    private void assertRefused(Card added, String reason) {
        List<Card> all = new ArrayList<>(cards);
        all.add(added);
        assertThatThrownBy(() -> founding(all).config(temporary))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(reason);
    }

    @Test
    void aReplicaThatHasRunIsNotMadeNewByAnEarlierCopyBesideItsKey() throws IOException {
        Fingerprint agreed = founding(cards).write(beta.path());
        byte[] key = Files.readAllBytes(beta.unnumberedKey(Role.REPLICA));
        beta.join(agreed);
        Files.delete(folder.firstStart(1));

        // The disk is lost. The operator puts back the folder of the card, and the numbered keys.
        Files.delete(beta.path().resolve("joined"));
        Files.write(beta.unnumberedKey(Role.REPLICA), key);

        assertThatThrownBy(() -> beta.join(agreed)).hasMessageContaining("replica-1.key");
        assertThat(folder.firstStart(1)).doesNotExist();
    }

    @Test
    void aConfigurationKeepsItsFingerprintWhenItIsWrittenAgain() throws IOException {
        String stateWithoutPosition = "epoch: {number: 0, begin: 0, state: \"" + "ff".repeat(32) + "\"}\n";
        ClusterConfig sent =
                ClusterConfig.parse(founding(cards).config(temporary).toYaml() + stateWithoutPosition);

        assertThat(ClusterConfig.parse(sent.toYaml()).fingerprint()).isEqualTo(sent.fingerprint());
    }

    @Test
    void aSmallClusterGetsFewerCheckpointsUnlessItsLimitsWereChosen() throws IOException {
        Limits usual = founding(cards).config(temporary).limits();
        Limits chosen =
                founding(cards).limits(Limits.defaults()).config(temporary).limits();
        assertThat(usual.get(Limit.CHECKPOINT_INTERVAL)).isEqualTo(128);
        assertThat(chosen.get(Limit.CHECKPOINT_INTERVAL)).isEqualTo(64);
    }
}
