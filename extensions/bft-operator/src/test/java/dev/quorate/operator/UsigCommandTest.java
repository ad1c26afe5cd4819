package dev.quorate.operator;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.Address;
import dev.quorate.core.Card;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Fingerprint;
import dev.quorate.core.NewCard;
import dev.quorate.core.Party;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.crypto.Bytes;
import dev.quorate.junit.TestCluster;
import dev.quorate.operator.usig.CertificateFiles;
import dev.quorate.operator.usig.EnrolmentFile;
import dev.quorate.operator.usig.Enrolments;
import dev.quorate.operator.usig.UsigClaim;
import dev.quorate.usig.UsigIdentity;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** The commands of enrolment, with a provider that needs no device. Alpha challenges beta. */
class UsigCommandTest {
    private static final String CHALLENGE = "./alpha/alpha-to-beta.challenge";
    private static final String ANSWER = "./beta/alpha-to-beta.answer";
    private static final String BETA = "./beta/beta.card";
    private static final String ROOTS = "--roots src/test/resources/root.pem";
    private static final String MINBFT = " --protocol minbft --usig " + PretendDeviceProvider.NAME;

    @TempDir
    private Path temporary;

    @BeforeEach
    void makeCards() {
        type(0, "card ./alpha alpha 10.0.0.1:1" + MINBFT);
        assertThat(type(0, "card ./beta beta 10.0.0.2:1" + MINBFT)).contains("usig challenge", "usig remove");
    }

    /** Words that begin with {@code ./} are in the temporary folder. */
    private String type(int exitCode, String command) {
        return new Terminal()
                .expect(
                        exitCode,
                        Stream.of(command.split(" "))
                                .map(word -> word.startsWith("./") ? file(word).toString() : word)
                                .toArray(String[]::new));
    }

    private Path file(String name) {
        return temporary.resolve(name).normalize();
    }

    private void challengeAndAnswer() {
        type(0, "usig challenge ./alpha " + BETA + " " + ROOTS);
        type(0, "usig answer ./beta " + CHALLENGE);
    }

    private void makeCardOfMallory(Card.Usig usig) throws IOException {
        NewCard.named("mallory").replica(Address.parse("10.0.0.9:1")).usig(usig).create(file("mallory"));
    }

    private Card.Usig usigOfBeta() throws IOException {
        return Card.load(file(BETA)).usig().orElseThrow();
    }

    @Test
    void eachPartySeesWhichUsigsItHasVerified() throws IOException {
        assertThat(type(0, "usig challenge ./alpha ./alpha/alpha.card " + BETA + " " + ROOTS))
                .contains("it is your own", "Not proven yet");
        type(0, "usig answer ./beta " + CHALLENGE);
        assertThat(type(0, "found ./alpha ./alpha/alpha.card --force " + BETA))
                .contains("replica 0 is this party's own", "replica 1 is NOT verified", "usig challenge");

        assertThat(type(0, "usig check ./alpha " + ANSWER)).contains("Verified", "beta", "Not proven");

        String printed = type(0, "fingerprint ./alpha");
        assertThat(printed).contains("replica 1 (beta) is verified").doesNotContain("NOT");
        Files.copy(file("alpha/cluster.yaml"), file("beta/cluster.yaml"));
        assertThat(type(0, "join ./beta --force --fingerprint " + Terminal.fingerprintIn(printed)))
                .contains("replica 0 is NOT verified", "replica 1 is this party's own");
        challengeAndAnswer(); // Also after the USIG has got its number.
        type(0, "usig check ./alpha " + ANSWER);
    }

    @Test
    void aClusterIsFoundedAndJoinedOnlyWithVerifiedDevices() throws IOException {
        type(0, "card ./gamma gamma 10.0.0.3:1" + MINBFT);
        String found = "found ./alpha ./alpha/alpha.card ./gamma/gamma.card " + BETA;
        challengeAndAnswer();
        type(0, "usig check ./alpha " + ANSWER);

        assertThat(type(2, found)).contains("replica 2 is NOT verified", "--force");
        assertThat(file("alpha/cluster.yaml")).doesNotExist();

        type(0, "usig challenge ./alpha ./gamma/gamma.card " + ROOTS);
        type(0, "usig answer ./gamma ./alpha/alpha-to-gamma.challenge");
        type(0, "usig check ./alpha ./gamma/alpha-to-gamma.answer");
        String agreed = Terminal.fingerprintIn(type(0, found));
        type(0, "join ./alpha --fingerprint " + agreed);

        Files.copy(file("alpha/cluster.yaml"), file("beta/cluster.yaml"));
        assertThat(type(2, "join ./beta --fingerprint " + agreed)).contains("replica 0 is NOT verified");
        assertThatThrownBy(() -> new Party(file("beta")).join(Fingerprint.parse(agreed)))
                .hasMessageContaining("not verified");
        assertThat(file("beta/replica.key")).exists();
    }

