package dev.quorate.project;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The comparison finds changes that break programs, and allows the others. */
public class SignaturesTest {
    /** The earlier version of a type. */
    public abstract static class Earlier {
        public abstract List<String> names(int count);

        protected void close() {}
    }

    /** A new supertype. */
    public abstract static class Base {
        public List<String> names(int count) {
            return List.of();
        }
    }

    /** Breaks no program. */
    public abstract static class Compatible extends Base {
        public void close() {}

        public void added() {}
    }

    /** Breaks programs in three ways. */
    public abstract static class Broken {
        public abstract List<Integer> names(int count);

        protected void close() throws IOException {}
    }

    /** The earlier version of a record. */
    public record Pair(int first, int second) {}

    /** Breaks only record patterns. */
    public record Triple(int first, int second, int third) {
        public Triple(int first, int second) {
            this(first, second, 0);
        }
    }

    private static List<String> lines(Class<?> type) {
        return Signatures.of(type).stream()
                .map(line -> line.replace(type.getName(), "T"))
                .toList();
    }

    @Test
    void aMethodMayMoveUpGainABodyOrBecomePublic() {
        assertThat(Signatures.lost(lines(Earlier.class), lines(Compatible.class)))
                .isEmpty();
        assertThat(Signatures.newlyAbstract(lines(Earlier.class), lines(Compatible.class)))
                .isEmpty();
    }

    @Test
    void typeArgumentsAndCheckedExceptionsBelongToASignature() {
        assertThat(Signatures.lost(lines(Earlier.class), lines(Broken.class)))
                .containsExactly("T: abstract java.util.List<String> names(int)", "T: protected void close()");
    }

    @Test
    void aNewAbstractMethodIsFound() {
        assertThat(Signatures.newlyAbstract(lines(Earlier.class), lines(Broken.class)))
                .containsExactly("T: abstract java.util.List<Integer> names(int)");
    }

    @Test
    void aNewComponentIsFoundAlthoughTheOldConstructorStays() {
        assertThat(Signatures.lost(lines(Pair.class), lines(Triple.class)))
                .containsExactly("T: has components (first, second)");
    }
}
