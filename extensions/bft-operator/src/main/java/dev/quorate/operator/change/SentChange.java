package dev.quorate.operator.change;

import dev.quorate.core.ClusterFolder;
import dev.quorate.core.SignedChange;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.DurableWrite;
import dev.quorate.crypto.PrivateFiles;
import dev.quorate.operator.cli.CliException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Remembers a change from just before it is sent until its command has seen the outcome. So a command that was interrupted can be typed
 * again: it neither makes new keys nor adds a second member. The file has the SHA-256 of the command, and then the signed change.
 */
record SentChange(Path file, Digest command) {
    /** These may differ when the command is repeated. */
    private static final Set<String> INCIDENTAL = Set.of("DIR", "--wait", "--force", "--client", "--dry-run");

    static SentChange of(ClusterFolder folder, CommandSpec spec) {
        String typed = spec.commandLine().getParseResult().matchedArgs().stream()
                .filter(argument -> !INCIDENTAL.contains(nameOf(argument)))
                .map(argument -> nameOf(argument) + argument.originalStringValues())
                .sorted()
                .collect(Collectors.joining(" ", spec.qualifiedName() + " ", ""));
        return new SentChange(
                folder.path().resolve("change.sent"), Digest.sha256(typed.getBytes(StandardCharsets.UTF_8)));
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
                    file + " is damaged; see whether the change is in force, and delete the file", e);
        }
    }

    void forget() throws IOException {
        Files.deleteIfExists(file);
    }
}
