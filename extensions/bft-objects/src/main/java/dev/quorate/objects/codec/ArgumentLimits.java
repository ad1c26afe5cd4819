package dev.quorate.objects.codec;

import dev.quorate.objects.UnfitException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;

/**
 * The replicas' limits on arguments, for a program that builds arguments from a caller's text. Applying them first keeps the service's
 * constructors from seeing a value that no replica would give them. Each method throws an {@link UnfitException}.
 */
public final class ArgumentLimits {
    private ArgumentLimits() {}

    /** Refuses a number that would take too long to compute with. Accepts any other value. */
    public static void requireSmall(Object value) {
        if (value instanceof BigInteger integer) {
            requireBytes(integer, Scalars.MAX_INTEGER_BYTES);
        } else if (value instanceof BigDecimal decimal) {
            requireBytes(decimal.unscaledValue(), Scalars.MAX_DECIMAL_BYTES);
            if (Math.abs((long) decimal.scale()) > Scalars.MAX_FOREIGN_SCALE) {
                throw new UnfitException("the number's exponent or its decimal places exceed "
                        + Scalars.MAX_FOREIGN_SCALE + ": round it");
            }
        }
    }

    private static void requireBytes(BigInteger digits, int most) {
        if (digits.toByteArray().length > most) {
            throw new UnfitException("the number's digits take more than " + most + " bytes: send fewer");
        }
    }

    /** Refuses keys that a hash table would take quadratic time to hold. */
    public static void requireFewCollisions(List<?> keys) {
        Collisions.requireFew(keys);
    }
}
