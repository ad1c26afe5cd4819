package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import dev.quorate.core.Versions;
import dev.quorate.core.wrapper.ForwardingService;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.evolution.SinceVersion;
import dev.quorate.objects.journal.JournalRules;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** What is marked for service version 2 takes effect in a new cluster, or the service is refused. */
class UnreachableMarksTest {
    interface Log {
        long add();
    }

    static final class NewCollection implements Log {
        @SinceVersion(2)
        private final StoredQueue<String> entries = new StoredQueue<>();

        @Override
        public long add() {
            entries.add("entry");
            return entries.size();
        }
    }

    static final class NewTimers implements Log {
        @SinceVersion(2)
        private final StoredTimers<String> timers = new StoredTimers<>(_ -> {});

        @Override
        public long add() {
            return timers.size();
        }
    }

    static final class NewField implements Log {
        @SinceVersion(2)
        private long count;

        @Override
        public long add() {
            return ++count;
        }
    }

    record Entry(String text, @SinceVersion(2) Optional<String> author) {}

    static final class NewComponent implements Log {
        private final StoredQueue<Entry> entries = new StoredQueue<>();

        @Override
        public long add() {
            return entries.size();
        }
    }

    static final class Plain implements Log {
        @Override
        public long add() {
            return 0;
        }
    }

    interface NewObject {
        @SinceVersion(2)
        void run();
    }

    interface NewMethod {
        void run();

        @SinceVersion(2)
        default void runAgain() {}
    }

    enum Colour {
        RED,
        @SinceVersion(2)
        BLUE
    }

    interface NewConstant {
        void paint(Colour colour);
    }

    sealed interface Form {}

    record Dot() implements Form {}

    @SinceVersion(2)
    record Line() implements Form {}

    interface NewType {
        void draw(Form form);
    }

    @SinceVersion(2)
    public static final class Closed extends Exception {
        public Closed(String message) {
            super(message);
        }
    }

    interface NewException {
        void enter() throws Closed;
    }

    static Stream<Arguments> marks() {
        JournalRules later = JournalRules.since(2).keptFor(Duration.ofDays(1)).bytesPerClient(1L << 30);
        return Stream.of(
                mark("Log.entries", () -> ObjectService.of(Log.class, NewCollection::new)),
                mark("Log.timers", () -> ObjectService.of(Log.class, NewTimers::new)),
                mark("Log.count", () -> ObjectService.of(Log.class, NewField::new)),
                mark("author", () -> ObjectService.of(Log.class, NewComponent::new)),
                mark("NewObject", () -> ObjectService.of(NewObject.class, () -> () -> {})),
                mark("runAgain", () -> ObjectService.of(NewMethod.class, () -> () -> {})),
                mark("BLUE", () -> ObjectService.of(NewConstant.class, () -> _ -> {})),
                mark("Line", () -> ObjectService.of(NewType.class, () -> _ -> {})),
                mark("an exception of NewException.enter", () -> ObjectService.of(NewException.class, () -> () -> {})),
                mark(
                        "journal since 2",
                        () -> ObjectService.of(Log.class, Plain::new).withJournal(later)));
    }

    private static Arguments mark(String named, Supplier<ObjectService> service) {
        return argumentSet(named, named, service);
    }

    @ParameterizedTest
    @MethodSource("marks")
    void aMarkIsRefusedUntilItsVersionIsDeclared(String named, Supplier<ObjectService> service) {
        assertThatThrownBy(() -> LocalClient.of(service.get().serviceVersions(0, 1)))
                .isInstanceOf(UnfitException.class)
                .hasMessageContainingAll(named, "above 1", "serviceVersions");

        LocalClient.of(service.get().serviceVersions(0, 2)).close();
    }

    @Test
    void aLateAdditionIsCheckedToo() {
        ObjectService service = ObjectService.of(Log.class, Plain::new);
        assertThat(service.newestServiceVersion()).isZero();

        service.withJournal(JournalRules.since(2).keptFor(Duration.ofDays(1)).bytesPerClient(1L << 30));

        assertThatThrownBy(() -> LocalClient.of(service)).isInstanceOf(UnfitException.class);
    }

    @Test
    void aReplicaRefusesAWrappedServiceWhateverTheClustersVersion() {
        assertThatThrownBy(() -> TestCluster.of(
                                () -> new ForwardingService(ObjectService.of(Log.class, NewCollection::new)) {})
                        .replicas(1)
                        .versions(Versions.newest(0))
                        .open())
                .hasMessageContaining("could never take effect");
    }

    @Test
    void aTestClusterStartsAtTheNewestVersionAndKeepsTheWrites() {
        try (TestCluster cluster = TestCluster.of(
                        () -> ObjectService.of(Log.class, NewCollection::new).serviceVersions(0, 2))
                .replicas(1)
                .open()) {
            assertThat(ObjectClient.of(Log.class, cluster.client(0)).add()).isEqualTo(1);
        }
    }
}
