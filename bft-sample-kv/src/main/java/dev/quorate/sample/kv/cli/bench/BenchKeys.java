package dev.quorate.sample.kv.cli.bench;

import java.math.BigInteger;
import java.util.Locale;
import java.util.random.RandomGenerator;

/** How requests are spread over the entries. */
enum BenchKeys {
    UNIFORM,
    /** As in YCSB: the entry of rank <i>r</i> gets a share in proportion to 1/<i>r</i><sup>0.99</sup>. Popular entries are scattered. */
    ZIPFIAN;

    private static final double POWER = 1 - 0.99;

    /** A prime beyond any number of entries, so that multiplying by it permutes them. */
    private static final BigInteger SCATTER = BigInteger.valueOf(2_305_843_009_213_693_951L);

    /** The number of an entry, from 0. */
    long draw(long entries, RandomGenerator random) {
        if (this == UNIFORM) {
            return random.nextLong(entries);
        }
        // Inverts the integral of the density, in which rank r reaches from r - 0.5 to r + 0.5.
        double integral = random.nextDouble(Math.pow(0.5, POWER), Math.pow(entries + 0.5, POWER));
        return BigInteger.valueOf(Math.round(Math.pow(integral, 1 / POWER)))
                .multiply(SCATTER)
                .mod(BigInteger.valueOf(entries))
                .longValue();
    }

    /** As users type it. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
