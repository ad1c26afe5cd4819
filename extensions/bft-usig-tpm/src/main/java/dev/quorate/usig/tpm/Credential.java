package dev.quorate.usig.tpm;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.interfaces.ECPublicKey;
import java.security.spec.MGF1ParameterSpec;
import java.util.Arrays;
import javax.crypto.Cipher;
import javax.crypto.KeyAgreement;
import javax.crypto.Mac;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.OAEPParameterSpec;
import javax.crypto.spec.PSource;
import javax.crypto.spec.SecretKeySpec;
import org.bouncycastle.util.BigIntegers;

/**
 * TPM2_MakeCredential in software (TPM 2.0 Library, part 1, "Credential Protection"). Only the TPM with the EK can decrypt the
 * secret, and it does so only if it also holds a key of the given name.
 */
final class Credential {
    private static final byte[] IDENTITY = label("IDENTITY");
    private static final int AES_BYTES = 16;
    private static final int COORDINATE_BYTES = 32;
    private static final int MAX_PARAMETER_BYTES = 256;

    /** The value from which the keys are derived, and its form for the EK. */
    private record Seed(Bytes plain, Bytes encrypted) {}

    private Credential() {}

    /** Returns the two parameters of TPM2_ActivateCredential, each after its size. */
    static byte[] make(PublicKey ek, byte[] keyName, byte[] secret, SecureRandom random) {
        try {
            Seed seed = EkType.of(ek) == EkType.RSA_2048 ? rsaSeed(ek, random) : eccSeed((ECPublicKey) ek, random);
            Cipher aes = Cipher.getInstance("AES/CFB/NoPadding");
            aes.init(
                    Cipher.ENCRYPT_MODE,
                    new SecretKeySpec(kdfA(seed.plain.toArray(), "STORAGE", keyName, AES_BYTES), "AES"),
                    new IvParameterSpec(new byte[AES_BYTES]));
            byte[] encrypted = aes.doFinal(new Out().sized(secret).toArray());
            byte[] integrity = hmac(
                    kdfA(seed.plain.toArray(), "INTEGRITY", new byte[0], Digest.LENGTH),
                    new Out().bytes(encrypted).bytes(keyName));
            byte[] blob = new Out().sized(integrity).bytes(encrypted).toArray();
            return new Out().sized(blob).sized(seed.encrypted.toArray()).toArray();
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("its endorsement key is invalid; do not accept this card", e);
        }
    }

    /** Whether these are two parameters, each after its size, and nothing else. */
    static boolean isWellFormed(byte[] parameters) {
        In in = new In(parameters, "the challenge");
        try {
            byte[] blob = in.sized();
            byte[] seed = in.sized();
            in.end();
            return Math.max(blob.length, seed.length) <= MAX_PARAMETER_BYTES;
        } catch (In.MalformedException e) {
            return false;
        }
    }

    private static Seed rsaSeed(PublicKey ek, SecureRandom random) throws GeneralSecurityException {
        byte[] seed = new byte[Digest.LENGTH];
        random.nextBytes(seed);
        Cipher rsa = Cipher.getInstance("RSA/ECB/OAEPPadding");
        rsa.init(
                Cipher.ENCRYPT_MODE,
                ek,
                new OAEPParameterSpec("SHA-256", "MGF1", MGF1ParameterSpec.SHA256, new PSource.PSpecified(IDENTITY)),
                random);
        return new Seed(Bytes.wrap(seed), Bytes.wrap(rsa.doFinal(seed)));
    }

    /** One-pass Diffie-Hellman, and KDFe for one block. */
    private static Seed eccSeed(ECPublicKey ek, SecureRandom random) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(ek.getParams(), random);
        KeyPair ephemeral = generator.generateKeyPair();
        KeyAgreement agreement = KeyAgreement.getInstance("ECDH");
        agreement.init(ephemeral.getPrivate());
        agreement.doPhase(ek, true);
        ECPublicKey own = (ECPublicKey) ephemeral.getPublic();
        byte[] x = coordinate(own.getW().getAffineX());
        byte[] y = coordinate(own.getW().getAffineY());
        Out seed = new Out()
                .u32(1)
                .bytes(agreement.generateSecret())
                .bytes(IDENTITY)
                .bytes(x)
                .bytes(coordinate(ek.getW().getAffineX()));
        return new Seed(
                Bytes.wrap(seed.sha256()),
                Bytes.wrap(new Out().sized(x).sized(y).toArray()));
    }

    /** KDFa for at most one block. */
    private static byte[] kdfA(byte[] seed, String label, byte[] context, int bytes) throws GeneralSecurityException {
        return Arrays.copyOf(
                hmac(seed, new Out().u32(1).bytes(label(label)).bytes(context).u32(bytes * Byte.SIZE)), bytes);
    }

    static byte[] hmac(byte[] key, Out message) throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(key, "HmacSHA256"));
        return mac.doFinal(message.toArray());
    }

    static byte[] label(String text) {
        return (text + "\0").getBytes(US_ASCII);
    }

    static byte[] coordinate(BigInteger value) {
        return BigIntegers.asUnsignedByteArray(COORDINATE_BYTES, value);
    }
}
