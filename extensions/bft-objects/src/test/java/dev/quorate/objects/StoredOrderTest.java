package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.objects.call.Signature;
import dev.quorate.objects.evolution.KnownAs;
import dev.quorate.objects.evolution.SinceVersion;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.Month;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Order is what Java programmers expect, or the service is refused. */
@SuppressWarnings("SameNameButDifferent")
class StoredOrderTest {
    record Bid(long price) implements Comparable<Bid> {
        @Override
        public int compareTo(Bid other) {
            return Long.compare(other.price, price);
        }
    }

    enum Side {
        ASK,
        BID
    }

    enum Renamed {
        @KnownAs("Z")
        A,
        B
    }

    enum Grown {
        B,
        @SinceVersion(1)
        A
    }

    record Pair<T>(String name, T part) {}

    static final class Keys implements Runnable {
        final StoredMap<Month, Long> months = new StoredMap<>();
        final StoredSet<Bid> bids = new StoredSet<>();
        final StoredTimers<Pair<Month>> timers = new StoredTimers<>(key -> {});
        final StoredSet<Pair<Bid>> nested = new StoredSet<>();
        final StoredSet<Renamed> renamed = new StoredSet<>();
        final StoredSet<Grown> grown = new StoredSet<>();

        final StoredMap<Pair<Side>, Month> natural = new StoredMap<>();
        final StoredQueue<Bid> queue = new StoredQueue<>();

        @StoredOrder
        final StoredSet<Bid> marked = new StoredSet<>();

        @Override
        public void run() {}
    }

    private static List<String> refused(Runnable creation) {
        try {
            creation.run();
            return List.of();
        } catch (UnfitException e) {
            assertThat(e.getMessage().lines()).allMatch(line -> line.contains("@StoredOrder"));
            return e.getMessage().lines().map(line -> line.split("[.:]", -1)[1]).toList();
        }
    }

    @Test
    void exactlyTheKeysWhoseOrderMayDifferAreRefused() {
        assertThat(refused(() -> ObjectService.of(Runnable.class, Keys::new)))
                .containsExactlyInAnyOrder("months", "bids", "timers", "nested", "renamed", "grown");
    }

    interface Results {
        sealed interface Answer {}

        record Many(Collection<Long> all) implements Answer {}

        final class Rejected extends Exception {
            private static final long serialVersionUID = 1;

            @SuppressWarnings("serial")
            final Collection<String> reasons;

            Rejected(Collection<String> reasons) {
                this.reasons = reasons;
            }
        }

        class Failed extends Exception {
            private static final long serialVersionUID = 1;
        }

        final class PartlyFailed extends Failed {
            private static final long serialVersionUID = 1;

            @SuppressWarnings("serial")
            final Collection<String> parts = List.of();
        }

        Collection<Long> bare();

        CompletableFuture<Optional<Collection<Long>>> later();

        Map<String, ? extends Collection<Long>> grouped();

        Pair<Collection<Long>> generic();

        List<Answer> permitted();

        void thrown() throws Rejected;

        void subclass() throws Failed;

        Set<Long> argument(Collection<Long> any);

        @StoredOrder
        Collection<Long> marked();
    }

    @Test
    void exactlyTheMethodsThatReplyWithABareCollectionAreRefused() {
        Results results = (Results) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Results.class}, (proxy, method, arguments) -> null);

        assertThat(refused(() -> ObjectService.of(Results.class, () -> results)))
                .containsExactlyInAnyOrder("bare", "later", "grouped", "generic", "permitted", "thrown", "subclass");
    }

    interface Sales {
        void sell(Month month);

        @StoredOrder
        Collection<Month> months();
    }

    static final class Shop implements Sales {
        @StoredOrder
        private final StoredSet<Month> months = new StoredSet<>(WatchRule.anyone());

        @Override
        public void sell(Month month) {
            months.add(month);
        }

        @Override
        public Collection<Month> months() {
            return months.elements(Span.all()).toList();
        }
    }

    interface Unmarked {
        interface Sales {
            Collection<Month> months();
        }
    }

    private final ObjectService service = ObjectService.of(Sales.class, Shop::new);
    private final LocalClient client = LocalClient.of(service);

    @Test
    void clientsNeedNoAnnotation() {
        List.of(Month.JANUARY, Month.APRIL).forEach(ObjectClient.of(Sales.class, client)::sell);

        assertThat(ObjectClient.of(Unmarked.Sales.class, client).months()).containsExactly(Month.APRIL, Month.JANUARY);
        assertThat(Entries.ofSet(Sales.class, "months", Month.class)
                        .read(client, Span.all(), Bytes.EMPTY, 10)
                        .join()
                        .entries())
                .hasSize(2);
    }

    /** Release 1.0 gave these values for the same classes without the annotation. */
    @Test
    void theAnnotationChangesNeitherDeclarationsNorCallsNorTheState() {
        List.of(Month.JANUARY, Month.APRIL).forEach(ObjectClient.of(Sales.class, client)::sell);

        assertThat(digest(service.declarations(0).toString().getBytes(StandardCharsets.UTF_8)))
                .isEqualTo("b6f954742b7612b0");
        assertThat(Signature.of(Sales.class).get(0).id()).isEqualTo(3464970833675850600L);
        assertThat(digest(TwoReplicas.state(service))).isEqualTo("0e81c9499d71f6ab");
    }

    private static String digest(byte[] bytes) {
        return Digest.sha256(bytes).toBytes().toHex().substring(0, 16);
    }
}
