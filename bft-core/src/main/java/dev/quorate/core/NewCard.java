package dev.quorate.core;

import dev.quorate.core.Card.Role;
import dev.quorate.core.config.SignedCard;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.ExternalKey;
import dev.quorate.crypto.InvalidKeyException;
import dev.quorate.crypto.PrivateKey;
import dev.quorate.crypto.PublicKey;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.crypto.SignerException;
import dev.quorate.crypto.files.FolderAttempt;
import dev.quorate.crypto.files.KeyFiles;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.crypto.files.Scratch;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigEnrolment;
import dev.quorate.usig.UsigIdentity;
import dev.quorate.usig.UsigProvider;
import dev.quorate.usig.UsigStateException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Creates a party's keys, its USIG and its {@link Card} on the party's own machine. Not thread-safe; calls can be chained.
 *
 * <pre>{@code
 * Party party = NewCard.named("alpha").replica(Address.parse("10.0.0.1:17000")).client().administrator().create(folder);
 * }</pre>
 */
public final class NewCard {
    private final String name;
    private final Set<Role> roles = EnumSet.noneOf(Role.class);
    private final Map<Role, ExternalKey> externalKeys = new EnumMap<>(Role.class);
    private String signatureScheme = SignatureScheme.DEFAULT;
    private Optional<Address> address = Optional.empty();
    private Optional<Bytes> outsideAdministrator = Optional.empty();
    private Optional<UsigSource> usig = Optional.empty();

    private List<X509Certificate> deviceCertificates = List.of();

    private Optional<String> newUsigProvider = Optional.empty();

    private interface UsigSource {
        Card.Usig in(Path directory) throws IOException;
    }

    private NewCard(String name) {
        this.name = name;
    }

    /** Starts a card with the given {@linkplain Card#name name} and no keys. */
    public static NewCard named(String name) {
        return new NewCard(name);
    }

    /** Adds a replica, which all replicas and clients must be able to reach at the given address. */
    public NewCard replica(Address listensAt) {
        roles.add(Role.REPLICA);
        address = Optional.of(listensAt);
        return this;
    }

    /** Adds a client. */
    public NewCard client() {
        roles.add(Role.CLIENT);
        return this;
    }

    /** Adds an administrator. */
    public NewCard administrator() {
        roles.add(Role.ADMIN);
        return this;
    }

    /**
     * Adds an administrator whose private key stays outside this process. The card is complete after
     * {@link Party#addAdministratorSignature}.
     *
     * @param publicKey in the signature scheme's own encoding
     */
    public NewCard administrator(Bytes publicKey) {
        outsideAdministrator = Optional.of(publicKey);
        return this;
    }

    /**
     * Uses an external key for one of the card's roles, instead of generating a secret. For a replica, see {@link Party#needsBootstrap}.
     */
    public NewCard externalKey(Role role, ExternalKey key) {
        externalKeys.put(role, key);
        return this;
    }

    /** Gives the replica a new USIG from the named {@link UsigProvider}, for MinBFT. */
    public NewCard usig(String provider, Map<String, String> settings) {
        newUsigProvider = Optional.of(provider);
        usig = Optional.of(directory -> makeUsig(UsigProvider.named(provider), new UsigContext(directory, settings)));
        return this;
    }

    /** Supplies the certificates of the USIG's device, if the device stores none: see {@link UsigEnrolment#useCertificates}. */
    public NewCard deviceCertificates(List<X509Certificate> certificates) {
        deviceCertificates = List.copyOf(certificates);
        return this;
    }

    private Card.Usig makeUsig(UsigProvider provider, UsigContext context) throws IOException {
        try {
            UsigIdentity made = provider.init(context, 0);
            Optional<UsigEnrolment> enrolment = provider.enrolment();
            if (!deviceCertificates.isEmpty()) {
                enrolment
                        .orElseThrow(() -> new IllegalArgumentException(
                                "the USIG '" + provider.name() + "' has no device, so it takes no certificate"))
                        .useCertificates(context, deviceCertificates);
            }
            Bytes evidence = enrolment.isPresent() ? enrolment.get().evidence(context) : Bytes.EMPTY;
            return new Card.Usig(made, context.settings(), evidence);
        } catch (IOException | RuntimeException e) {
            discardUsigAfter(e, provider, context);
            throw e;
        }
    }

    /** Frees the device, and leaves the directory empty for the next attempt. */
    static void discardUsigAfter(Exception failure, UsigProvider provider, UsigContext context) {
        try {
            discardUsig(provider, context);
        } catch (IOException | RuntimeException alsoFailed) {
            failure.addSuppressed(alsoFailed);
        }
    }

    private static void discardUsig(UsigProvider provider, UsigContext context) throws IOException {
        if (!PrivateFiles.exists(context.directory())) {
            return;
        }
        try {
            provider.remove(context);
        } catch (UsigStateException e) {
            if (e.reason() != UsigStateException.Reason.NOT_INITIALISED) {
                throw e;
            }
        }
        Scratch.deleteTree(context.directory());
    }

