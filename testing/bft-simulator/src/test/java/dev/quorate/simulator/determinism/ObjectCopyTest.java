package dev.quorate.simulator.determinism;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Test;

class ObjectCopyTest {
    private record Tariff(Optional<String> name, Map<String, Supplier<Integer>> fees, Path file) {}

    private static final class Fixture {
        private final Thread thread = Thread.currentThread();
        private final Supplier<String> factory = this::describe;

        private String describe() {
            return (thread == null) + " " + (factory != null);
        }
    }

    @SuppressWarnings("unchecked")
    private static <T> T copy(T original) throws Exception {
        return (T) new ObjectCopy(original).rebuild();
    }

    @Test
    void lambdasOfOneTypeKeepTheirOwnCodeAndCapturedValues() throws Exception {
        Tariff tariff = new Tariff(Optional.of("night"), Map.of("a", () -> 3), Path.of("fees"));
        long offset = tariff.fees().size();
        List<Function<String, Object>> functions = List.of(
                key -> tariff.fees().get(key).get() + offset,
                key -> tariff.name().orElse(key) + tariff.file(),
                String::length,
                "b"::concat,
                StringBuilder::new,
                Function.<String>identity().andThen(key -> key + key));

        assertThat(copy(functions))
                .map(function -> function.andThen(Object::toString).apply("a"))
                .containsExactly("4", "nightfees", "1", "ba", "a", "aa");
    }

    @Test
    void aMethodReferenceStillWidensItsResult() throws Exception {
        assertThat(ObjectCopyTest.<ToLongFunction<String>>copy(String::length).applyAsLong("ab"))
                .isEqualTo(2);
    }

    @Test
    void aCapturedInstanceKeepsItsCyclesAndLosesItsResources() throws Exception {
        Supplier<String> factory = new Fixture().factory;

        assertThat(copy(factory).get()).isEqualTo("true true");
        assertThat(new ObjectCopy(factory).omitted()).singleElement().asString().contains("Thread");
    }
}
