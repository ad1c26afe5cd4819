package dev.quorate.objects.codec;

import dev.quorate.objects.UnfitException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;

/**
 * Writes a {@link BigDecimal} as a key. Numbers that compare as equal, such as 1.5 and 1.50, are one key, as in a {@code TreeMap}.
 *
 * <pre>
 * zero       1
 * positive   2, exponent + 0x8000 (2 bytes), the digits in ASCII without trailing zeros, 0. The number is 0.digits * 10^exponent
 * negative   0, and then the bytes of the positive number after its first, inverted
 * </pre>
 */
final class DecimalKeys {
    /** A longer number does not fit into a key, and converting it takes quadratic time. */
    private static final int MAX_BITS = 8192;

    private static final int MAX_EXPONENT = 1000;
    private static final int BIAS = 0x8000;

    private DecimalKeys() {}

    static void write(BigDecimal key, Sink out) {
        out.write(key.signum() + 1);
        if (key.signum() == 0) {
            return;
        }
        require(key.unscaledValue().bitLength() <= MAX_BITS);
        String digits = key.unscaledValue().abs().toString();
        long exponent = (long) digits.length() - key.scale();
        require(Math.abs(exponent) <= MAX_EXPONENT);
        int end = digits.length();
        while (digits.charAt(end - 1) == '0') {
            end--;
        }
        int mask = key.signum() < 0 ? -1 : 0;
        int biased = ((int) exponent + BIAS) ^ mask;
        out.write(biased >> Byte.SIZE);
        out.write(biased);
        digits.chars().limit(end).forEach(digit -> out.write(digit ^ mask));
        out.write(mask);
    }

    /** The result has as few decimal places as it needs. */
    static BigDecimal read(ByteBuffer in) {
        int sign = in.get() - 1;
        if (sign == 0) {
            return BigDecimal.ZERO;
        }
        int mask = sign < 0 ? -1 : 0;
        int exponent = Short.toUnsignedInt((short) (in.getShort() ^ mask)) - BIAS;
        require(Math.abs(exponent) <= MAX_EXPONENT);
        StringBuilder digits = new StringBuilder(sign < 0 ? "-" : "+");
        for (int digit = in.get() ^ mask; digit != 0; digit = in.get() ^ mask) {
            digits.append((char) digit);
        }
        BigDecimal key = new BigDecimal(new BigInteger(digits.toString()), digits.length() - 1 - exponent);
        return key.setScale(Math.max(0, key.scale()));
    }

    private static void require(boolean fits) {
        if (!fits) {
            throw new UnfitException("a number in a key has more than 2000 digits, or an exponent beyond "
                    + MAX_EXPONENT + ": round it");
        }
    }
}
