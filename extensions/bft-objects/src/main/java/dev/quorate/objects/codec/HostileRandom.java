package dev.quorate.objects.codec;

import java.util.Random;
import java.util.random.RandomGenerator;

/** Makes {@link Codec#sample} mix in what a hostile client may send: nulls, extremes, empty and long strings, and duplicates. */
public final class HostileRandom extends Random {
    public HostileRandom(long seed) {
        super(seed);
    }

    /** Whether the next sample is a hostile one: once in {@code times}, and never for another generator. */
    static boolean strikes(RandomGenerator random, int times) {
        return random instanceof HostileRandom && random.nextInt(times) == 0;
    }
}
