package dev.quorate.operator.inspect;

import java.util.function.IntFunction;

/** How a readable part of a gateway's answer relates to the signed part, from best to worst. */
enum Verdict {
    VERIFIED,
    /** An edit and a gateway with another version of the types would give the same text. */
    UNVERIFIED,
    CONTRADICTED;

    static Verdict verifiedIf(boolean holds) {
        return holds ? VERIFIED : CONTRADICTED;
    }

    static Verdict unverifiedIf(boolean holds) {
        return holds ? UNVERIFIED : CONTRADICTED;
    }

    /** The worst verdict on {@code count} parts. */
    static Verdict worstOf(int count, IntFunction<Verdict> part) {
        Verdict worst = VERIFIED;
        for (int i = 0; i < count && worst != CONTRADICTED; i++) {
            worst = worst.and(part.apply(i));
        }
        return worst;
    }

    Verdict and(Verdict other) {
        return compareTo(other) >= 0 ? this : other;
    }
}
