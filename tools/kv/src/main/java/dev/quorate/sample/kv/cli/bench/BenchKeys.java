package dev.quorate.sample.kv.cli.bench;

import java.util.Locale;
import java.util.random.RandomGenerator;

/** How requests are spread over the entries. */
enum BenchKeys {
    UNIFORM,
    /** As in YCSB: the entry of rank <i>r</i> gets a share in proportion to 1/<i>r</i><sup>0.99</sup>. Popular entries are scattered. */
    ZIPFIAN;

    private static final double POWER = 1 - 0.99;

    /** Steps of this share of a circle spread most evenly over it (Knuth, volume 3, section 6.4). */
    private static final double GOLDEN_SHARE = (Math.sqrt(5) - 1) / 2;

    /** The number of an entry, from 0. */
    long draw(long entries, RandomGenerator random) {
        if (this == UNIFORM) {
            return random.nextLong(entries);
        }
        // Inverts the integral of the density, in which rank r reaches from r - 0.5 to r + 0.5.
        double integral = random.nextDouble(Math.pow(0.5, POWER), Math.pow(entries + 0.5, POWER));
        return Math.multiplyExact(Math.round(Math.pow(integral, 1 / POWER)), stride(entries)) % entries;
    }

    /** The distance between the entries of two successive ranks. It shares no divisor with their number, so it reaches all. */
    private static long stride(long entries) {
        long stride = Math.round(entries * GOLDEN_SHARE);
        while (gcd(entries, stride) != 1) {
            stride++;
        }
        return stride;
    }

    private static long gcd(long a, long b) {
        return b == 0 ? a : gcd(b, a % b);
    }

    /** As users type it. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
