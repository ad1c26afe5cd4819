package dev.quorate.usig.tpm;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.io.IOException;
import java.math.BigInteger;
import java.util.Arrays;
import org.bouncycastle.crypto.ec.CustomNamedCurves;
import org.bouncycastle.crypto.params.ECDomainParameters;
import org.bouncycastle.crypto.params.ECPublicKeyParameters;
import org.bouncycastle.crypto.signers.ECDSASigner;

/**
 * The public part of a USIG's key: a restricted P-256 key, which signs only what its TPM has generated.
 *
 * @param point x and y, 32 bytes each
 */
record SigningKey(Bytes point) {
    static final int NUMBER_BYTES = 32;
    static final int POINT_BYTES = 2 * NUMBER_BYTES;

    private static final ECDomainParameters P256 = new ECDomainParameters(CustomNamedCurves.getByName("P-256"));
    private static final int UNCOMPRESSED = 4;
    private static final int ATTRIBUTES = Spec.TPMA_OBJECT_FIXEDTPM
            | Spec.TPMA_OBJECT_FIXEDPARENT
            | Spec.TPMA_OBJECT_SENSITIVEDATAORIGIN
            | Spec.TPMA_OBJECT_USERWITHAUTH
            | Spec.TPMA_OBJECT_NODA
            | Spec.TPMA_OBJECT_RESTRICTED
            | Spec.TPMA_OBJECT_SIGN;

    /** Throws {@link IllegalArgumentException} unless the point is on the curve. */
    SigningKey {
        decode(point);
    }

    /** The TPMT_PUBLIC from which a TPM derives a key. Each {@code unique} gives another key. */
    static byte[] template(byte[] unique) {
        return parameters().sized(unique).empty().toArray();
    }

    /** Reads the TPMT_PUBLIC of a key that was made from {@link #template}. */
    static SigningKey of(In publicArea) throws IOException {
        publicArea.expect(parameters().toArray());
        Out point = new Out().bytes(publicArea.number(NUMBER_BYTES)).bytes(publicArea.number(NUMBER_BYTES));
        publicArea.end();
        try {
            return new SigningKey(Bytes.wrap(point.toArray()));
        } catch (IllegalArgumentException e) {
            throw new IOException(
                    "the TPM made a key that is not on its curve. Update its firmware, or use another TPM", e);
        }
    }

    private static Out parameters() {
        return new Out()
                .u16(Spec.TPM_ALG_ECC)
                .u16(Spec.TPM_ALG_SHA256)
                .u32(ATTRIBUTES)
                .empty() // authPolicy
                .u16(Spec.TPM_ALG_NULL) // symmetric
                .u16(Spec.TPM_ALG_ECDSA)
                .u16(Spec.TPM_ALG_SHA256)
                .u16(Spec.TPM_ECC_NIST_P256)
                .u16(Spec.TPM_ALG_NULL); // kdf
    }

    /** The key's name, which covers its attributes. */
    byte[] name() {
        byte[] xy = point.toArray();
        return parameters()
                .sized(Arrays.copyOf(xy, NUMBER_BYTES))
                .sized(Arrays.copyOfRange(xy, NUMBER_BYTES, POINT_BYTES))
                .name();
    }

    /** The key's qualified name as a primary key of the owner hierarchy. */
    byte[] qualifiedName() {
        return new Out().u32(Spec.TPM_RH_OWNER).bytes(name()).name();
    }

    /** Keep the result: Bouncy Castle stores tables in it that speed up later verifications. */
    ECPublicKeyParameters publicKey() {
        return decode(point);
    }

    private static ECPublicKeyParameters decode(Bytes point) {
        byte[] encoded = new Out().u8(UNCOMPRESSED).bytes(point.toArray()).toArray();
        return new ECPublicKeyParameters(P256.getCurve().decodePoint(encoded), P256);
    }

    /** Whether {@code signed} ends with r and s of a signature over the bytes before them. */
    static boolean hasSigned(ECPublicKeyParameters key, byte[] signed) {
        int end = signed.length - 2 * NUMBER_BYTES;
        ECDSASigner ecdsa = new ECDSASigner();
        ecdsa.init(false, key);
        return ecdsa.verifySignature(
                Digest.sha256(Arrays.copyOf(signed, end)).toArray(),
                new BigInteger(1, signed, end, NUMBER_BYTES),
                new BigInteger(1, signed, end + NUMBER_BYTES, NUMBER_BYTES));
    }
}
