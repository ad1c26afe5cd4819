package dev.quorate.sample.kv.cli.bench;

import dev.quorate.crypto.Bytes;
import dev.quorate.sample.kv.format.KvOperation;
import java.util.Locale;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** The core workloads of YCSB (Cooper et al. 2010) that the store can run. */
enum BenchMix {
    /** Half of the requests read an entry, and the others replace one. */
    A(50),
    /** 95 % read an entry. */
    B(95),
    /** All read an entry. */
    C(100),
    /** 95 % read a range of up to 100 entries, and the others add an entry. */
    E(95);

    private static final int LONGEST_RANGE = 100;

    private final int readPercent;

    BenchMix(int readPercent) {
        this.readPercent = readPercent;
    }

    /** Draws an operation at the key of an entry. */
    KvOperation draw(Bytes key, Bytes value, RandomGenerator random) {
        boolean reads = random.nextInt(100) < readPercent;
        if (this == E) {
            return reads
                    ? new KvOperation.Scan(key, Optional.empty(), 1 + random.nextInt(LONGEST_RANGE))
                    : new KvOperation.Put(BenchState.beside(key), value);
        }
        return reads ? new KvOperation.Get(key) : new KvOperation.Put(key, value);
    }

    /** As users type it. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
