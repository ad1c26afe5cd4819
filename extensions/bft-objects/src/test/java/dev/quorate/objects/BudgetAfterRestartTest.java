package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.CallRules;
import dev.quorate.core.InvocationException;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** A replica that has run for long and one that has just started stop a call at the same step. */
class BudgetAfterRestartTest {
    interface Numbers {
        void set();

        long get();
    }

    static final class Narrow implements Numbers {
        private final StoredMap<Integer, Integer> all = new StoredMap<>();

        @Override
        public void set() {
            all.put(0, 7);
        }

        @Override
        public long get() {
            return 0;
        }
    }

    static final class Wide implements Numbers {
        private final StoredMap<Integer, Long> all = new StoredMap<>();

        @Override
        public void set() {}

        @Override
        public long get() {
            return all.get(0).orElseThrow() + all.get(0).orElseThrow();
        }
    }

    private static ObjectService upgraded() throws IOException {
        ObjectService before = ObjectService.of(Numbers.class, Narrow::new);
        ObjectClient.of(Numbers.class, LocalClient.of(before)).set();
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        before.snapshot(new SnapshotWriter(snapshot));
        ObjectService after = ObjectService.of(Numbers.class, Wide::new);
        after.restore(new SnapshotReader(new ByteArrayInputStream(snapshot.toByteArray())));
        return after;
    }

    private static boolean suffice(int reads, ObjectService service) {
        CallRules rules = new CallRules(3, Limits.defaults().with(Limit.MAX_CALL_READS, reads));
        try {
            return ObjectClient.of(Numbers.class, LocalClient.of(service, rules))
                            .get()
                    == 14;
        } catch (InvocationException e) {
            return false;
        }
    }

    @Test
    void valuesOfAnEarlierVersionCostTheSameWhetherOrNotTheirDecoderIsCached() throws IOException {
        ObjectService warm = upgraded();
        assertThat(suffice(100, warm)).isTrue();

        for (int reads = 1; reads <= 3; reads++) {
            assertThat(suffice(reads, warm))
                    .as("%d reads", reads)
                    .isEqualTo(suffice(reads, upgraded()))
                    .isEqualTo(reads == 3);
        }
    }
}
