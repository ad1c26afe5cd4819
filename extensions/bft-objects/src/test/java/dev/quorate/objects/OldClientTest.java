package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.CallKey;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.evolution.SinceVersion;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** An old client never erases a component that it has dropped. */
@SuppressWarnings("SameNameButDifferent") // Two versions of one record have the same name.
class OldClientTest {
    public interface Before {
        record Customer(String city) {}

        interface Customers {
            Entries<String, Customer> ALL = Entries.ofMap(Customers.class, "all", String.class, Customer.class);

            void save(String name, List<Customer> customer);

            Customer load(String name);
        }

        interface Later {
            CompletableFuture<Customer> load(String name);
        }
    }

    public record Customer(String city, @SinceVersion(1) Optional<String> block) {}

    public interface Customers {
        void save(String name, List<Customer> customer);

        Customer load(String name);
    }

    static final class Registry implements Customers {
        private final StoredMap<String, Customer> all = new StoredMap<>(WatchRule.anyone());

        @Override
        public void save(String name, List<Customer> customer) {
            all.put(name, customer.getFirst());
        }

        @Override
        public Customer load(String name) {
            return all.get(name).orElseThrow();
        }
    }

    private static final Customer BLOCKED = new Customer("oslo", Optional.of("fraud"));

    private final LocalClient client =
            LocalClient.of(ObjectService.of(Customers.class, Registry::new).serviceVersions(0, 1));
    private final Customers newer = ObjectClient.of(Customers.class, client);
    private final Before.Customers older = ObjectClient.of(Before.Customers.class, client);

    private void requireRefused(Before.Customer read) {
        Before.Customers keyed = ObjectClient.of(Before.Customers.class, new CallKey("edit").on(client));

        assertThatThrownBy(() -> keyed.save("ann", List.of(read)))
                .isInstanceOf(UnfitException.class)
                .hasMessageContainingAll("Nothing was sent", "block", "Upgrade the client");
        assertThat(newer.load("ann")).isEqualTo(BLOCKED);
        newer.save("ann", List.of(BLOCKED));
    }

    @Test
    void itMayEditARecordWhoseNewComponentIsEmpty() {
        newer.save("ann", List.of(BLOCKED));
        newer.save("bob", List.of(new Customer("oslo", Optional.empty())));

        older.save("bob", List.of(new Before.Customer(older.load("bob").city() + "!")));

        assertThat(newer.load("bob").city()).isEqualTo("oslo!");
    }

    @Test
    void aResultCounts() {
        newer.save("ann", List.of(BLOCKED));

        requireRefused(older.load("ann"));
    }

    @Test
    void anAsynchronousResultCounts() {
        newer.save("ann", List.of(BLOCKED));

        requireRefused(ObjectClient.of(Before.Customers.class, Before.Later.class, client)
                .load("ann")
                .join());
    }

    @Test
    void aPageCounts() {
        newer.save("ann", List.of(BLOCKED));

        requireRefused(Before.Customers.ALL
                .read(client, Span.all(), Bytes.EMPTY, 1)
                .join()
                .entries()
                .getFirst()
                .getValue());
    }

    @Test
    void aWatchCounts() throws InterruptedException {
        Watch<String, Before.Customer> watch = Before.Customers.ALL.watch(client, Span.all());
        newer.save("ann", List.of(BLOCKED));

        requireRefused(watch.next(Duration.ZERO).changes().getFirst().value().orElseThrow());
    }
}
