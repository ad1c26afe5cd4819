package dev.quorate.core.map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.Limits;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.PredictingService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.StateMap;
import dev.quorate.core.StateView;
import dev.quorate.core.TestOperations;
import dev.quorate.core.Versions;
import dev.quorate.core.View;
import dev.quorate.core.service.ServiceRunner;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.state.Bookkeeping;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Wherever a service meets damage in its map, the replica learns of it, and nothing that rests on the damage counts. */
class DamagedServiceTest {
    private static final SequenceNumber AT = new SequenceNumber(4);
    private static final Bytes KEY = Bytes.fromHex("01");

    private final OpenEngine engine = new OpenEngine();
    private final Service service = new Service();
    private final ServiceRunner runner = new ServiceRunner(service, CallRules.newest(), 0);
    private final StateImage image;

    /** Reads its map in every method that may do so. */
    private static final class Service extends MapService implements PredictingService {
        boolean catches;
        boolean readsWhileWriting;
        StateMap keptMap;
        Iterator<StateMap.Entry> keptIterator;

        private boolean hasKey(StateMap state) {
            try {
                return state.get(KEY).isPresent();
            } catch (RuntimeException e) {
                if (catches) {
                    return false;
                }
                throw e;
            }
        }

        @Override
        protected byte[] execute(Operation operation, StateMap state) {
            state.put(KEY, operation.bytes());
            keptMap = state;
            keptIterator = state.range(Bytes.EMPTY, Optional.empty()).iterator();
            return new byte[0];
        }

        @Override
        public byte[] predict(List<Operation> operations) {
            return new byte[] {(byte) (hasKey(state()) ? 1 : 2)};
        }

        @Override
        public boolean accepts(List<Operation> operations, byte[] prediction) {
            return !hasKey(state());
        }

        @Override
        protected StateView freezeFields() {
            StateMap frozen = state();
            if (readsWhileWriting) {
                return out -> out.writeBoolean(hasKey(frozen));
            }
            boolean hasKey = hasKey(frozen);
            return out -> out.writeBoolean(hasKey);
        }

        @Override
        protected void restoreFields(SnapshotReader in) throws IOException {
            in.readBoolean();
            hasKey(state());
        }
    }

    DamagedServiceTest() throws IOException {
        service.serviceMap().attach(MapStore.open(engine, new MapStore.Memory(0, 1 << 20)));
        runner.execute(new Effect.Execute(AT, List.of(TestOperations.of(new ClientId(0), AT, KEY))), portion -> {});
        image = snapshot();
        engine.damage(image.map().orElseThrow().node());
    }

    private ServiceRunner.PendingSnapshot freeze() throws IOException {
        return runner.takeSnapshot(new Effect.TakeSnapshot(AT, Bookkeeping.of(Bytes.EMPTY)));
    }

    private static StateImage write(ServiceRunner.PendingSnapshot pending) throws IOException {
        pending.storeMap();
        return pending.write().image();
    }

    private StateImage snapshot() throws IOException {
        return write(freeze());
    }

    private List<Event> answersTo(Effect.ForService effect) throws IOException {
        List<Event> events = new ArrayList<>();
        Event last = runner.call(effect, events::add);
        events.add(last);
        return events;
    }

    private Event damage() {
        return new Event.StateDamaged(image.map().orElseThrow().node() + " does not match its digest");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBugOfTheEngineIsNoResultOfTheService(boolean isAssertion) {
        engine.bug = () -> {
            if (isAssertion) {
                throw new AssertionError("a bug");
            }
            throw new IllegalStateException("a bug");
        };
        Operation operation =
                Operation.of(new ClientId(0), AT.next(), KEY, new CallRules(Versions.newestLevel(), Limits.defaults()));

        assertThatIllegalStateException()
                .isThrownBy(() -> answersTo(new Effect.Execute(AT.next(), List.of(operation))))
                .withStackTraceContaining("a bug");
    }

    @Test
    void aBugOfTheEngineIsNotedWhenItServesOthers() {
        engine.bug = () -> {
            throw new IllegalStateException("a bug");
        };
        MapStore store = service.serviceMap().store();

        assertThatIllegalStateException()
                .isThrownBy(() -> store.find(image.map().orElseThrow().node()));
        assertThat(store.isUsable()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aJudgementIsARefusalAndFollowsTheReportOfTheDamage(boolean catches) throws IOException {
        service.catches = catches;
        Digest batch = Digest.sha256(KEY);

        assertThat(answersTo(new Effect.Judge(AT.next(), batch, List.of(), KEY)))
                .containsExactly(damage(), new Event.Judged(AT.next(), batch, false));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPredictionIsEmptyAndFollowsTheReportOfTheDamage(boolean catches) throws IOException {
        service.catches = catches;

        assertThat(answersTo(new Effect.Predict(AT.next(), View.ZERO, List.of())))
                .containsExactly(damage(), new Event.Predicted(AT.next(), View.ZERO, Bytes.EMPTY));
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void aSnapshotFailsIfItReadsADamagedMap(boolean catches, boolean readsWhileWriting) throws IOException {
        service.catches = catches;
        service.readsWhileWriting = readsWhileWriting;

        ServiceRunner.PendingSnapshot pending = freeze();

        assertThatThrownBy(() -> write(pending)).isInstanceOf(MapDamagedException.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void damageThatTheFieldsMeetAtARestartIsRepairedAndDoesNotStopTheReplica(boolean catches) {
        service.catches = catches;
        ServiceRunner restarted = new ServiceRunner(service, CallRules.newest(), 0);

        assertThatThrownBy(() -> restarted.install(new Effect.InstallState(AT, image)))
                .isInstanceOf(MapDamagedException.class);
    }

    /** Otherwise it would miss the nodes of a released tree, and every replica would take its engine for damaged. */
    @Test
    void aServiceThatKeepsTheMapOfAnOperationIsToldSo() {
        assertThatIllegalStateException().isThrownBy(() -> service.keptMap.get(KEY));
        assertThatIllegalStateException().isThrownBy(service.keptIterator::hasNext);
        assertThatIllegalStateException().isThrownBy(service.keptIterator::next);
        assertThat(service.serviceMap().store().isUsable()).isTrue();
    }
}
