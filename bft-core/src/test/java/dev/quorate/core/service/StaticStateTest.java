package dev.quorate.core.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

class StaticStateTest {
    record Holder(List<String> names) {}

    enum Kind {
        ONE
    }

    interface Shared {
        Map<String, String> OF_INTERFACE = new TreeMap<>();
    }

    static class Base {
        static final List<String> INHERITED = new ArrayList<>();
    }

    static final class Mutable extends Base implements Shared {
        static final Map<String, String> SYNCHRONIZED = Collections.synchronizedMap(new TreeMap<>());
        static final Set<String> CONCURRENT = ConcurrentHashMap.newKeySet();
        static final Object UNTYPED = new AtomicLong();
        static final LongAdder ADDER = new LongAdder();
        static final long[] CELL = {0};
        static final StringBuilder TEXT = new StringBuilder();
        static final Random DICE = new Random(1);
        static final Map<String, List<String>> NESTED = Map.of("a", new ArrayList<>());
        static final List<AtomicLong> VIEWED = Collections.unmodifiableList(new ArrayList<>(List.of(new AtomicLong())));
        static final Optional<Holder> HELD = Optional.of(new Holder(new ArrayList<>()));
        static long variable;
    }

    static final class Constant {
        static final Logger LOG = LoggerFactory.getLogger(Constant.class);
        static final Map<String, List<Kind>> TABLE = Map.of("a", List.of(Kind.ONE));
        static final Set<String> KEYS = Map.of("a", 1, "b", 2).keySet();
        static final Map<String, Integer> SORTED = Collections.unmodifiableMap(new TreeMap<>(Map.of("a", 1)));
        static final List<List<String>> SMALL = List.of(Collections.emptyList(), Collections.singletonList("a"));
        static final Holder HELD = new Holder(List.of("a"));
        static final byte[] OK = {1};
        static final String[] NONE = {};
        static final Pattern NAME = Pattern.compile("a");
        static final SecureRandom NONCES = new SecureRandom();
        static final Object NOTHING = null;

        void check() {
            assert OK.length > 0;
        }
    }

    @Test
    void eachMutableFieldIsNamed() {
        assertThat(StaticState.mistakes(Mutable.class))
                .map(mistake -> mistake.split("[.:]", -1)[1])
                .containsExactlyInAnyOrder(
                        "OF_INTERFACE",
                        "INHERITED",
                        "SYNCHRONIZED",
                        "CONCURRENT",
                        "UNTYPED",
                        "ADDER",
                        "CELL",
                        "TEXT",
                        "DICE",
                        "NESTED",
                        "VIEWED",
                        "HELD",
                        "variable");
    }

    @Test
    void constantsPass() {
        assertThat(StaticState.mistakes(Constant.class)).isEmpty();
        assertThat(StaticState.mistakes(Kind.class)).isEmpty();
    }
}
