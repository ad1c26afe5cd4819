package dev.quorate.core.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.ReadResult;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.StateMap;
import dev.quorate.core.TestOperations;
import dev.quorate.core.map.MapDamagedException;
import dev.quorate.core.map.MapStore;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.state.Bookkeeping;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.storage.MemoryEngine;
import dev.quorate.core.storage.ReplicaStore;
import dev.quorate.core.storage.StoreException;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the runner of a {@link MapService} reports when the engine is sound, damaged or failing. */
class MapServiceRunnerTest {
    private static final SequenceNumber AT = new SequenceNumber(4);
    private static final Bytes KEY = Bytes.fromHex("01");

    /** Stores each operation as a value, and hides every failure of the map. */
    private static final class Careless extends MapService {
        @Override
        protected byte[] execute(Operation operation, StateMap state) {
            byte[] before = read(operation, state).value();
            if (!operation.bytes().isEmpty()) {
                state.put(KEY, operation.bytes());
            }
            return before;
        }

        @Override
        protected ReadResult read(Operation operation, StateMap state) {
            try {
                return ReadResult.of(state.get(KEY).orElse(Bytes.EMPTY).toArray());
            } catch (RuntimeException e) {
                return ReadResult.of(new byte[0]);
            }
        }
    }

    private final MemoryEngine engine = new MemoryEngine();
    private final Careless service = new Careless();
    private final ServiceRunner runner = new ServiceRunner(service, CallRules.newest(), 0);

    MapServiceRunnerTest() throws IOException {
        service.serviceMap().attach(MapStore.open(engine, new MapStore.Memory(0, 1000)));
    }

    private Event execute(Bytes value) throws IOException {
        Operation operation = TestOperations.of(new ClientId(0), AT, value);
        return runner.call(new Effect.Execute(AT, List.of(operation)), early -> {});
    }

    private Result read() {
        return runner.read(new Effect.Read(new RequestId(new ClientId(0), 1, 1), Bytes.EMPTY))
                .result();
    }

    private ServiceRunner.PendingSnapshot freeze() throws IOException {
        return runner.takeSnapshot(new Effect.TakeSnapshot(AT, Bookkeeping.of(KEY)));
    }

    private static StateImage write(ServiceRunner.PendingSnapshot snapshot) throws IOException {
        snapshot.storeMap();
        return snapshot.write().image();
    }

    @Test
    void aCheckpointHasTheMapAsItWasWhenItBegan() throws IOException {
        execute(Bytes.fromHex("0a"));
        ServiceRunner.PendingSnapshot snapshot = freeze();
        execute(Bytes.wrap(new byte[5000])); // So large that it is written first.
        StateImage image = write(snapshot);

        Careless restarted = new Careless();
        restarted.serviceMap().attach(MapStore.open(engine, new MapStore.Memory(0, 0)));
        new ServiceRunner(restarted, CallRules.newest(), 0).install(new Effect.InstallState(AT, image));

        assertThat(restarted.state().get(KEY)).contains(Bytes.fromHex("0a"));
    }

    @Test
    void changesLeaveTheHeapBeforeTheCheckpointIfTheyAreLarge() throws IOException {
        execute(Bytes.wrap(new byte[900]));
        engine.setAside();
        assertThat(read().value().length()).as("still on the heap").isEqualTo(900);

        execute(Bytes.wrap(new byte[900]));
        engine.setAside();
        assertThat(read().outcome()).isEqualTo(Result.Outcome.SERVICE_FAILED);
    }

    @Test
    void noResultAndNoSnapshotRestsOnADamagedMapEvenIfTheServiceHidesTheFailure() throws IOException {
        execute(KEY);
        StateImage image = write(freeze());
        engine.setAside();

        assertThat(execute(Bytes.EMPTY)).isInstanceOf(Event.StateDamaged.class);
        assertThat(read().outcome()).isEqualTo(Result.Outcome.SERVICE_FAILED);
        assertThatThrownBy(() -> write(freeze())).isInstanceOf(MapDamagedException.class);
        assertThatThrownBy(() -> runner.install(new Effect.InstallState(AT, image)))
                .isInstanceOf(MapDamagedException.class);
        assertThat(runner.maps().run(new Effect.Scrub())).containsInstanceOf(Event.StateDamaged.class);
    }

    @Test
    void aClosedEngineStopsTheReplicaInsteadOfFailingTheOperation() throws IOException {
        service.serviceMap().store().close();

        assertThatThrownBy(() -> execute(KEY)).isInstanceOf(StoreException.class);
    }

    @Test
    void aStoreWithoutAnEngineServesOnlyWhileTheMapIsEmpty() throws IOException {
        ReplicaStore earlier = (ReplicaStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ReplicaStore.class}, InvocationHandler::invokeDefault);
        service.serviceMap().attach(MapStore.open(earlier.openEngine(), new MapStore.Memory(0, 1000)));
        execute(Bytes.EMPTY);
        assertThat(write(freeze()).map()).isEmpty();

        execute(KEY);
        assertThatThrownBy(() -> write(freeze())).hasMessageContaining("implement ReplicaStore.openEngine");
    }

    @Test
    void aServiceWithoutAMapRefusesAStateWithOne() throws IOException {
        execute(KEY);
        StateImage image = write(freeze());
        ServiceRunner other = new ServiceRunner(new Wrapper(new Careless()), CallRules.newest(), 0);

        assertThatThrownBy(() -> other.install(new Effect.InstallState(AT, image)))
                .hasMessageContaining("this replica's service is not a MapService");
    }

    private record Wrapper(MapService inner) implements ReplicatedService {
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
}
