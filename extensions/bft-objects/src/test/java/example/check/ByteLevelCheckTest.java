package example.check;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ClientId;
import dev.quorate.core.ConfigException;
import dev.quorate.core.KeyRange;
import dev.quorate.core.KeyedCalls;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.PredictingService;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.StateMap;
import dev.quorate.core.StateView;
import dev.quorate.core.timer.MapTimers;
import dev.quorate.core.wrapper.ServiceWrapper;
import dev.quorate.crypto.Bytes;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.LocalClient;
import dev.quorate.simulator.Simulation;
import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Test;

class ByteLevelCheckTest {
    private static byte[] bytes(Object value) {
        return String.valueOf(value).getBytes(UTF_8);
    }

    private static void assertRefused(ReplicatedService service, String cause) {
        assertThatThrownBy(() -> LocalClient.of(service))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(cause);
    }

    private static void assertAccepted(ReplicatedService service) {
        assertThatNoException().isThrownBy(() -> LocalClient.of(service));
    }

    static class Vault extends MapService {
        boolean isFrozen;

        @Override
        protected byte[] execute(Operation operation, StateMap state) {
            isFrozen |= operation.asString().equals("freeze");
            return bytes(isFrozen);
        }
    }

    static final class SavedVault extends Vault {
        @Override
        protected StateView freezeFields() {
            boolean frozen = isFrozen;
            return out -> out.writeInt(frozen ? 1 : 0);
        }

        @Override
        protected void restoreFields(SnapshotReader in) throws IOException {
            isFrozen = in.readInt() == 1;
        }
    }

    @Test
    void aMapServiceMayChangeAFieldOnlyIfItSavesIt() {
        assertRefused(new Vault(), "Vault.isFrozen, which is assigned at");
        assertAccepted(new SavedVault());
    }

    @Test
    void aReplicaDoesNotStart() {
        assertThatThrownBy(() -> TestCluster.of(Vault::new).replicas(1).open().close())
                .hasStackTraceContaining("Vault.isFrozen");
    }

    @Test
    void aSimulationIsRefusedBeforeItRuns() {
        assertThatThrownBy(() -> Simulation.of(Vault::new, _ -> Bytes.EMPTY).requireHolds(1))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("Vault.isFrozen");
    }

    static class Tickets implements ReplicatedService {
        private final Map<String, Integer> sold = new TreeMap<>();
        private transient int total;

        @Override
        public byte[] execute(Operation operation) {
            sold.merge(operation.asString(), 1, Integer::sum);
            return bytes(sold.size() + " " + ++total);
        }

        @Override
        public void snapshot(SnapshotWriter out) throws IOException {
            out.writeInt(sold.size());
            for (Map.Entry<String, Integer> entry : sold.entrySet()) {
                out.writeString(entry.getKey());
                out.writeInt(entry.getValue());
            }
        }

        @Override
        public void restore(SnapshotReader in) throws IOException {
            sold.clear();
            for (int left = in.readInt(); left > 0; left--) {
                sold.put(in.readString(), in.readInt());
            }
            total = sold.values().stream().mapToInt(Integer::intValue).sum();
        }
    }

    static final class NumberedTickets extends Tickets {
        private long next;

        @Override
        public byte[] execute(Operation operation) {
            return bytes(next++);
        }
    }

    @Test
    void aFieldThatTheSnapshotForgetsIsRefused() {
        assertAccepted(new Tickets());
        assertRefused(new NumberedTickets(), "NumberedTickets.next");
    }

    @Retention(RetentionPolicy.RUNTIME)
    @interface LocalEffectsOnly {}

    static final class Timed extends ServiceWrapper {
        private final LongAdder nanos = new LongAdder();

        Timed(ReplicatedService wrapped) {
            super(wrapped);
        }

