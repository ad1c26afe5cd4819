package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.InvocationException;
import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.call.Signature;
import dev.quorate.objects.evolution.Migrating;
import dev.quorate.objects.evolution.SinceVersion;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a later version of a service adds leaves no trace in states and results before that version is in force. */
class SinceVersionTest {
    interface Counter {
        long add(long addend);
    }

    private static final class Old implements Counter {
        private long sum;

        @Override
        public long add(long addend) {
            sum += addend;
            return sum;
        }
    }

    /** It counts calls in every version, which is careless. */
    private static final class Counting implements Counter {
        private long sum;

        @SinceVersion(1)
        @SuppressWarnings("UnusedVariable") // Snapshots read it.
        private long calls;

        @Override
        public long add(long addend) {
            calls++;
            sum += addend;
            return sum;
        }
    }

    interface Audit {
        @SinceVersion(2)
        int migrations();
    }

    private static final class Auditor implements Audit, Migrating {
        private final Agreed agreed;
        private int migrations;

        Auditor(Agreed agreed) {
            this.agreed = agreed;
        }

        @Override
        public int migrations() {
            return migrations;
        }

        @Override
        public void migrateToVersion(int version) {
            assertThat(agreed.serviceVersion()).isEqualTo(version);
            assertThatThrownBy(agreed::time).hasMessageContaining("A migration is no call");
            migrations++;
        }
    }

    private static ObjectService oldCode() {
        return ObjectService.of(Counter.class, Old::new);
    }

    private static ObjectService withField() {
        return ObjectService.of(Counter.class, Counting::new).serviceVersions(0, 1);
    }

    private static ObjectService withObject() {
        return oldCode().and(Audit.class, Auditor::new).serviceVersions(0, 2);
    }

    private static ObjectService afterCall(ObjectService service) throws Exception {
        service.execute(operation(Signature.of(Counter.class).get(0).call(new Object[] {7L})));
        return service;
    }

    private static Operation operation(byte[] bytes) {
        return Operation.of(new ClientId(0), new SequenceNumber(1), Bytes.wrap(bytes), CallRules.newest());
    }

    private static Bytes state(ObjectService service, int version) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        service.snapshot(new SnapshotWriter(bytes, version));
        return Bytes.wrap(bytes.toByteArray());
    }

    private static ObjectService restored(ObjectService service, Bytes state, int version) throws IOException {
        service.restore(new SnapshotReader(new ByteArrayInputStream(state.toArray()), version));
        return service;
    }

    private static Bytes refusalOfNonsense(ObjectService service) throws Exception {
        try {
            return Bytes.wrap(service.execute(operation(new byte[1])));
        } catch (OperationRefusedException e) {
            return Bytes.wrap(e.reason());
        }
    }

    @Test
    void aNewFieldIsInNoEarlierState() throws Exception {
        assertThat(state(afterCall(withField()), 0)).isEqualTo(state(afterCall(oldCode()), 0));
        assertThat(state(afterCall(withField()), 1)).isNotEqualTo(state(afterCall(oldCode()), 1));
    }

    @Test
    void aNewFieldBeginsWithItsInitialValueAtEveryReplica() throws Exception {
        ObjectService ranOn = afterCall(withField());
        ObjectService restarted = restored(withField(), state(afterCall(oldCode()), 0), 0);

        ranOn.migrateToVersion(1);
        restarted.migrateToVersion(1);

        assertThat(state(ranOn, 1)).isEqualTo(state(restarted, 1));
        assertThat(ObjectClient.of(Counter.class, LocalClient.of(ranOn)).add(1)).isEqualTo(8);
    }

    @Test
    void aNewObjectIsInNoEarlierStateAndNoRefusal() throws Exception {
        assertThat(state(afterCall(withObject()), 1)).isEqualTo(state(afterCall(oldCode()), 1));
        assertThat(refusalOfNonsense(withObject())).isEqualTo(refusalOfNonsense(oldCode()));
    }

    @Test
    void aNewObjectMigratesFromItsOwnVersionOn() throws Exception {
        ObjectService service = withObject();

        service.migrateToVersion(1);
        service.migrateToVersion(2);

        ObjectService restarted = restored(withObject(), state(service, 2), 2);
        assertThat(ObjectClient.of(Audit.class, LocalClient.of(restarted)).migrations())
                .isEqualTo(1);
    }

    @Test
    @Tag("long")
    void aSimulationRunsTheNewestVersion() {
        ObjectSimulation.of(() -> withField().serviceVersions(1, 1))
                .mild()
                .replicas(4)
                .requireHolds(1);
    }

    @Test
    void aKeyedCallOfAMethodThatOnlyTheNewCodeKnowsLeavesBothInTheSameState() throws IOException {
        List<Bytes> states = new ArrayList<>();
        for (ObjectService service : List.of(oldCode(), withObject())) {
            BftClient client = new CallKey("a").on(LocalClient.of(new AtVersion(0, service)));

            assertThatThrownBy(ObjectClient.of(Audit.class, client)::migrations)
                    .isInstanceOf(InvocationException.class);
            states.add(state(service, 0));
        }

        assertThat(states.get(0).toHex()).isEqualTo(states.get(1).toHex());
    }
}
