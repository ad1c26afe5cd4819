package dev.quorate.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class WrappersTest {
    interface Log {
        default void sync() {}
    }

    interface LongLog extends Log {}

    static class Holder {
        Log log;

        class Inner implements Log {
            Log outer() {
                return log;
            }
        }
    }

    static class Heir extends Holder implements LongLog {}

    record OfSubtype(LongLog log) implements Log {}

    record OfMany(List<? extends Log> logs) implements Log {}

    record Plain(String name) implements Log {}

    record Complete(Log log) implements Log {
        @Override
        public void sync() {
            log.sync();
        }
    }

    private static Log capturing(Log log) {
        return new Log() {
            @Override
            public String toString() {
                return "around " + log;
            }
        };
    }

    @Test
    void aWrapperIsFoundHoweverItHoldsWhatItWraps() {
        Class<?> anonymous = capturing(new Plain("")).getClass();
        for (Class<?> type : List.of(Heir.class, Holder.Inner.class, OfSubtype.class, OfMany.class, anonymous)) {
            assertThat(Wrappers.inheritedDefaults(type)).containsExactly(type.getName() + " inherits Log.sync");
        }
        assertThat(Wrappers.inheritedDefaults(Plain.class)).isEmpty();
        assertThat(Wrappers.inheritedDefaults(Complete.class)).isEmpty();
    }
}
