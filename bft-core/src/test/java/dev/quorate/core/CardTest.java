package dev.quorate.core;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.Card.Role;
import dev.quorate.core.config.CardText;
import dev.quorate.crypto.Bytes;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigIdentity;
import dev.quorate.usig.UsigProvider;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class CardTest {
    private static final Address ADDRESS = Address.parse("[fd23::10]:17000");

    private static Card card;
    private static String text;

    @TempDir
    private Path temporary;

    @BeforeAll
    static void makeCard(@TempDir Path home) throws IOException {
        Party party = NewCard.named("alpha")
                .replica(ADDRESS)
                .client()
                .administrator()
                .usig("ed25519", Map.of("counter", "log"))
                .create(home);
        card = party.card();
        text = Files.readString(party.cardFile());
    }

    @Test
    void aCardOfVersion1StillVerifies() throws IOException {
        Card sample = Card.load(Path.of("src/test/resources/dev/quorate/core/cards/version-1.card"));

        assertThat(sample.name()).isEqualTo("a");
        assertThat(sample.address()).contains(Address.parse("127.0.0.1:31700"));
        assertThat(sample.keys()).hasSize(3);
        assertThat(sample.usig().orElseThrow().identity().provider()).isEqualTo("ed25519");
    }

    static Stream<Named<Function<String, byte[]>>> savedFiles() {
        return Stream.of(
                Named.of("as written", text -> text.getBytes(UTF_8)),
                Named.of("byte-order mark", text -> ("\uFEFF" + text).getBytes(UTF_8)),
                Named.of("CRLF", text -> text.replace("\n", "\r\n").getBytes(UTF_8)),
                Named.of("UTF-16", text -> text.getBytes(UTF_16)),
                Named.of("PowerShell", text -> ("\uFEFF" + text.replace("\n", "\r\n")).getBytes(UTF_16LE)),
                Named.of("no final line break", text -> text.strip().getBytes(UTF_8)),
                Named.of("no-break spaces", text -> text.replace(' ', '\u00A0').getBytes(UTF_8)));
    }

    static Stream<Named<Function<String, String>>> mails() {
        return Stream.of(
                Named.of("in a letter", text -> "Grüße, here it is:\n\n" + text + "\n-- \nname: Ann\n"),
                Named.of("quoted twice", text -> text.replaceAll("(?m)^", "> > ")),
                Named.of("on one line", text -> text.replaceAll("\\s+", " ")),
                Named.of("wrapped at 40", text -> text.replaceAll("(?m)^(.{40})", "$1\n")),
                Named.of("double-spaced and indented", text -> text.replace("\n", "  \n\n\t")));
    }

    @ParameterizedTest
    @MethodSource("savedFiles")
    void aCardSurvivesEditors(Function<String, byte[]> save) throws IOException {
        assertThat(Card.load(Files.write(temporary.resolve("card"), save.apply(text))))
                .isEqualTo(card);
    }

    @ParameterizedTest
    @MethodSource("savedFiles")
    void aFingerprintSurvivesEditors(Function<String, byte[]> save) throws IOException {
        Path settings = Files.writeString(temporary.resolve("store.properties"), "#Comment\na=1\n");
        Fingerprint fingerprint = Founding.of(List.of(card))
                .versions(Versions.newest(0))
                .allowNoFaultTolerance()
                .write(temporary);
        ClusterFolder folder = new ClusterFolder(temporary);

        for (Path file : List.of(settings, folder.configFile())) {
            Files.write(file, save.apply(Files.readString(file)));
        }

        assertThat(Fingerprint.of(folder.config(), temporary)).isEqualTo(fingerprint);
    }

    @ParameterizedTest
    @MethodSource("mails")
    void aCardSurvivesMail(Function<String, String> send) {
        assertThat(Card.parse(send.apply(text))).isEqualTo(card);
    }

    @Test
    void aDamagedCardIsRefusedOrUnchanged() {
        Random random = new Random(1);
        String alphabet = "0aF:=&%- \n>[\u001b\u202e";
        int refused = 0;
        for (int round = 0; round < 300; round++) {
            int from = random.nextInt(text.length());
            int to = Math.min(text.length(), from + random.nextInt(random.nextBoolean() ? 2 : 200));
            char inserted = alphabet.charAt(random.nextInt(alphabet.length()));
            String damaged = text.substring(0, from) + inserted + text.substring(to);
            try {
                assertThat(Card.parse(damaged)).as(damaged).isEqualTo(card);
            } catch (ConfigException e) {
                assertThat(e.getMessage()).matches("the text: [ -~]+");
                refused++;
            }
        }
        assertThat(refused).isGreaterThan(200);
    }

    @Test
    void everyFieldIsSigned() {
        Map<String, String> edits = Map.of(
                "alpha",
                "alphb",
                ":17000",
                ":17001",
                "counter=log",
                "counter=volatile",
                "END-Q",
                "usig-evidence: 00\nEND-Q");
        edits.forEach((before, after) -> assertThatThrownBy(() -> Card.parse(text.replace(before, after)))
                .hasMessageContaining("is wrong"));
    }

    @Test
    void nobodyClaimsTheKeyOfAnotherParty() throws IOException {
        Party thief = NewCard.named("thief")
                .client()
                .administrator(card.keys().get(Role.ADMIN).encoded())
                .create(temporary);
        Bytes copied = CardText.read(text, "alpha").signatures().get(Role.ADMIN);

        assertThat(thief.cardFile()).doesNotExist();
        assertThatThrownBy(() -> Card.load(temporary.resolve("own-card"))).hasMessageContaining("admin key is missing");
        assertThatThrownBy(() -> thief.addAdministratorSignature(copied)).hasMessageContaining("not a signature");
    }

    @Test
    void aCardIsReadFromAThreadInAnyEncoding(@TempDir Path folder) throws IOException {
        String thread = "Gr\u00fc\u00dfe\n" + text + "\nEarlier:\n" + text.replaceAll("(?m)^", "> > ");
        Path mail = Files.write(folder.resolve("mail"), thread.getBytes(StandardCharsets.ISO_8859_1));

        assertThat(Card.load(mail)).isEqualTo(Card.parse(text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"X.", "Fingerprint: X", "X\u200b", "> `X`", "\u201cX\u201d"})
    void aFingerprintIsReadAsItIsPasted(String form) {
        Fingerprint fingerprint = new Fingerprint(Bytes.fromHex("f1".repeat(Fingerprint.BYTES)));

        assertThat(Fingerprint.parse(form.replace("X", fingerprint.toString()))).isEqualTo(fingerprint);
    }

    @Test
    void aRefusalNamesItsCause() throws IOException {
        assertThatThrownBy(() -> Card.parse(text.substring(0, 500))).hasMessageContaining("cut off");
        assertThatThrownBy(() -> Card.parse(text + text.replace("name: ", "name: x")))
                .hasMessageContaining("several cards");
        assertThatThrownBy(() -> Card.parse(text.replace("format: 1", "format: 2")))
                .hasMessageContaining("format 1");
        assertThatThrownBy(() -> Card.parse(text.replace("name:", "name: a name:")))
                .hasMessageContaining("twice");
        assertThatThrownBy(() -> Card.parse(text.replace("name:", "new: a name:")))
                .hasMessageContaining("[new]");
        Path large = Files.writeString(temporary.resolve("large"), text + " ".repeat(CardText.MAX_BYTES));
        assertThatThrownBy(() -> Card.load(large))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("large");
    }

    @Test
    void aCardCarriesTheEvidenceOfAUsig() throws IOException {
        UsigIdentity identity = UsigProvider.named("ed25519").init(new UsigContext(temporary.resolve("device")), 0);
        Card.Usig usig = new Card.Usig(identity, Map.of(), Bytes.wrap(new byte[20_000]));

        Party party = NewCard.named("beta").replica(ADDRESS).usig(usig).create(temporary.resolve("beta"));

        assertThat(Card.load(party.cardFile()).usig()).contains(usig);
        assertThat(party.unnumberedUsig()).isEmptyDirectory();
    }

    @Test
    void aCardThatCannotBeMadeLeavesNothingBehind() {
        assertThatThrownBy(() -> NewCard.named("a")
                        .replica(ADDRESS)
                        .usig("hmac", Map.of())
                        .create(temporary))
                .hasMessageContaining("share one secret");
        assertThatThrownBy(() -> NewCard.named("a")
                        .replica(ADDRESS)
                        .usig("ed25519", Map.of("a", "b"))
                        .create(temporary))
                .hasMessageContaining("no setting");
        assertThatThrownBy(() -> NewCard.named("../a").client().create(temporary))
                .hasMessageContaining("name");
        assertThatThrownBy(() -> NewCard.named("a").replica(new Address("a", 0)).create(temporary))
                .hasMessageContaining("port");
        assertThat(temporary).isEmptyDirectory();
    }
}
