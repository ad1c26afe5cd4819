package dev.quorate.objects;

import static dev.quorate.objects.NewVersionsTest.hand;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.objects.evolution.ConvertedBy;
import dev.quorate.objects.evolution.Dropped;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** A new version is refused if it would lose or misread what a field held. */
class ChangedFieldsTest {
    interface Tally {
        void add(int cents);
    }

    static final class InCents implements Tally {
        private final StoredQueue<Integer> amounts = new StoredQueue<>();

        @Override
        public void add(int cents) {
            amounts.add(cents);
        }
    }

    /** A service that wraps this one restores it in this way. */
    @Test
    void aWholeSnapshotIsCheckedLikeAStore() {
        ObjectService tally = ObjectService.of(Tally.class, InCents::new);
        ObjectClient.of(Tally.class, LocalClient.of(tally)).add(5);

        assertThatThrownBy(() -> hand(tally, ObjectService.of(Tally.class, () -> cents -> {})))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("Tally.amounts: this version has no such stored collection");
    }

    static final class Tenfold implements Function<Integer, Long> {
        @Override
        public Long apply(Integer cents) {
            return cents * 10L;
        }
    }

    static final class InMills implements Tally {
        @ConvertedBy(Tenfold.class)
        private final StoredQueue<Long> amounts = new StoredQueue<>();

        @Override
        public void add(int cents) {
            amounts.add(cents * 10L);
        }
    }

    /** Its proof would show 5 where the replicas read 50. */
    @Test
    void aConversionThatClientsWouldMissIsRefused() {
        assertThatThrownBy(() -> ObjectService.of(Tally.class, InMills::new))
                .hasMessageContaining("InMills.amounts: watches and proofs would show earlier values unconverted");
    }

    static final class Listed implements Tally {
        private final List<Integer> amounts = new ArrayList<>();

        @Override
        public void add(int cents) {
            amounts.add(cents);
        }
    }

    static final class Distinct implements Tally {
        private final Set<Integer> amounts = new TreeSet<>();

        @Override
        public void add(int cents) {
            amounts.add(cents);
        }
    }

    @Test
    void aListBecomesASetOnlyIfNothingIsLost() throws IOException {
        ObjectService listed = ObjectService.of(Tally.class, Listed::new);
        Tally tally = ObjectClient.of(Tally.class, LocalClient.of(listed));
        tally.add(5);
        hand(listed, ObjectService.of(Tally.class, Distinct::new));
        tally.add(5);

        assertThatThrownBy(() -> hand(listed, ObjectService.of(Tally.class, Distinct::new)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("Distinct.amounts: it would keep only 1 of 2 elements");
    }

    @Dropped("amounts")
    static final class Reusing implements Tally {
        private final List<Integer> amounts = new ArrayList<>();

        @Override
        public void add(int cents) {
            amounts.add(cents);
        }
    }

    @Test
    void aFieldDoesNotInheritWhatADroppedOneHeld() {
        assertThatThrownBy(() -> ObjectService.of(Tally.class, Reusing::new))
                .hasMessageContaining("amounts is in @Dropped");
    }

    @Test
    void anObjectThatAStateLacksStartsAnew() throws IOException {
        ObjectService first = ObjectService.of(Accounts.class, Ledger::new);
        ObjectService both = ObjectService.of(Accounts.class, Ledger::new).and(Tally.class, Listed::new);
        byte[] initial = TwoReplicas.state(both);
        ObjectClient.of(Tally.class, LocalClient.of(both)).add(5);
        hand(first, both);

        assertThat(TwoReplicas.state(both)).isEqualTo(initial);
    }
}
