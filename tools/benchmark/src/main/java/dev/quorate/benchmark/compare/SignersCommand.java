package dev.quorate.benchmark.compare;

import dev.quorate.core.ClusterFolder;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.ExternalKey;
import dev.quorate.crypto.InvalidKeyException;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.crypto.files.DurableWrite;
import dev.quorate.crypto.files.KeyFiles;
import dev.quorate.crypto.files.Scratch;
import dev.quorate.sample.kv.KeyValueStore;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.format.KvLimits;
import dev.quorate.sample.kv.format.KvOperation;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.StreamSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code compare-etcd signers}. Each replica and the client have their own {@code ssh-agent}, or {@link DelayedCustodian}. */
@Command(
        name = "signers",
        sortOptions = false,
        description =
                "Compare external keys with key files, for the sample store's writes. Needs ssh-agent, but no etcd.")
final class SignersCommand implements Callable<Integer> {
    @Mixin
    private final Turns turns = new Turns();

    private interface KeySource {
        /** Returns the reference of a key that replaces this file's. */
        String newKey(Path file) throws IOException;
    }

    @Override
    public Integer call() throws Exception {
        try (turns) {
            Runnable files = start(folder -> {});
            Runnable agents = start(folder -> replaceKeys(folder, file -> startAgent()));
            Runnable delayed = start(folder -> replaceKeys(folder, file -> "delayed:" + file));
            for (int callers : List.of(Turns.CALLERS, 1)) {
                turns.compare(callers, "files", files, "10 ms", delayed);
                turns.compare(callers, "files", files, "agent", agents);
            }
        }
        return 0;
    }

    private Runnable start(Turns.Preparation keys) throws IOException {
        ClusterFolder cluster = turns.start(() -> KeyValueStore.onMap(KvLimits.DEFAULT_STORE_BYTES), keys, 1);
        KvClient store = new KvClient(turns.connect(cluster, 0));
        return () -> store.put(KvOperation.Fill.key(Turns.anyKey()), Bytes.wrap(new byte[Turns.VALUE_BYTES]))
                .join();
    }

    private static void replaceKeys(ClusterFolder folder, KeySource source) throws IOException {
        String yaml = Files.readString(folder.configFile());
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder.path(), "*.key")) {
            for (Path file : StreamSupport.stream(files.spliterator(), false).toList()) {
                ExternalKey key = ExternalKey.find(source.newKey(file));
                yaml = yaml.replace(
                        ClusterFolder.publicKey(file, SignatureScheme.DEFAULT)
                                .encoded()
                                .toHex(),
                        key.publicKey().toHex());
                Files.delete(file);
                KeyFiles.write(file, key.asPrivateKey());
            }
        } catch (InvalidKeyException e) {
            throw new IOException(e);
        }
        DurableWrite.FOLDER_FILE.replace(folder.configFile(), yaml);
    }

    /** The agent ends with its shell, which ends with its input. */
    private String startAgent() throws IOException {
        Scratch scratch = Scratch.in(Path.of(System.getProperty("java.io.tmpdir")), "agent", "");
        turns.closeLater(scratch);
        Path socket = scratch.path().resolve("socket").toAbsolutePath();
        Process shell = new ProcessBuilder(
                        "ssh-agent",
                        "-a",
                        socket.toString(),
                        "sh",
                        "-c",
                        "ssh-keygen -q -t ed25519 -N '' -f key && ssh-add -q key && echo && cat")
                .directory(scratch.path().toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        turns.closeLater(shell.getOutputStream());
        if (shell.getInputStream().read() < 0) {
            throw new IOException("ssh-agent has not started");
        }
        return "ssh-agent:" + socket;
    }
}
