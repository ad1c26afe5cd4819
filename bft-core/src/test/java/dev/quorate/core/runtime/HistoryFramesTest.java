package dev.quorate.core.runtime;

import static dev.quorate.core.proof.Prover.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.ReplicaFiles;
import dev.quorate.core.proof.HandoverFrames;
import dev.quorate.core.proof.KeyChange;
import dev.quorate.core.proof.Prover;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Parties exchange their histories, so a replica that has lost its store believes no frame there without a check. */
class HistoryFramesTest {
    private static final Path SAMPLE = Path.of("src/test/resources/dev/quorate/core/proof/version-1");

    private final ConfigAndKeys first = ConfigAndKeys.pbft(4);
    private final Prover cluster = prover().renew().retune();

    @TempDir
    private Path directory;

    private ClusterFolder folder;

    private Prover prover() {
        return new Prover(first, Prover.numbered(1));
    }

    @BeforeEach
    void keepTheFirstConfiguration() throws IOException {
        folder = new ClusterFolder(directory);
        EpochFile.CONFIGURATION.keep(folder, 0, text(first.config().toYaml()));
    }

    private ReplicaFiles files() {
        return folder.files(0);
    }

    private Handovers startWith(List<Bytes> frames) throws IOException {
        EpochFile.FRAMES.keep(folder, 1, HandoverFrames.toFile(frames));
        return start(cluster.config());
    }

    private Handovers start(ClusterConfig current) throws IOException {
        Handovers handovers = Handovers.NONE.completedFrom(files(), current);
        handovers.keepIn(files());
        return handovers;
    }

    private static List<Bytes> served(Handovers handovers, ClusterConfig current) {
        return handovers.leadingTo(current.epoch()).values().stream()
                .flatMap(List::stream)
                .toList();
    }

    @Test
    void trueFramesAreServedButNeverBecomeATrustedConfiguration() throws IOException {
        assertThat(served(startWith(cluster.handovers()), cluster.config())).isEqualTo(cluster.handovers());
        assertThat(EpochFile.configurationsIn(folder)).hasSize(1);
    }

    @Test
    void theSampleOfVersionOneIsRead() throws IOException {
        Files.delete(EpochFile.CONFIGURATION.in(folder, 0));
        EpochFile.CONFIGURATION.keep(folder, 0, sample("epoch-0.yaml"));
        EpochFile.FRAMES.keep(folder, 1, sample("epoch-1.frames"));
        ClusterConfig current = ClusterConfig.load(SAMPLE.resolve("epoch-1.yaml"));

        List<Bytes> frames = served(start(current), current);

        assertThat(frames).hasSize(2);
        assertThat(HandoverFrames.toFile(frames)).isEqualTo(sample("epoch-1.frames"));
    }

    private static Bytes sample(String name) throws IOException {
        return Bytes.wrap(Files.readAllBytes(SAMPLE.resolve(name)));
    }

    @Test
    void aFrameWithoutValidSignaturesIsIgnored() throws IOException {
        Handovers handovers = startWith(List.of(new EndedEpochs(first).change(3).frame()));

        assertThat(EpochFile.configurationsIn(folder)).hasSize(1);
        assertThat(handovers.after(0)).isEmpty();
    }

    @Test
    void aRetiredQuorumCannotLeadToAnotherConfiguration() throws IOException {
        assertThat(startWith(prover().shrink().handovers()).after(0)).isEmpty();
    }

    @Test
    void aFrameCannotEndTheEpochInForce() throws IOException {
        Bytes next = prover().renew().retune().shrink().handovers().getLast();

        assertThat(startWith(List.of(next)).after(1)).isEmpty();
    }

    @Test
    void anotherMessageDoesNotBreakReceipts() throws IOException {
        EpochFile.FRAMES.keep(folder, 1, HandoverFrames.toFile(List.of(new EndedEpochs(first).word())));
        List<Bytes> frames = served(Handovers.NONE.completedFrom(files(), cluster.config()), cluster.config());

        assertThat(KeyChange.inOffer(KeyChange.offer(cluster.config(), Optional.empty(), frames)))
                .isEmpty();
    }

    @Test
    void aPipeDoesNotHoldUpTheStart() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/mkfifo")), "needs mkfifo");
        Files.createDirectory(folder.historyDirectory());
        new ProcessBuilder("/usr/bin/mkfifo", EpochFile.FRAMES.in(folder, 1).toString())
                .start()
                .waitFor();

        assertThat(start(cluster.config()).after(0)).isEmpty();
    }
}
