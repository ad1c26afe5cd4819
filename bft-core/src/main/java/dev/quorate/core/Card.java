package dev.quorate.core;

import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.config.CardText;
import dev.quorate.core.config.SignedCard;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.PublicKey;
import dev.quorate.crypto.hash.Prehash;
import dev.quorate.usig.UniqueIdentifier;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigIdentity;
import dev.quorate.usig.UsigProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The public keys of a party that helps to create a cluster, or joins one. {@link NewCard} creates a card, {@link Founding}
 * combines cards into a configuration, and {@link Party} lets each party verify that configuration.
 *
 * <p>A card is signed with every key that it lists. This proves that the card is intact and that its author holds these keys, but
 * not who the author is.
 *
 * @param name the party's unique name: 1 to 40 lowercase letters, digits and hyphens
 * @param keys at least one, all of one signature scheme; copied
 * @param address where the replica listens; present if and only if the card has a replica's key
 * @param usig the replica's USIG, for MinBFT
 */
public record Card(String name, Map<Role, PublicKey> keys, Optional<Address> address, Optional<Usig> usig) {
    private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9-]{0,39}");

    /** The purpose of a key. */
    public enum Role {
        REPLICA,
        CLIENT,
        ADMIN;

        /** Returns the role's name as used on cards, on command lines and in key file names. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * A replica's USIG.
     *
     * @param settings the provider's settings, which must be the same for all replicas
     * @param evidence the provider's proof of where the counter runs, such as a TPM's certificates. A party trusts it only after
     *     a {@link dev.quorate.usig.UsigEnrolment#challenge}. Empty if the provider or the device has none
     */
    public record Usig(UsigIdentity identity, Map<String, String> settings, Bytes evidence) {
        public Usig {
            settings = Collections.unmodifiableMap(new TreeMap<>(settings));
            requireNoSharedSecret(identity.provider());
            if (settings.toString()
                    .chars()
                    .anyMatch(c -> Character.isISOControl(c) || Character.getType(c) == Character.FORMAT)) {
                throw new IllegalArgumentException("a setting of the USIG has a control character");
            }
            if (identity.epoch() > UniqueIdentifier.MAX_EPOCH) {
                throw new IllegalArgumentException("the USIG's generation is above " + UniqueIdentifier.MAX_EPOCH);
            }
        }

        static void requireNoSharedSecret(String provider) {
            if (provider.equals("hmac")) {
                throw new IllegalArgumentException("the USIG hmac cannot be on a card: all its replicas share one"
                        + " secret, which one party would have to create for all. Use ed25519 or isolated");
            }
        }

        /**
         * Checks that replicas with the given provider and settings can verify this USIG. The provider must be on the class path.
         *
         * @param directory the caller's own USIG directory, which need not exist
         * @throws IllegalArgumentException if they cannot
         */
        public void requireUsable(String provider, Map<String, String> clusterSettings, Path directory)
                throws IOException {
            if (!identity.provider().equals(provider) || !settings.equals(clusterSettings)) {
                throw new IllegalArgumentException("its USIG is " + identity.provider() + " " + settings
                        + ", but the other replicas have " + provider + " " + clusterSettings);
            }
            UsigProvider.named(provider).verifier(new UsigContext(directory, settings), identity);
        }
    }

    /** Throws {@link IllegalArgumentException} if the components are inconsistent. */
    public Card {
        requireName(name);
        if (keys.values().stream().map(PublicKey::scheme).distinct().count() != 1) {
            throw new IllegalArgumentException("a card needs at least one key, and one signature scheme for all");
        }
        keys = Collections.unmodifiableMap(new EnumMap<>(keys));
        if (keys.values().stream().distinct().count() < keys.size()) {
            throw new IllegalArgumentException("each role needs a key of its own");
        }
        if (address.isPresent() != keys.containsKey(Role.REPLICA) || (usig.isPresent() && address.isEmpty())) {
            throw new IllegalArgumentException("a replica needs an address, and only a replica has one or a USIG");
        }
        if (address.isPresent()) {
            requireAddress(address.get(), keys.get(Role.REPLICA));
        }
    }

    private static void requireName(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "a party's name has 1 to 40 of a-z, 0-9 and hyphens, and does not begin with a hyphen");
        }
    }

    private static void requireAddress(Address address, PublicKey key) {
        try {
            var _ = new ReplicaInfo(new ReplicaId(0), address.host(), address.port(), key);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "'" + address + "' needs a host's name or address, and a port from 1 to 65535", e);
        }
    }

    /**
     * Reads a card and verifies its signatures. Surrounding text, changed line breaks and email quoting are ignored.
     *
     * @throws ConfigException if the card is invalid; the message names the file and the problem
     */
    public static Card load(Path file) throws IOException {
        return SignedCard.load(file).verified(file.toString());
    }

    /** Parses a card's text, and verifies its signatures. */
    public static Card parse(String text) {
        return CardText.read(text, "the text").verified("the text");
    }

    /** Returns the key for a role, if the party has one. */
    public Optional<PublicKey> key(Role role) {
        return Optional.ofNullable(keys.get(role));
    }

    /** Returns the name of the keys' {@link dev.quorate.crypto.SignatureScheme}. */
    public String signatureScheme() {
        return keys.values().iterator().next().scheme();
    }

    /** Returns the bytes that each key signs. */
    public Bytes bytesToSign() {
        return Bytes.wrap(Prehash.of(CardText.content(this)));
    }
}
