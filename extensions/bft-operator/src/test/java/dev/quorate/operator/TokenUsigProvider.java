package dev.quorate.operator;

import dev.quorate.crypto.Bytes;
import dev.quorate.usig.KnownCounter;
import dev.quorate.usig.Usig;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigIdentity;
import dev.quorate.usig.UsigProvider;
import dev.quorate.usig.UsigStateException;
import dev.quorate.usig.UsigStateException.Reason;
import dev.quorate.usig.UsigVerifier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** A provider without an enrolment, whose keys are files in the directory that the setting {@code token} names. They cannot be opened. */
public final class TokenUsigProvider implements UsigProvider {
    @Override
    public String name() {
        return "token";
    }

    private static Path key(UsigContext context) {
        String label = context.clusterId()
                .map(id -> id.toHex() + "-" + context.replica().orElseThrow())
                .orElse("card");
        return Path.of(context.settings().get("token"), label);
    }

    @Override
    public UsigIdentity init(UsigContext context, long epoch) throws IOException {
        if (Files.exists(key(context))) {
            throw new UsigStateException(Reason.ALREADY_INITIALISED, "the token has that key");
        }
        return renew(context, epoch);
    }

    @Override
    public UsigIdentity renew(UsigContext context, long epoch) throws IOException {
        byte[] key = UUID.randomUUID().toString().getBytes(StandardCharsets.US_ASCII);
        Files.write(key(context), key);
        Files.createDirectories(context.directory().resolve("cache/nested"));
        return new UsigIdentity(name(), epoch, Bytes.wrap(key), Bytes.EMPTY);
    }

    @Override
    public List<String> remove(UsigContext context) throws IOException {
        return Files.deleteIfExists(key(context)) ? List.of("Deleted the key in the token.") : List.of();
    }

    @Override
    public Usig open(UsigContext context, Optional<KnownCounter> known) throws IOException {
        throw new UsigStateException(Reason.UNREACHABLE, "the token does not count");
    }

    @Override
    public UsigVerifier verifier(UsigContext context, UsigIdentity identity) {
        return (message, ui) -> false;
    }

    @Override
    public boolean mayFollow(UsigContext context, UsigIdentity before, UsigIdentity now) {
        return false;
    }
}