    @Test
    void aVerificationOfVersion1IsStillRead() throws IOException {
        Path sample = Path.of("src/test/resources/enrolment-1/beta.verified");
        ClusterConfig cluster = ClusterConfig.load(sample.resolveSibling("cluster.yaml"));

        UsigClaim claim = UsigClaim.decode(sample, EnrolmentFile.VERIFIED.read(sample));

        assertThat(claim.name()).isEqualTo("beta");
        assertThat(claim.identity()).isEqualTo(cluster.usig().orElseThrow().identity(new ReplicaId(1)));
    }

    @Test
    void aReplayedAnswerIsRefused() throws IOException {
        challengeAndAnswer();
        type(0, "usig check ./alpha " + ANSWER);
        assertThat(type(2, "usig check ./alpha " + ANSWER)).contains("answers no open challenge");

        type(0, "usig challenge ./alpha " + BETA + " " + ROOTS);
        assertThat(type(2, "usig check ./alpha " + ANSWER)).contains("answers an earlier challenge");

        List<Bytes> old = EnrolmentFile.ANSWER.read(file(ANSWER));
        Bytes latest =
                Enrolments.idOf(EnrolmentFile.CHALLENGE.read(file(CHALLENGE)).get(1));
        EnrolmentFile.ANSWER.write(file(ANSWER), List.of(old.get(0), latest, old.get(2)));
        assertThat(type(1, "usig check ./alpha " + ANSWER)).contains("is wrong, so the USIG of beta");
    }

    @Test
    @Tag("long")
    void aCardWithACopiedUsigGainsNothingFromItsOwnersAnswers() throws IOException {
        makeCardOfMallory(usigOfBeta());
        challengeAndAnswer();
        type(0, "usig check ./alpha " + ANSWER);
        type(0, "usig challenge ./alpha ./mallory/mallory.card " + ROOTS);
        assertThat(type(2, "usig answer ./beta ./alpha/alpha-to-mallory.challenge"))
                .contains("is for a different card");

        List<Bytes> challenge = EnrolmentFile.CHALLENGE.read(file("alpha/alpha-to-mallory.challenge"));
        Bytes idOfBeta = EnrolmentFile.CHALLENGE.read(file(CHALLENGE)).get(0);
        EnrolmentFile.CHALLENGE.write(file(CHALLENGE), List.of(idOfBeta, challenge.get(1)));
        type(0, "usig answer ./beta " + CHALLENGE);
        List<Bytes> answer = EnrolmentFile.ANSWER.read(file(ANSWER));
        EnrolmentFile.ANSWER.write(file(ANSWER), List.of(challenge.get(0), answer.get(1), answer.get(2)));

        assertThat(type(1, "usig check ./alpha " + ANSWER)).contains("is wrong, so the USIG of mallory");
        assertThat(type(0, "found ./alpha ./alpha/alpha.card ./mallory/mallory.card --force"))
                .contains("replica 1 is NOT verified");
    }

    @Test
    void twoCardsWithOneDeviceAreRefused() throws IOException {
        UsigIdentity other = new UsigIdentity(PretendDeviceProvider.NAME, 0, Bytes.fromHex("01"), Bytes.EMPTY);
        makeCardOfMallory(new Card.Usig(other, Map.of(), usigOfBeta().evidence()));
        String cards = " ./alpha/alpha.card ./mallory/mallory.card " + BETA;

        assertThat(type(2, "usig challenge ./alpha" + cards + " " + ROOTS)).contains("are in the same device");
        assertThat(type(2, "found ./alpha" + cards)).contains("are in the same device");
        assertThat(file("alpha")).isDirectoryNotContaining("glob:**.{challenge,yaml}");
    }

    @Test
    @Tag("long")
    void aDeviceWithoutACertificateCannotBeChallenged() throws IOException {
        makeCardOfMallory(new Card.Usig(usigOfBeta().identity(), Map.of(), Bytes.EMPTY));

        assertThat(type(2, "usig challenge ./alpha ./mallory/mallory.card " + ROOTS))
                .contains("has no manufacturer certificate");
    }

    @Test
    @Tag("long")
    void aChangeToMinBftTakesUsigsThatWereMadeOnTheirMachines() throws IOException {
        try (TestCluster cluster =
                TestCluster.of(Nothing::new).protocol(Protocol.PBFT).clients(1).open()) {
            Path dir = cluster.folder().path();
            Files.createSymbolicLink(file("dir"), dir);
            StringBuilder change = new StringBuilder("protocol ./dir minbft --usig pretend --dry-run");
            assertThat(type(2, change.toString())).contains("on its own machine", "keys usig DIR N --usig pretend");
            for (int number = 0; number < 4; number++) {
                Path home = Files.createDirectory(file("home-" + number));
                Files.copy(dir.resolve("cluster.yaml"), home.resolve("cluster.yaml"));
                String printed = type(0, "keys usig ./home-" + number + " " + number + " --usig pretend");
                change.append(
                        " --identity " + number + "=" + printed.lines().toList().get(1));
            }
            type(0, "usig challenge ./dir ./home-2/replica-2.evidence " + ROOTS);
            type(0, "usig answer ./home-2 ./dir/to-replica-2.challenge");
            type(0, "usig check ./dir ./home-2/to-replica-2.answer");

            assertThat(type(2, change.toString())).contains("replica 0 is NOT verified", "--force");
            assertThat(type(0, change + " --force"))
                    .contains("replica 1 is NOT verified", "replica 2 (replica-2) is verified");
        }
    }

