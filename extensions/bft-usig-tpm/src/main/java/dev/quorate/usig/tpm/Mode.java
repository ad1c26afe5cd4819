package dev.quorate.usig.tpm;

import java.util.Locale;

/** Where the TPM keeps a USIG's indices. */
enum Mode {
    /** In non-volatile memory. The counter survives a power failure, and each identifier costs two writes. */
    DURABLE(0),
    /** In RAM, saved at a shutdown and once in a while. A power failure makes the counter jump. */
    ORDERLY(1);

    /** The reference implementation saves an orderly counter at every 256th increment. A chip may differ. */
    private static final int INCREMENTS_FOR_A_WRITE = 256;

    private final int code;

    Mode(int code) {
        this.code = code;
    }

    /** The mode's byte in an identity. */
    int code() {
        return code;
    }

    /** How often this many identifiers write to non-volatile memory. */
    long writes(long identifiers) {
        return this == DURABLE ? 2 * identifiers : identifiers / INCREMENTS_FOR_A_WRITE;
    }

    /** How many identifiers cause this many writes to the place that is written most, which is the counter. */
    long identifiers(long writes) {
        return this == DURABLE ? writes : writes * INCREMENTS_FOR_A_WRITE;
    }

    /** The value of the setting {@code counter}. */
    String setting() {
        return name().toLowerCase(Locale.ROOT);
    }
}
