package dev.quorate.usig.tpm;

import dev.quorate.crypto.Bytes;
import java.math.BigInteger;
import java.security.PublicKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.RSAKeyGenParameterSpec;
import org.bouncycastle.asn1.sec.SECObjectIdentifiers;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.util.BigIntegers;

/** The endorsement keys of the templates L-1 and L-2 in the TCG EK Credential Profile, in the order of preference. */
enum EkType {
    /** The parameters are 2048 bits and the default exponent. */
    RSA_2048("RSA 2048", 0x01C00002, 0x81010001, "0001", "080000000000", 1, 256),
    /** The parameters are NIST P-256 and no KDF. */
    ECC_P256("ECC P-256", 0x01C0000A, 0x81010002, "0023", "00030010", 2, 32);

    /** SHA-256; fixedTPM, fixedParent, sensitiveDataOrigin, adminWithPolicy, restricted and decrypt. */
    private static final String ATTRIBUTES = "000b" + "000300b2";
    /** The digest of TPM2_PolicySecret with the endorsement hierarchy. */
    private static final String POLICY = "0020" + "837197674484b3f81a90cc8d46a5d724fd52d76e06520b64f2a1da1b331469aa";
    /** AES-128 in CFB mode, and no scheme. */
    private static final String CIPHER = "000600800043" + "0010";

    private final String label;
    private final int certificateIndex;
    private final int usualHandle;
    /** A TPMT_PUBLIC up to the key itself, in hexadecimal. */
    private final String head;

    private final int numbers;
    private final int numberBytes;

    EkType(
            String label,
            int certificateIndex,
            int usualHandle,
            String algorithm,
            String parameters,
            int numbers,
            int numberBytes) {
        this.label = label;
        this.certificateIndex = certificateIndex;
        this.usualHandle = usualHandle;
        this.head = algorithm + ATTRIBUTES + POLICY + CIPHER + parameters;
        this.numbers = numbers;
        this.numberBytes = numberBytes;
    }

    static EkType of(PublicKey key) {
        if (key instanceof RSAPublicKey rsa
                && rsa.getModulus().bitLength() == 2048
                && rsa.getPublicExponent().equals(RSAKeyGenParameterSpec.F4)) {
            return RSA_2048;
        }
        if (key instanceof ECPublicKey
                && SECObjectIdentifiers.secp256r1.equals(SubjectPublicKeyInfo.getInstance(key.getEncoded())
                        .getAlgorithm()
                        .getParameters())) {
            return ECC_P256;
        }
        throw new IllegalArgumentException(
                "its endorsement key is neither RSA 2048 nor ECC P-256; ask its owner for a card from another TPM");
    }

    int certificateIndex() {
        return certificateIndex;
    }

    /** A maker that has changed the template's nonce stores it here. */
    int nonceIndex() {
        return certificateIndex + 1;
    }

    /** Where the EK is if somebody has made it persistent. */
    int usualHandle() {
        return usualHandle;
    }

    /** The template from which the TPM derives its EK. The nonce is usually empty. */
    Bytes template(Bytes nonce) {
        String zeros = "00".repeat(numberBytes);
        String first = (nonce.toHex() + zeros).substring(0, zeros.length());
        return Bytes.fromHex(head + size() + first + (size() + zeros).repeat(numbers - 1));
    }

    /** The TPMT_PUBLIC of the EK with this key. */
    Bytes publicArea(PublicKey key) {
        return Bytes.fromHex(
                key instanceof ECPublicKey point
                        ? head
                                + sized(point.getW().getAffineX())
                                + sized(point.getW().getAffineY())
                        : head + sized(((RSAPublicKey) key).getModulus()));
    }

    private String sized(BigInteger number) {
        return size()
                + Bytes.wrap(BigIntegers.asUnsignedByteArray(numberBytes, number))
                        .toHex();
    }

    private String size() {
        return "%04x".formatted(numberBytes);
    }

    @Override
    public String toString() {
        return label;
    }
}
