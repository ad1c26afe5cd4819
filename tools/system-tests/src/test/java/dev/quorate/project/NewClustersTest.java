package dev.quorate.project;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Protocol;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.Versions;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.operator.OperatorCommand;
import dev.quorate.sample.kv.KeyValueStore;
import dev.quorate.sample.kv.cli.shared.KvFolder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** The ways to make a configuration, and to write a folder's files, agree. */
class NewClustersTest {
    @TempDir
    private Path dir;

    /** What kv demo, kv play and kv bench --local call. */
    private ClusterFolder local() throws Exception {
        List<Integer> ports = List.of(25500, 25501, 25502, 25503);
        return new ClusterFolder(
                KvFolder.create(dir.resolve("c"), Protocol.PBFT, ports, 1).path());
    }

    @Test
    void aLocalClusterBeginsAtTheNewestLevel() throws Exception {
        assertThat(local().config().versions().level()).isEqualTo(Versions.newestLevel());
    }

    @Test
    void keysNewSyncsTheKey() throws Throwable {
        String key = dir.resolve("replica-0.key.next").toString();
        assertThat(synced(() -> assertThat(OperatorCommand.execute("kv", KeyValueStore::new, "keys", "new", key))
                        .isZero()))
                .anyMatch(file -> file.contains("replica-0.key"));
    }

    @Test
    void aReplicaSyncsTheConfigurationThatReplacesItsOwn() throws Throwable {
        ClusterFolder folder = local();
        String yaml = ClusterChange.of(folder.config()).fastReads(false).next().toYaml();
        ClusterConfig next = folder.config()
                .followedBy(Bytes.wrap(yaml.getBytes(StandardCharsets.UTF_8)), new SequenceNumber(64), Digest.sha256());

        List<String> synced = synced(() -> folder.files(0).keep(next));

        assertThat(folder.config().fastReads()).isFalse();
        assertThat(synced).anyMatch(file -> file.contains("cluster.yaml"));
    }

    /** Others must use {@code DurableWrite}. These write a temporary file, or one that the user has named, or are for tests. */
    @Test
    void nothingElseWritesAFolderFileByHand() {
        Pattern write = Pattern.compile("\\bFiles\\.(write|writeString|newBufferedWriter|newOutputStream)\\(");

        assertThat(Sources.in("src/main/java").stream()
                        .filter(source -> write.matcher(source.text()).find())
                        .map(source ->
                                source.name().substring(source.packageName().length() + 1)))
                .containsExactlyInAnyOrder(
                        "BackupOutput",
                        "BenchCommand",
                        "ChildJvm",
                        "ChildReplay",
                        "ClockAgent",
                        "Exchange",
                        "HtmlTrace",
                        "JavaCommand",
                        "OtherProcess",
                        "Pipes",
                        "PostgresServers",
                        "ProofOptions",
                        "ReceiptOption",
                        "RedactJournalCommand",
                        "RejoinContract",
                        "RestoreCommand",
                        "SignCommand",
                        "SoftHsm",
                        "SshAgent",
                        "StateContract",
                        "Swtpm",
                        "WorkerProcess",
                        "Workstation");
    }

    /** The control: the recording does see a sync. */
    @Test
    void replaceSyncs() throws Throwable {
        assertThat(synced(() -> PrivateFiles.replace(dir.resolve("control"), new byte[1])))
                .anyMatch(file -> file.contains("control"));
    }

    private List<String> synced(Executable action) throws Throwable {
        Path events = dir.resolve("events.jfr");
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            action.execute();
            recording.stop();
            recording.dump(events);
        }
        return RecordingFile.readAllEvents(events).stream()
                .filter(event -> event.hasField("path")) // Another test may be recording other events.
                .map(event -> String.valueOf(event.getString("path")))
                .toList();
    }
}