    @Test
    void filesSurviveAnEmailButNoDamage() throws IOException {
        challengeAndAnswer();
        String text = Files.readString(file(ANSWER));
        String firstDigit = "(?<=ANSWER\n).";
        for (String damaged : List.of(
                text.replaceFirst(firstDigit, ""),
                text.replaceFirst(firstDigit, text.matches("(?s)[^\n]*\n0.*") ? "1" : "0"),
                text.substring(0, text.length() / 2))) {
            Files.writeString(file("damaged"), damaged);
            assertThat(type(2, "usig check ./alpha ./damaged")).contains("cut off");
        }
        assertThat(type(2, "usig check ./alpha " + CHALLENGE)).contains("not a USIG answer");

        Files.writeString(file(ANSWER), "Hello,\r\n> " + text.replace("\n", "\r\n> ") + "Regards", UTF_16);
        type(0, "usig check ./alpha " + ANSWER);
    }

    @Test
    void rootsMayBeAFolderOfPemAndDerFiles() throws Exception {
        Path pem = Path.of("src/test/resources/root.pem");
        Path folder = Files.createDirectory(file("roots"));
        String challenge = "usig challenge ./alpha " + BETA + " --roots ./roots";
        Files.writeString(folder.resolve("README"), "The makers' roots");
        assertThat(type(2, challenge)).contains("has no file whose name ends with .pem");

        Files.copy(pem, folder.resolve("one.pem"));
        Files.write(
                folder.resolve("two.CER"),
                CertificateFiles.read(List.of(pem)).get(0).getEncoded());
        assertThat(type(0, challenge + " --intermediates " + pem)).contains("a box with 2 root");

        Files.writeString(folder.resolve("three.crt"), "<html>Not found</html>");
        assertThat(type(2, challenge)).contains("three.crt is damaged, or is not an X.509 certificate");
    }

    /** Files that were joined with {@code cat}, and text that has lost its line breaks. */
    @Test
    void aCertificateNeedNotBeginOnALineOfItsOwn() throws Exception {
        String pem = Files.readString(Path.of("src/test/resources/root.pem")).strip();
        for (String two : List.of(pem + pem, pem + "\n\uFEFF" + pem, (pem + "\n" + pem).replace('\n', ' '))) {
            Path joined = Files.writeString(file("joined.pem"), two);

            assertThat(CertificateFiles.read(List.of(joined))).hasSize(2);
        }
    }

    @Test
    void removalNeedsAConfirmation() {
        assertThat(type(2, "usig remove ./beta")).contains("nothing has been changed", "--yes");
        assertThat(file("beta/usig/key")).exists();

        assertThat(type(0, "usig remove ./beta --yes")).contains("Deleted the pretended key.");
        assertThat(file("beta/usig")).doesNotExist();
        assertThat(type(2, "usig remove ./beta --yes")).contains("has no USIG");
    }

    @Test
    void aCardCanBeMadeAgainAfterItsDeviceHasFailed() {
        String card = "card ./gamma gamma 10.0.0.3:1" + MINBFT;
        assertThat(type(2, card + " --usig-setting broken=yes")).contains("the device is broken");

        type(0, card);
    }

    @Test
    void initDoesNotPutAllUsigsIntoOneDevice() {
        assertThat(type(2, "init ./all" + MINBFT)).contains("on its own machine", "card" + MINBFT);
        assertThat(file("all")).doesNotExist();
    }

    @Test
    void withoutTheProviderNoUsigPassesAsVerified() throws IOException {
        type(0, "found ./alpha ./alpha/alpha.card --force " + BETA);
        String config = Files.readString(file("alpha/cluster.yaml"));
        String name = PretendDeviceProvider.NAME;
        String missing = "x".repeat(name.length());
        Path other = Files.writeString(
                Files.createDirectory(file("signer")).resolve("cluster.yaml"),
                config.replace(name, missing).replace(hex(name), hex(missing)));

        StringWriter out = new StringWriter();
        CommandLine command = new CommandLine(CommandSpec.create()).setOut(new PrintWriter(out));

        new Enrolments(file("signer")).report(command.getCommandSpec(), ClusterConfig.load(other));

        assertThat(out.toString()).contains("replica 0 is NOT verified", "replica 1 is NOT verified", "class path");
    }

    @Test
    void aCertificateFileReachesTheProviderAndItsRefusalLeavesNoCard() {
        String card = "card ./gamma gamma 10.0.0.3:1 --ek-certificate src/test/resources/root.pem";

        assertThat(type(2, card + MINBFT)).contains("takes no certificate");
        assertThat(type(2, card)).contains("--ek-certificate requires");

        assertThat(file("gamma")).isEmptyDirectory();
    }

    private static String hex(String text) {
        return HexFormat.of().formatHex(text.getBytes(StandardCharsets.UTF_8));
    }
}
