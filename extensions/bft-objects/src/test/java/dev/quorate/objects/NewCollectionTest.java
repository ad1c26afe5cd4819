package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.CallRules;
import dev.quorate.core.KeyRange;
import dev.quorate.core.Limit;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.evolution.SinceVersion;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Below its service version, a stored collection behaves as if the code lacked it. */
class NewCollectionTest {
    interface Deals {
        long book(String party);
    }

    static class Stateless implements Deals {
        @Override
        public long book(String party) {
            return 0;
        }
    }

    static final class Unmarked extends Stateless {
        private final StoredSet<String> set = new StoredSet<>();

        @Override
        public long book(String party) {
            return set.add(party) || set.remove(party) ? 0 : 1;
        }
    }

    static final class Marked extends Stateless {
        @SinceVersion(1)
        private final StoredMap<String, Long> map = new StoredMap<>();

        @SinceVersion(1)
        private final StoredSet<String> set = new StoredSet<>();

        @SinceVersion(1)
        private final StoredQueue<String> queue = new StoredQueue<>();

        @SinceVersion(1)
        private final StoredValue<String> value = new StoredValue<>();

        @SinceVersion(1)
        private final StoredTimers<String> timers = new StoredTimers<>(party -> {});

        /** Returns the number of entries. */
        @Override
        public long book(String party) {
            map.remove(party);
            map.merge(party, 1L, Long::sum);
            set.add(party);
            queue.add(party);
            value.set(party);
            timers.cancel(party);
            timers.set(party, party == null ? null : Instant.parse("2100-01-01T00:00:00Z"));
            return map.keys(Span.key(party == null ? "" : party)).count()
                    + set.size()
                    + queue.nextNumber()
                    + value.get().stream().count()
                    + timers.size();
        }
    }

    interface Audit {
        @SinceVersion(1)
        void note();
    }

    static final class Auditor implements Audit {
        private final StoredQueue<String> notes = new StoredQueue<>();

        @Override
        public void note() {
            notes.add("");
        }
    }

    private static ObjectService service(Supplier<Deals> deals) {
        return ObjectService.of(Deals.class, deals).serviceVersions(0, 1);
    }

    private final ObjectService old = service(Stateless::new);

    @Test
    void itStaysEmptyRefusesNothingAndSpendsNoBudget() {
        CallRules rules = CallRules.newest();
        CallRules tight = new CallRules(rules.level(), rules.limits().with(Limit.MAX_CALL_READS, 1));
        TwoReplicas before = new TwoReplicas(() -> service(Stateless::new), tight);
        TwoReplicas after = new TwoReplicas(() -> service(Marked::new), tight);

        for (TwoReplicas cluster : List.of(before, after)) {
            assertThat(cluster.proxy(Deals.class).book("ann")).isZero();
            assertThat(cluster.proxy(Deals.class).book(null)).isZero();
        }
        assertThat(after.state()).isEqualTo(before.state());
    }

    @Test
    void itKeepsWritesFromItsVersionOn() {
        assertThat(ObjectClient.of(Deals.class, LocalClient.of(service(Marked::new)))
                        .book("ann"))
                .isEqualTo(5);
    }

    @Test
    void neitherItNorThatOfANewObjectIsDeclaredBeforeItsVersion() {
        ObjectService next = service(Marked::new).and(Audit.class, Auditor::new);

        next.requireSideBySideWith(old.description(), 0);
        assertThat(next.declarations(0)).isEqualTo(old.declarations(0));
        assertThat(next.declarations(1)).containsKeys("the collection Deals.set", "the collection Audit.notes");
    }

    @Test
    void belowItsVersionAWatchIsRefusedAsByEarlierCode() {
        ObjectService next = service(Marked::new);
        KeyRange range = next.objects()
                .tables()
                .named("Deals.set")
                .orElseThrow()
                .layout()
                .range(Bytes.EMPTY);
        TwoReplicas cluster = new TwoReplicas(() -> service(Marked::new));
        cluster.proxy(Deals.class).book("ann");

        assertThatThrownBy(() -> new TwoReplicas(() -> old).watch(range).join())
                .hasMessageContaining("no such stored collection");
        assertThatThrownBy(() -> cluster.watch(range).join()).hasMessageContaining("no such stored collection");
    }

    @Test
    void anUnmarkedOneIsRefusedBeforeARollingUpgrade() {
        assertThatThrownBy(() -> service(Unmarked::new).requireSideBySideWith(old.description(), 0))
                .hasMessageContainingAll("stored Deals.set", "@SinceVersion(1)");
    }

    /** Release 1.0 ran {@link Marked} as if it had no marks. */
    @Test
    void aStateInWhichItWasWrittenEarlyIsRefusedEvenIfItIsEmptyAgain() {
        TwoReplicas then = new TwoReplicas(() -> service(Unmarked::new));
        for (int call = 0; call < 2; call++) {
            then.proxy(Deals.class).book("ann");

            assertThatThrownBy(() -> TwoReplicas.restore(service(Marked::new), then.state()))
                    .hasMessageContainingAll("Deals.set", "@SinceVersion", "remove that mark");
        }
    }

    @Test
    void aDroppedWriteIsReported() {
        List<String> reports = new ArrayList<>();
        new TwoReplicas(() -> {
                    ObjectService service = service(Marked::new);
                    service.objects().tables().reportDroppedWritesTo(reports::add);
                    return service;
                })
                .proxy(Deals.class)
                .book("ann");

        assertThat(reports).isNotEmpty().allMatch(report -> report.startsWith("Deals.map was written before"));
    }

    interface Payments {
        sealed interface Way {}

        record Cash() implements Way {}

        @SinceVersion(1)
        record Card() implements Way {}

        record Pay(@SinceVersion(1) Optional<String> reference) {}

        default void pay(Pay pay) {}

        default void choose(Way way) {}
    }

    static final class Till implements Payments {}

    private static Payments payments(int level) {
        return new TwoReplicas(
                        () -> ObjectService.of(Payments.class, Till::new).serviceVersions(0, 1),
                        new CallRules(level, CallRules.newest().limits()))
                .proxy(Payments.class);
    }

    @Test
    void aCallThatComesTooEarlyGetsNoAdviceToChangeTheService() {
        Payments.Pay early = new Payments.Pay(Optional.of("x"));

        assertThatThrownBy(() -> payments(8).pay(early))
                .hasMessageContaining("raise the service version first")
                .hasMessageEndingWith("Pay has no component reference");
        assertThatThrownBy(() -> payments(8).choose(new Payments.Card()))
                .hasMessageEndingWith("Way does not permit Card");
        assertThatThrownBy(() -> payments(7).pay(early))
                .hasMessageEndingWith("reference any more: rename it with @KnownAs, or name it in @Dropped");
    }
}
