package dev.quorate.operator.change;

import dev.quorate.core.ClusterFolder;
import dev.quorate.core.SignedChange;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.files.DurableWrite;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.crypto.files.UserFiles;
import dev.quorate.operator.cli.CliException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Remembers a change from just before it is sent until its command has seen the outcome. So a command that was interrupted can be typed
 * again: it neither makes new keys nor adds a second member. The file has the SHA-256 of the command with the files that it names, and then the signed change.
 */
record SentChange(Path file, Digest command) {
    /** These may differ when the command is repeated. An option goes by its longest name, so {@code --wait} is among them. */
    private static final Set<String> INCIDENTAL = Set.of("DIR", "--timeout", "--force", "--client", "--dry-run");

    static SentChange of(ClusterFolder folder, CommandSpec spec) throws IOException {
        List<String> words = new ArrayList<>();
        for (ArgSpec argument : spec.commandLine().getParseResult().matchedArgs()) {
            if (!INCIDENTAL.contains(nameOf(argument))) {
                words.add(nameOf(argument) + argument.originalStringValues() + contentsOf(argument));
            }
        }
        String typed = words.stream().sorted().collect(Collectors.joining(" ", spec.qualifiedName() + " ", ""));
        return new SentChange(
                folder.path().resolve("change.sent"), Digest.sha256(typed.getBytes(StandardCharsets.UTF_8)));
    }

    /** With another card under the same name, the same words ask for another change. */
    private static String contentsOf(ArgSpec argument) throws IOException {
        StringBuilder digests = new StringBuilder();
        for (Object value : argument.typedValues()) {
            if (value instanceof Path named && Files.isRegularFile(named) && Files.isReadable(named)) {
                digests.append(Digest.sha256(UserFiles.read(named, UserFiles.HEAP_SHARE_BYTES))
                        .toHex());
            }
        }
        return digests.toString();
    }

    private static String nameOf(ArgSpec argument) {
        return argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
    }

    void remember(SignedChange change) throws IOException {
        Bytes encoded = change.encode();
        DurableWrite.FOLDER_FILE.replace(
                file,
                ByteBuffer.allocate(Digest.LENGTH + encoded.length())
                        .put(command.toArray())
                        .put(encoded.unsafeBuffer())
                        .array());
    }

    /** What this same command has sent, if it has not seen the outcome. */
    Optional<SignedChange> recall() throws IOException {
        if (!PrivateFiles.exists(file)) {
            return Optional.empty();
        }
        try (InputStream in = Files.newInputStream(file)) {
            return Arrays.equals(in.readNBytes(Digest.LENGTH), command.toArray())
                    ? Optional.of(SignedChange.decode(Bytes.wrap(in.readNBytes(ChangeFile.MAX_BYTES))))
                    : Optional.empty();
        } catch (IllegalArgumentException e) {
            throw CliException.mistake(
                    file + " is damaged; see whether the reconfiguration is in effect, and delete the file", e);
        }
    }

    void forget() throws IOException {
        Files.deleteIfExists(file);
    }
}
