package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.crypto.Digest;
import java.util.Comparator;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;

class EpochTest {
    private static final Digest STATE = Digest.sha256(new byte[1]);

    private static Epoch epoch(long number, long renewals) {
        return new Epoch(number, renewals, new SequenceNumber(64), STATE);
    }

    /** Also at the edges: what messages carry has one order, and it is that in which epochs follow each other. */
    @Property(seed = "1")
    void oneCodeIsBeforeAnotherAsTheEpochsAre(
            @ForAll @IntRange int number,
            @ForAll @IntRange int renewals,
            @ForAll @IntRange int other,
            @ForAll @IntRange int otherRenewals) {
        Epoch one = epoch(number, Math.max(1, renewals));
        Epoch two = epoch(other, Math.max(1, otherRenewals));
        int order = Comparator.comparingLong(Epoch::number)
                .thenComparingLong(Epoch::renewals)
                .compare(one, two);

        assertThat(Epoch.isBefore(one.code(), two.code())).isEqualTo(order < 0);
        assertThat(one.code() == two.code()).isEqualTo(order == 0);
        assertThat(Epoch.haveSameNumber(one.code(), two.code())).isEqualTo(number == other);
    }

    /** Messages and states of earlier releases have the number in that place. */
    @Example
    void withoutRenewalsTheCodeIsTheNumber() {
        assertThat(Epoch.FIRST.code()).isZero();
        assertThat(epoch(17, 0).code()).isEqualTo(17);
    }

    @Example
    void nothingIsBeforeTheFirstEpoch() {
        for (long code : new long[] {0, 1, 1L << 32, Long.MAX_VALUE, -1, Long.MIN_VALUE, 1L << 31, 0xffff_ffffL}) {
            assertThat(Epoch.isBefore(code, Epoch.FIRST.code())).as("%x", code).isFalse();
        }
    }

    @Example
    void anEpochHasBegunIfItIsKnownWithWhichState() {
        assertThat(Epoch.FIRST.hasBegun()).isTrue();
        assertThat(Epoch.planned(1, 0).hasBegun()).isFalse();
        assertThat(Epoch.planned(0, 1).hasBegun()).isFalse();
        assertThat(epoch(0, 1).hasBegun()).isTrue();
        assertThat(epoch(0, 1).isFirst()).isFalse();
    }

    @Example
    void whatIsNoEpochIsRefused() {
        for (long wrong : new long[] {-1, 1L << 31, Long.MAX_VALUE}) {
            assertThatThrownBy(() -> epoch(wrong, 0)).isInstanceOf(IllegalArgumentException.class);
            assertThatThrownBy(() -> epoch(0, wrong)).isInstanceOf(IllegalArgumentException.class);
        }
        assertThatThrownBy(() -> epoch(0, 0)).hasMessageContaining("begins with the first batch");
    }
}
