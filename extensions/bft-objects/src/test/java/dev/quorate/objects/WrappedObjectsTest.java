package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.KeyRange;
import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.wrapper.ForwardingService;
import dev.quorate.core.wrapper.ServiceWrapper;
import dev.quorate.crypto.Bytes;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.journal.Journal;
import dev.quorate.objects.journal.JournalRules;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;

/** No client reads around a wrapper that filters calls. */
class WrappedObjectsTest {
    private static final Entries<String, Long> PAY = Entries.ofMap(Salaries.class, "pay", String.class, Long.class);

    public interface Salaries {
        void set(String name, long amount);
    }

    static final class Payroll implements Salaries {
        private final StoredMap<String, Long> pay = new StoredMap<>(WatchRule.anyone());

        @Override
        public void set(String name, long amount) {
            pay.put(name, amount);
        }
    }

    private static class OnlyClient0Calls extends ForwardingService {
        OnlyClient0Calls(ReplicatedService service) {
            super(service);
        }

        @Override
        public byte[] execute(Operation operation) throws Exception {
            if (operation.client().value() != 0 && methodOf(operation).isPresent()) {
                throw new OperationRefusedException("only for client 0");
            }
            return super.execute(operation);
        }
    }

    private static final class OnlyClient0 extends OnlyClient0Calls {
        OnlyClient0(ReplicatedService service) {
            super(service);
        }

        @Override
        public boolean mayWatch(ClientId client, KeyRange range) {
            return client.value() == 0;
        }
    }

    private record HandWritten(ReplicatedService wrapped) implements ReplicatedService {
        @Override
        public byte[] execute(Operation operation) throws Exception {
            return wrapped.execute(operation);
        }

        @Override
        public void snapshot(SnapshotWriter out) throws IOException {
            wrapped.snapshot(out);
        }

        @Override
        public void restore(SnapshotReader in) throws IOException {
            wrapped.restore(in);
        }
    }

    private static final class WithState extends ServiceWrapper {
        WithState(ReplicatedService service) {
            super(service);
        }

        @Override
        public byte[] execute(Operation operation) throws Exception {
            return wrapped().execute(operation);
        }

        @Override
        public boolean mayWatch(ClientId client, KeyRange range) {
            return true;
        }

        @Override
        public void snapshot(SnapshotWriter out) throws IOException {
            wrapped().snapshot(out);
        }

        @Override
        public void restore(SnapshotReader in) throws IOException {
            wrapped().restore(in);
        }
    }

    private static ObjectService payroll() {
        return ObjectService.of(Salaries.class, Payroll::new)
                .withJournal(JournalRules.since(0)
                        .keptFor(Duration.ofDays(1))
                        .bytesPerClient(1L << 30)
                        .readableBy(client -> true));
    }

    private static <C extends BftClient> C filled(C client) {
        ObjectClient.of(Salaries.class, client).set("ann", 7);
        return client;
    }

    private static Entries.Page<String, Long> page(BftClient client) {
        return PAY.read(client, Span.all(), Bytes.EMPTY, 10).join();
    }

    private static List<Callable<?>> waysToRead(BftClient client) {
        return List.of(
                () -> page(client),
                () -> page(client.readingFrom(0)),
                () -> PAY.watch(client, Span.all()),
                () -> Journal.read(client, 0).join());
    }

    private static void assertReads(BftClient client) throws Exception {
        for (Callable<?> way : waysToRead(client)) {
            assertThat(way.call()).isNotNull();
        }
        assertThat(page(client).entries()).containsExactly(Map.entry("ann", 7L));
    }

    private static void assertRefused(BftClient client, String reason) {
        waysToRead(client).forEach(way -> assertThatThrownBy(way::call).hasMessageContaining(reason));
    }

    @Test
    void aFilterRefusesEveryoneUntilItDecides() throws Exception {
        assertRefused(filled(LocalClient.of(new OnlyClient0Calls(payroll()))).as(1), "override its mayWatch");

        LocalClient decided = filled(LocalClient.of(new OnlyClient0(payroll())));
        assertReads(decided);
        assertRefused(decided.as(1), "does not let this client");
    }

    @Test
    void everyWrapperHasASay() throws Exception {
        assertReads(filled(LocalClient.of(new ForwardingService(payroll()) {})));

        assertRefused(
                filled(LocalClient.of(new ForwardingService(new OnlyClient0(payroll())) {}))
                        .as(1),
                "does not let");
        assertRefused(
                filled(LocalClient.of(new OnlyClient0(new OnlyClient0Calls(payroll())))), "override its mayWatch");
    }

    @Test
    void aHandWrittenWrapperHasToBecomeAServiceWrapper() {
        assertThatThrownBy(() -> page(filled(LocalClient.of(new HandWritten(payroll())))))
                .hasMessageContaining("extend ServiceWrapper, and override mayWatch");

        assertThat(page(filled(LocalClient.of(new WithState(payroll())))).entries())
                .hasSize(1);
    }

    @Test
    void level8AsksNoWrapper() throws Exception {
        CallRules level8 = new CallRules(8, CallRules.newest().limits());

        assertReads(filled(LocalClient.of(new OnlyClient0(payroll()), level8)).as(1));
    }

    @Test
    void replicasAskTheWrapperAlsoForAProofAndAKeyedPage() throws Exception {
        try (TestCluster cluster = TestCluster.of(() -> new OnlyClient0(payroll()))
                .replicas(1)
                .clients(2)
                .open()) {
            BftClient allowed = filled(cluster.client(0));
            BftClient other = cluster.client(1);

            assertThat(PAY.check(PAY.prove(allowed, Span.all()).join(), cluster.config())
                            .entries())
                    .hasSize(1);
            assertThat(PAY.watch(allowed, Span.all())).isNotNull();
            assertThatThrownBy(PAY.prove(other, Span.all())::join).hasMessageContaining("does not let this client");
            assertThatThrownBy(() -> PAY.watch(other, Span.all())).hasMessageContaining("does not let this client");
            assertThatThrownBy(() -> page(new CallKey("any").on(other)))
                    .hasMessageContaining("does not let this client");
        }
    }
}