        @LocalEffectsOnly
        @Override
        public byte[] execute(Operation operation) throws Exception {
            long start = System.nanoTime();
            try {
                return super.execute(operation);
            } finally {
                nanos.add(System.nanoTime() - start);
            }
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
    void aWrapperHidesNoMistakeOfItsService() {
        assertAccepted(new Timed(new Logged(new SavedVault())));
        assertRefused(new Timed(new Logged(new Vault())), "Vault.isFrozen");
    }

    abstract static class Idle extends MapService {
        @Override
        protected byte[] execute(Operation operation, StateMap state) {
            return new byte[0];
        }
    }

    static final class Reminders extends Idle {
        final MapTimers timers =
                new MapTimers(this, Bytes.fromHex("fe"), (timer, state) -> state.delete(timer.bytes()));
    }

    @Test
    void aWrapperMustNotHideTimers() {
        assertRefused(new Logged(new Reminders()), "Logged.inner has timers");
        assertAccepted(new Timed(new Reminders()));
    }

    static final class StampingTimers extends Idle {
        final MapTimers timers = new MapTimers(
                this,
                Bytes.fromHex("fe"),
                (timer, state) -> state.put(timer.bytes(), Bytes.wrap(bytes(System.nanoTime()))));
    }

    static final class RightsByEnvironment extends Idle {
        final KeyedCalls keyed = new KeyedCalls(this, Bytes.fromHex("ff"), _ -> System.getenv("OPEN") != null);
    }

    static final class RandomRule extends Idle {
        @Override
        protected boolean mayWatch(ClientId client, KeyRange range, StateMap state) {
            return Math.random() < 0.5;
        }
    }

    static final class StampedSnapshot extends Idle {
        @Override
        protected StateView freezeFields() {
            return out -> out.writeLong(System.currentTimeMillis());
        }
    }

    @Test
    void allCodeThatReplicasRunIsChecked() {
        assertRefused(new StampingTimers(), "clock");
        assertRefused(new RightsByEnvironment(), "environment");
        assertRefused(new RandomRule(), "randomness");
        assertRefused(new StampedSnapshot(), "clock");
    }

    static class Predicting extends Idle implements PredictingService {
        @Override
        public byte[] predict(List<Operation> operations) {
            return bytes(System.nanoTime());
        }

        @Override
        public boolean accepts(List<Operation> operations, byte[] prediction) {
            return System.nanoTime() != 0;
        }

        @Override
        public Map<String, String> declarations(int version) {
            return Map.of("fee", System.getProperty("fee", "0"));
        }
    }

    static final class LeakingPrediction extends Predicting {
        private long last;

        @Override
        public byte[] predict(List<Operation> operations) {
            last = System.nanoTime();
            return bytes(last);
        }

        @Override
        protected byte[] execute(Operation operation, StateMap state) {
            return bytes(last);
        }
    }

    @Test
    void aPredictionMayReadTheMachineButNotLeaveItInAField() {
        assertAccepted(new Predicting());
        assertRefused(new LeakingPrediction(), "LeakingPrediction.last");
    }

    static class Forwarding extends ServiceWrapper {
        Forwarding() {
            super(new SavedVault());
        }

        @Override
        public Optional<String> methodOf(Operation operation) {
            return Optional.of("%d".formatted(operation.bytes().length()));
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

    static final class Rationing extends Forwarding {
        private int calls;

        @Override
        public byte[] execute(Operation operation) throws Exception {
            return ++calls > 9 ? bytes("enough") : super.execute(operation);
        }
    }

    @Test
    void aCallToAnInheritedMethodDoesNotReachTheOtherMethods() {
        assertAccepted(new Forwarding());
        assertRefused(new Rationing(), "Rationing.calls");
    }

    static final class Chain extends MapService {
        private record Link(Link next) {}

        private Link first;

        Chain(int length) {
            for (int i = 0; i < length; i++) {
                first = new Link(first);
            }
        }

        private int length() {
            int length = 0;
            for (Link link = first; link != null; link = link.next) {
                length++;
            }
            return length;
        }

        @Override
        protected byte[] execute(Operation operation, StateMap state) {
            return bytes(length());
        }

        @Override
        protected StateView freezeFields() {
            int length = length();
            return out -> out.writeInt(length);
        }
    }

    @Test
    void aLongChainOfObjectsNeedsNoDeepStack() {
        assertAccepted(new Chain(10_000));
    }
}
