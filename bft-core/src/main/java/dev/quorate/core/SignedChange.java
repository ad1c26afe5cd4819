package dev.quorate.core;

import dev.quorate.core.config.CanonicalText;
import dev.quorate.core.config.ChangeText;
import dev.quorate.core.config.ConfigurationSize;
import dev.quorate.core.config.NextConfigurations;
import dev.quorate.core.proof.Excerpt;
import dev.quorate.core.receipt.Recoveries;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.InvalidKeyException;
import dev.quorate.crypto.PublicKey;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.crypto.SignatureVerifier;
import dev.quorate.crypto.Signer;
import dev.quorate.crypto.hash.Prehash;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * A reconfiguration signed by administrators. It contains the entire next configuration, including its epoch, so it applies only
 * once and only to one cluster.
 *
 * @param configuration the next configuration in YAML. From level 8 on, replicas accept only the text that {@link #of} writes
 * @param signatures the signatures, keyed by each administrator's index in the current configuration
 */
public record SignedChange(Bytes configuration, NavigableMap<Integer, Bytes> signatures) {
    /** The maximum size of the configuration in a reconfiguration. */
    public static final int MAX_CONFIGURATION_BYTES = 384 << 10;

    private static final byte[] DOMAIN = "quorate-change\0".getBytes(StandardCharsets.US_ASCII);

    public SignedChange {
        signatures = Collections.unmodifiableNavigableMap(new TreeMap<>(signatures));
    }

    /**
     * Signs a reconfiguration. Administrators who do not share a machine sign separately, and {@link #with} merges their
     * signatures.
     *
     * @param next what {@link ClusterChange#next} returned for {@code inForce}
     * @throws ConfigException if a key is not one of the administrators', or the configuration is too long
     */
    public static SignedChange of(ClusterConfig inForce, ClusterConfig next, List<Identity> administrators) {
        Bytes configuration = ConfigurationSize.requireSignable(inForce, next);
        return new SignedChange(configuration, new TreeMap<>()).signedBy(inForce, administrators);
    }

    /** Returns a copy signed only by the given administrators. Throws like {@link #of}. */
    public SignedChange signedBy(ClusterConfig inForce, List<Identity> administrators) {
        NavigableMap<Integer, Bytes> own = new TreeMap<>();
        byte[] content = bytesToSign(inForce).toArray();
        SignatureScheme scheme = SignatureScheme.named(inForce.signatureScheme());
        for (Identity administrator : administrators) {
            try {
                Signer signer = scheme.signer(administrator.key());
                int place = signers(inForce).indexOf(signer.publicKey());
                if (place < 0) {
                    throw new ConfigException(
                            "the key " + signer.publicKey().encoded().toHex()
                                    + " is not one of those that may change this cluster");
                }
                own.put(place, Bytes.wrap(signer.sign(content)));
            } catch (InvalidKeyException e) {
                throw new ConfigException(e.getMessage(), e);
            }
        }
        return new SignedChange(configuration, own);
    }

    /**
     * Returns a copy with one more signature. The signer's key may stay outside this process, for example in a hardware module.
     * {@link #of} creates an unsigned reconfiguration if it is given no administrators.
     *
     * @throws ConfigException if the signer is not one of the administrators
     */
    public SignedChange withSignatureOf(ClusterConfig inForce, Signer administrator) {
        return withSignature(
                inForce, Bytes.wrap(administrator.sign(bytesToSign(inForce).toArray())));
    }

    /** Returns the bytes that an administrator must sign, without hashing them first. There are at most 1,024, unless the cluster is below level 6. */
    public Bytes bytesToSign(ClusterConfig inForce) {
        byte[] content = signed(inForce, configuration);
        return Bytes.wrap(
                inForce.versions().has(Versions.Feature.PREHASHED_SIGNATURES) ? Prehash.of(content) : content);
    }

    /**
     * Returns a copy with an additional signature over {@link #bytesToSign}, created by another program.
     *
     * @throws ConfigException if no administrator's key verifies it
     */
    public SignedChange withSignature(ClusterConfig inForce, Bytes signature) {
        byte[] content = signed(inForce, configuration);
        List<PublicKey> signers = signers(inForce);
        for (int place = 0; place < signers.size(); place++) {
            if (isSignatureOf(inForce, signers.get(place), content, signature)) {
                return with(new SignedChange(configuration, new TreeMap<>(Map.of(place, signature))));
            }
        }
        throw new ConfigException("this is not a signature of this change by a key that may change this cluster");
    }

    private static boolean isSignatureOf(ClusterConfig inForce, PublicKey key, byte[] content, Bytes signature) {
        try {
            return verifies(inForce, key, content, signature);
        } catch (InvalidKeyException e) {
            return false;
        }
    }

    private static boolean verifies(ClusterConfig inForce, PublicKey key, byte[] content, Bytes signature)
            throws InvalidKeyException {
        SignatureVerifier verifier =
                SignatureScheme.named(inForce.signatureScheme()).verifier(key);
        return inForce.versions().has(Versions.Feature.PREHASHED_SIGNATURES)
                ? Prehash.verify(verifier, content, signature.unsafeArray())
                : verifier.verify(content, signature.unsafeArray());
    }

    /** Returns a copy with the signatures of both instances. */
    public SignedChange with(SignedChange other) {
        if (!configuration.equals(other.configuration)) {
            throw new IllegalArgumentException("these are signatures of two different changes");
        }
        NavigableMap<Integer, Bytes> all = new TreeMap<>(signatures);
        all.putAll(other.signatures);
        return new SignedChange(configuration, all);
    }

    /**
     * Verifies this reconfiguration, and returns the next configuration.
     *
     * @throws IllegalArgumentException if too few administrators have signed this, or the cluster cannot adopt it; the message
     *     says why, and is the same at every replica
     */
    public ClusterConfig verify(ClusterConfig inForce) {
        requireSignatures(inForce);
        return next(inForce);
    }

    /**
     * Returns whether only a later release can judge this reconfiguration: the administrators have signed it for this cluster and
     * epoch, its text may be canonical, and it raises the level by one, beyond those of this release. For internal use only.
     */
    public boolean needsLaterRelease(ClusterConfig inForce) {
        Versions raised =
                new Versions(inForce.versions().level() + 1, inForce.versions().service());
        if (!raised.isOfLaterRelease() || configuration.length() > MAX_CONFIGURATION_BYTES) {
            return false;
        }
        try {
            requireSignatures(inForce);
            return CanonicalText.mayLeadTo(raised, configuration, inForce);
        } catch (IllegalArgumentException e) {
            return false; // Every release refuses it.
        }
    }

    /** Returns the proposed configuration without checking signatures. */
    public ClusterConfig next(ClusterConfig inForce) {
        return next(inForce, false);
    }

    /** @param isRecovery whether this is the configuration of a decision, which must record its own recovery */
    ClusterConfig next(ClusterConfig inForce, boolean isRecovery) {
        if (configuration.length() > MAX_CONFIGURATION_BYTES) {
            throw new IllegalArgumentException("the configuration has " + configuration.length()
                    + " bytes, and may have " + MAX_CONFIGURATION_BYTES);
        }
        ClusterConfig next = NextConfigurations.parse(configuration);
        ClusterChange.requireSuccessor(inForce, next);
        Excerpt.requireTrue(inForce, next, configuration);
        if (next.versions().has(Versions.Feature.CANONICAL_CHANGES)) {
            requireCanonical(inForce); // A text that two parsers read differently is then refused with both.
        }
        Recoveries expected = ClusterChange.recoveriesAfter(inForce, next.versions());
        if (isRecovery && next.versions().has(Versions.Feature.RECORDED_RECOVERIES)) {
            long ended = inForce.epoch().number();
            expected = expected.with(ended, next.recoveries().checkpoint(ended).orElse(SequenceNumber.ZERO));
        }
        // A log may be replayed with a backup's configuration, whose record has an unverified start. Signers review
        // that instead. A start in the future would prevent every recovery.
        boolean checksStart = isRecovery || !inForce.versions().has(Versions.Feature.RECORDED_RECOVERIES);
        if (!next.recoveries().checkpoints().equals(expected.checkpoints())
                || next.recoveries().since() > inForce.epoch().number()
                || (checksStart && next.recoveries().since() != expected.since())) {
            throw new IllegalArgumentException("the change falsifies the record of recoveries");
        }
        return next;
    }

    /** Returns whether {@code inForce} is the result of this reconfiguration, ignoring any later rejoins. */
    public boolean isInForce(ClusterConfig inForce) {
        try {
            ClusterConfig next = NextConfigurations.parse(configuration);
            return next.clusterId().equals(inForce.clusterId())
                    && next.epoch().number() == inForce.epoch().number()
                    && ChangeText.lines(next, inForce).isEmpty()
                    && ChangeText.newKeys(next, inForce).isEmpty();
        } catch (ConfigException | IllegalArgumentException e) {
            return false;
        }
    }

    void requireSignatures(ClusterConfig inForce) {
        int needed = needed(inForce);
        if (signatures.size() < needed) {
            throw new IllegalArgumentException(
                    "the change has " + signatures.size() + " signatures, and needs " + needed);
        }
        verifyEach(inForce);
    }

    /**
     * Verifies the signatures collected so far, even if there are too few.
     *
     * @throws ConfigException if one is invalid
     */
    public void requireGenuine(ClusterConfig inForce) {
        try {
            verifyEach(inForce);
        } catch (IllegalArgumentException e) {
            throw new ConfigException(e.getMessage(), e);
        }
    }

    /** At level 1, these messages are replicated results. */
    private void verifyEach(ClusterConfig inForce) {
        List<PublicKey> signers = signers(inForce);
        byte[] content = signed(inForce, configuration);
        signatures.forEach((place, signature) -> {
            try {
                if (place < 0
                        || place >= signers.size()
                        || !verifies(inForce, signers.get(place), content, signature)) {
                    throw new IllegalArgumentException(
                            "a signature of the change is not that of administrator " + place);
                }
            } catch (InvalidKeyException e) {
                throw new IllegalArgumentException("administrator " + place + " has no usable key", e);
            }
        });
    }

    /** Returns how many signatures a reconfiguration needs. */
    public static int needed(ClusterConfig inForce) {
        Administrators administrators = inForce.administrators();
        return administrators.keys().isEmpty() ? inForce.protocol().quorum(inForce.n()) : administrators.threshold();
    }

    /** Returns the keys that may sign a reconfiguration. */
    public static List<PublicKey> signers(ClusterConfig inForce) {
        List<PublicKey> keys = inForce.administrators().keys();
        return keys.isEmpty()
                ? inForce.replicas().stream()
                        .map(ClusterConfig.ReplicaInfo::key)
                        .toList()
                : keys;
    }

    private static byte[] signed(ClusterConfig inForce, Bytes configuration) {
        return ByteBuffer.allocate(DOMAIN.length + ClusterConfig.CLUSTER_ID_BYTES + configuration.length())
                .put(DOMAIN)
                .put(inForce.clusterId().unsafeBuffer())
                .put(configuration.unsafeBuffer())
                .array();
    }

    /**
     * Encodes this reconfiguration as an operation: the number of signatures, each signature with its index and length, and the
     * configuration.
     */
    public Bytes encode() {
        int length = Integer.BYTES + configuration.length();
        for (Bytes signature : signatures.values()) {
            length += 2 * Integer.BYTES + signature.length();
        }
        ByteBuffer out = ByteBuffer.allocate(length).putInt(signatures.size());
        signatures.forEach((place, signature) ->
                out.putInt(place).putInt(signature.length()).put(signature.unsafeBuffer()));
        return Bytes.wrap(out.put(configuration.unsafeBuffer()).array());
    }

    /**
     * Decodes the output of {@link #encode}.
     *
     * @throws IllegalArgumentException if the bytes are malformed
     */
    public static SignedChange decode(Bytes encoded) {
        try {
            ByteBuffer in = ByteBuffer.wrap(encoded.toArray());
            NavigableMap<Integer, Bytes> signatures = new TreeMap<>();
            int count = in.getInt();
            if (count > Administrators.MAX_KEYS) {
                throw new IllegalArgumentException("a change with " + count + " signatures");
            }
            for (int left = count; left > 0; left--) {
                signatures.put(in.getInt(), Bytes.read(in, in.getInt()));
            }
            return new SignedChange(Bytes.read(in, in.remaining()), signatures);
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("not a change of the configuration", e);
        }
    }

    /**
     * Throws a {@link ConfigException} unless the configuration in this reconfiguration has a text that
     * Quorate writes. What a signer is shown then cannot depend on a parser. For internal use only.
     */
    public void requireCanonical(ClusterConfig inForce) {
        CanonicalText.require(configuration, inForce);
    }
}