    /** Gives the replica a USIG that was created by another program and has never been used. */
    public NewCard usig(Card.Usig madeElsewhere) {
        newUsigProvider = Optional.empty();
        usig = Optional.of(directory -> {
            madeElsewhere.requireUsable(madeElsewhere.identity().provider(), madeElsewhere.settings(), directory);
            return madeElsewhere;
        });
        return this;
    }

    /** Uses this {@link SignatureScheme} instead of the default. All parties must use the same scheme. */
    public NewCard signatures(String scheme) {
        signatureScheme = scheme;
        return this;
    }

    /**
     * Creates the keys and the card.
     *
     * @param folder an empty or nonexistent directory
     * @throws ConfigException if the directory is not empty, or the options are invalid
     * @throws SignerException if an external key cannot sign
     */
    public Party create(Path folder) throws IOException {
        try {
            return create(new Party(folder), SignatureScheme.named(signatureScheme));
        } catch (IllegalArgumentException | InvalidKeyException e) {
            throw new ConfigException(e.getMessage(), e);
        }
    }

    private Party create(Party party, SignatureScheme scheme) throws IOException, InvalidKeyException {
        Map<Role, PrivateKey> secrets = new EnumMap<>(Role.class);
        Map<Role, PublicKey> keys = new EnumMap<>(Role.class);
        SecureRandom random = new SecureRandom();
        if (!roles.containsAll(externalKeys.keySet())) {
            throw new IllegalArgumentException("the external keys are for " + externalKeys.keySet()
                    + ", but the card needs keys only for " + roles);
        }
        for (Role role : roles) {
            secrets.put(
                    role,
                    externalKeys.containsKey(role) ? externalKeys.get(role).asPrivateKey() : scheme.generate(random));
            keys.put(role, scheme.publicKey(secrets.get(role)));
        }
        if (outsideAdministrator.isPresent()) {
            secrets.remove(Role.ADMIN);
            keys.put(Role.ADMIN, new PublicKey(scheme.name(), outsideAdministrator.get()));
            scheme.verifier(keys.get(Role.ADMIN));
        }
        Card card = new Card(name, keys, address, Optional.empty());
        if (usig.isPresent() && address.isEmpty()) {
            throw new IllegalArgumentException("only a replica has a USIG");
        }
        newUsigProvider.ifPresent(Card.Usig::requireNoSharedSecret);
        Stream<Path> undone = filesToUndo(party);
        try (FolderAttempt attempt =
                new FolderAttempt(party.path(), PrivateFiles.ownerOnly(party.path(), "rwx------"))) {
            if (!attempt.isAlone()) {
                throw new ConfigException(party.path() + " is not empty; create each card in a new directory");
            }
            attempt.claim(undone);
            return write(party, withUsig(card, party), scheme, secrets);
        }
    }

    /** None if the USIG is in a device: only its files lead to it, so they stay until the user removes that USIG. */
    private Stream<Path> filesToUndo(Party party) {
        return newUsigProvider
                        .map(UsigProvider::named)
                        .flatMap(UsigProvider::enrolment)
                        .isPresent()
                ? Stream.empty()
                : Stream.concat(
                        roles.stream().map(party::unnumberedKey), Stream.of(party.ownCard(), party.unnumberedUsig()));
    }

    private Party write(Party party, Card card, SignatureScheme scheme, Map<Role, PrivateKey> secrets)
            throws IOException, InvalidKeyException {
        SignedCard signed;
        try {
            signed = sign(card, scheme, secrets);
        } catch (SignerException e) {
            // The next attempt needs an empty directory.
            if (newUsigProvider.isPresent()) {
                UsigContext context = new UsigContext(
                        party.unnumberedUsig(), card.usig().orElseThrow().settings());
                discardUsigAfter(e, UsigProvider.named(newUsigProvider.get()), context);
            } else {
                Files.deleteIfExists(party.unnumberedUsig());
            }
            throw e;
        }
        for (Map.Entry<Role, PrivateKey> secret : secrets.entrySet()) {
            KeyFiles.writeForFolder(party.unnumberedKey(secret.getKey()), secret.getValue());
        }
        party.write(signed);
        return party;
    }

    private static SignedCard sign(Card card, SignatureScheme scheme, Map<Role, PrivateKey> secrets)
            throws InvalidKeyException {
        SignedCard signed = new SignedCard(card, Map.of());
        for (Map.Entry<Role, PrivateKey> secret : secrets.entrySet()) {
            byte[] signature =
                    scheme.signer(secret.getValue()).sign(card.bytesToSign().toArray());
            signed = signed.with(secret.getKey(), Bytes.wrap(signature));
        }
        return signed;
    }

    private Card withUsig(Card card, Party party) throws IOException {
        if (usig.isEmpty()) {
            return card;
        }

        Card.Usig made = usig.get().in(party.unnumberedUsig());
        PrivateFiles.createDirectory(party.unnumberedUsig()); // A relative setting of an outside USIG starts here.
        PrivateFiles.giveToFolderOwner(party.unnumberedUsig());
        return new Card(card.name(), card.keys(), card.address(), Optional.of(made));
    }
}
