package dev.quorate.core.smr.policy.stripe;

import dev.quorate.core.message.Stripe;
import dev.quorate.crypto.Bytes;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * A systematic erasure code (Reed and Solomon 1960) over GF(2^8). The content is padded with zeros and cut into the first {@code k}
 * stripes. Their bytes at one offset are the values of a polynomial at 0 to {@code k-1}, and stripe {@code x} holds its value at
 * {@code x}. Any {@code k} stripes therefore determine all others.
 */
final class ReedSolomon {
    private static final int FIELD_SIZE = 256;
    /** x^8 + x^4 + x^3 + x^2 + 1, for which x generates the field. */
    private static final int MODULUS = 0x11d;

    private static final int ORDER = FIELD_SIZE - 1;
    private static final int[] LOG = new int[FIELD_SIZE];
    /** Row i holds the product of x^i with each element. */
    private static final byte[][] TIMES_POWER = new byte[ORDER][FIELD_SIZE];

    static {
        for (int element = 1; element < FIELD_SIZE; element++) {
            int product = element;
            for (byte[] row : TIMES_POWER) {
                row[element] = (byte) product;
                product = 2 * product < FIELD_SIZE ? 2 * product : (2 * product) ^ MODULUS;
            }
        }
        for (int exponent = 0; exponent < ORDER; exponent++) {
            LOG[TIMES_POWER[exponent][1] & 0xff] = exponent;
        }
    }

    private ReedSolomon() {}

    /** Returns {@code count} stripes, at most 256, of which any {@code k} restore the content. */
    static List<Bytes> encode(Bytes content, int k, int count) {
        ByteBuffer rest = content.unsafeBuffer();
        SortedMap<Integer, byte[]> known = new TreeMap<>();
        for (int x = 0; x < k; x++) {
            byte[] stripe = new byte[Stripe.dataBytes(content.length(), k)];
            rest.get(stripe, 0, Math.min(stripe.length, rest.remaining()));
            known.put(x, stripe);
        }
        return IntStream.range(0, count)
                .mapToObj(x -> Bytes.wrap(stripe(x, known)))
                .toList();
    }

    /** Restores a content of this length from exactly {@code k} stripes, given by their indices. */
    static Bytes decode(SortedMap<Integer, byte[]> known, int length) {
        ByteBuffer content = ByteBuffer.allocate(length);
        for (int x = 0; content.hasRemaining(); x++) {
            byte[] stripe = stripe(x, known);
            content.put(stripe, 0, Math.min(stripe.length, content.remaining()));
        }
        return Bytes.wrap(content.array());
    }

    /** Lagrange interpolation. Addition and subtraction are both XOR. */
    private static byte[] stripe(int x, SortedMap<Integer, byte[]> known) {
        if (known.containsKey(x)) {
            return known.get(x);
        }
        byte[] sum = new byte[known.get(known.firstKey()).length];
        known.forEach((point, values) -> {
            int exponent = 0;
            for (int other : known.keySet()) {
                exponent += other == point ? 0 : LOG[x ^ other] - LOG[point ^ other];
            }
            addProduct(sum, TIMES_POWER[Math.floorMod(exponent, ORDER)], values);
        });
        return sum;
    }

    private static void addProduct(byte[] sum, byte[] timesFactor, byte[] values) {
        for (int i = 0; i < sum.length; i++) {
            sum[i] ^= timesFactor[values[i] & 0xff];
        }
    }
}
