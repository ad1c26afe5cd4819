package example.check;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.objects.ObjectService;
import dev.quorate.objects.StoredIndex;
import dev.quorate.objects.StoredMap;
import org.junit.jupiter.api.Test;

/** The library calls an index's function, so the check must reach it even if no method reads the index. */
class IndexFunctionsTest {
    public interface Times {
        void put(long time);
    }

    static final class Indexed implements Times {
        private final StoredMap<Long, Long> times = new StoredMap<>();
        final StoredIndex<Long, Long, Long> unread = times.indexBy(_ -> System.nanoTime());

        @Override
        public void put(long time) {
            times.put(time, time);
        }
    }

    static final class WithHelper implements Times {
        private final Indexed helper = new Indexed();

        @Override
        public void put(long time) {
            helper.put(time);
        }
    }

    @Test
    void aFunctionThatReadsTheClockIsRefused() {
        assertThatThrownBy(() -> ObjectService.of(Times.class, Indexed::new)).hasMessageContaining("nanoTime");
        assertThatThrownBy(() -> ObjectService.of(Times.class, WithHelper::new)).hasMessageContaining("nanoTime");
    }
}
