package dev.quorate.core.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.StateMap;
import dev.quorate.core.StateView;
import dev.quorate.core.timer.MapTimers;
import dev.quorate.core.wrapper.ForwardingService;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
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

class UnsavedStateTest {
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

    static class Orders extends MapService {
        final Map<String, String> open = new TreeMap<>();
        final List<String> kinds = List.of("a");
        final transient AtomicLong calls = new AtomicLong();
        long nextId;

        @Override
        protected byte[] execute(Operation operation, StateMap state) {
            return new byte[0];
        }
    }

    static final class SavedOrders extends Orders {
        @Override
        protected StateView freezeFields() {
            long frozen = nextId;
            return out -> out.writeLong(frozen);
        }
    }

    static final class Reminders extends MapService {
        final MapTimers timers = new MapTimers(this, Bytes.fromHex("fe"), (timer, state) -> {});

        @Override
        protected byte[] execute(Operation operation, StateMap state) {
            return new byte[0];
        }
    }

    static final class Counting extends ForwardingService {
        long calls;

        Counting() {
            super(new Reminders());
        }
    }

    record Logged(ReplicatedService inner) implements ReplicatedService {
        @Override
        public byte[] execute(Operation operation) throws Exception {
            return inner.execute(operation);
        }

        @Override
        public void snapshot(SnapshotWriter out) throws IOException {
            inner.snapshot(out);
        }

        @Override
        public void restore(SnapshotReader in) throws IOException {
            inner.restore(in);
        }
    }

    @Test
    void aMapServiceHasMutableFieldsOnlyIfItSavesThem() {
        assertThatThrownBy(() -> UnsavedState.requireNone(new Orders()))
                .hasMessageContainingAll("Orders.open is mutable", "Orders.nextId is mutable")
                .hasMessageNotContainingAny("kinds", "calls");
        assertThatNoException().isThrownBy(() -> UnsavedState.requireNone(new SavedOrders()));
    }

    @Test
    void aForwardingServiceHasNoMutableFields() {
        assertThatThrownBy(() -> UnsavedState.requireNone(new Counting())).hasMessageContaining("Counting.calls");
    }

    @Test
    void aWrapperMustNotHideTimers() {
        assertThatThrownBy(() -> UnsavedState.requireNone(new Logged(new Reminders())))
                .hasMessageContaining("Logged.inner has timers");
        assertThatNoException().isThrownBy(() -> UnsavedState.requireNone(new Logged(new SavedOrders())));
    }

    @Test
    void eachMutableFieldIsNamed() {
        assertThat(UnsavedState.mistakes(Mutable.class))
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
        assertThat(UnsavedState.mistakes(Constant.class)).isEmpty();
        assertThat(UnsavedState.mistakes(Kind.class)).isEmpty();
    }
}
