package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.InvocationException;
import dev.quorate.core.Limit;
import java.time.Instant;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What runs outside the order of calls has no agreed values, and sees only committed state. */
class LocalReadTest {
    interface Shop {
        void stock(String item);

        @ReadOnly
        Instant time();

        @ReadOnly
        int items();

        @ReadOnly
        int stockByMistake(int divisor);

        @ReadOnly
        String echo(String text);
    }

    private static class Store implements Shop {
        final Set<String> items = new TreeSet<>();
        private final StoredSet<String> sold = new StoredSet<>((client, span) -> items.add("of the rule"));
        private final transient Agreed agreed;

        Store(Agreed agreed) {
            this.agreed = agreed;
        }

        @Override
        public void stock(String item) {
            items.add(item);
        }

        @Override
        public Instant time() {
            return agreed.time();
        }

        @Override
        public int items() {
            return items.size() + (int) sold.size();
        }

        @Override
        public int stockByMistake(int divisor) {
            items.add("stray");
            return 1 / divisor;
        }

        @Override
        public String echo(String text) {
            return text;
        }
    }

    private static final class GuardedStore extends Store implements Guarded {
        GuardedStore(Agreed agreed) {
            super(agreed);
        }

        @Override
        public boolean admits(ClientId client, String method) {
            return items.isEmpty() && items.add("of the guard");
        }
    }

    private static LocalClient client(ObjectService service, int level) {
        return LocalClient.of(service, new CallRules(level, CallRules.newest().limits()));
    }

    @Test
    void itFailsAsInACluster() {
        LocalClient client = LocalClient.of(ObjectService.of(Shop.class, Store::new));
        Shop local = ObjectClient.of(Shop.class, client.readingFrom(0));
        local.stock("tea");

        assertThat(local.items()).isOne();
        assertThat(ObjectClient.of(Shop.class, client).time()).isEqualTo(client.now());
        assertThatThrownBy(local::time)
                .hasMessageContaining("local read has no agreed time")
                .isInstanceOfSatisfying(
                        InvocationException.class,
                        e -> assertThat(e.reason()).isEqualTo(InvocationException.Reason.SERVICE_FAILED));
        client.setLimit(Limit.MAX_RESULT_BYTES, 1000);
        assertThatThrownBy(() -> local.echo("x".repeat(1000))).hasMessageContaining("maxResultBytes");
    }

    @ParameterizedTest
    @ValueSource(ints = {7, 8})
    void noReadOrGuardSeesTheChangesOfAnother(int level) {
        for (ObjectService service : new ObjectService[] {
            ObjectService.of(Shop.class, Store::new), ObjectService.of(Shop.class, GuardedStore::new)
        }) {
            Shop local = ObjectClient.of(Shop.class, client(service, level).readingFrom(0));
            for (int divisor : new int[] {1, 0}) {
                var _ = catchThrowable(() -> local.stockByMistake(divisor));
                assertThat(local.items()).isZero();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {7, 8})
    void noWatchRuleSeesTheChangesOfAnother(int level) throws InterruptedException {
        LocalClient client = client(ObjectService.of(Shop.class, Store::new), level);
        Entries<String, ?> sold = Entries.ofSet(Shop.class, "sold", String.class);

        assertThat(sold.watch(client, Span.all()).position())
                .isEqualTo(sold.watch(client, Span.all()).position());
    }
}
