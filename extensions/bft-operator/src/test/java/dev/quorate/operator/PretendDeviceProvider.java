package dev.quorate.operator;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.usig.KnownCounter;
import dev.quorate.usig.Usig;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigEnrolment;
import dev.quorate.usig.UsigIdentity;
import dev.quorate.usig.UsigProvider;
import dev.quorate.usig.UsigVerifier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** A provider with an enrolment that proves nothing, to test the commands without a device. Its USIGs cannot be opened. */
public final class PretendDeviceProvider implements UsigProvider, UsigEnrolment {
    static final String NAME = "pretend";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public UsigIdentity init(UsigContext context, long epoch) throws IOException {
        Bytes key = unique();
        Files.createDirectories(context.directory());
        Files.write(keyFile(context), key.toArray());
        return new UsigIdentity(NAME, epoch, key, Bytes.EMPTY);
    }

    @Override
    public boolean mayFollow(UsigContext context, UsigIdentity before, UsigIdentity now) {
        return true;
    }

    @Override
    public UsigIdentity renew(UsigContext context, long epoch) throws IOException {
        return init(context, epoch);
    }

    @Override
    public Usig open(UsigContext context, Optional<KnownCounter> known) {
        throw new UnsupportedOperationException();
    }

    @Override
    public UsigVerifier verifier(UsigContext context, UsigIdentity identity) {
        return (message, ui) -> false;
    }

    @Override
    public List<String> changeableSettings() {
        return List.of("burst");
    }

    @Override
    public Optional<UsigEnrolment> enrolment() {
        return Optional.of(this);
    }

    @Override
    public List<String> remove(UsigContext context) throws IOException {
        Files.delete(keyFile(context));
        return List.of("Deleted the pretended key.");
    }

    @Override
    public Bytes evidence(UsigContext context) throws IOException {
        if (context.settings().containsKey("broken")) {
            throw new IOException("the device is broken");
        }
        return unique();
    }

    @Override
    public Digest device(Bytes evidence) {
        return Digest.sha256(evidence);
    }

    @Override
    public Challenge challenge(
            UsigIdentity identity,
            Bytes evidence,
            Digest binding,
            List<X509Certificate> roots,
            List<X509Certificate> intermediates) {
        Bytes message = unique();
        return new Challenge(
                message, answer(identity.key().toArray(), binding, message), "a box with " + roots.size() + " root");
    }

    @Override
    public Bytes answer(UsigContext context, UsigIdentity identity, Digest binding, Bytes challenge)
            throws IOException {
        return answer(Files.readAllBytes(keyFile(context)), binding, challenge);
    }

    private static Bytes answer(byte[] key, Digest binding, Bytes challenge) {
        return Bytes.wrap(
                Digest.sha256(key, binding.toArray(), challenge.toArray()).toArray());
    }

    private static Path keyFile(UsigContext context) {
        return context.directory().resolve("key");
    }

    private static Bytes unique() {
        return Bytes.wrap(UUID.randomUUID().toString().getBytes(StandardCharsets.US_ASCII));
    }
}
