package dev.quorate.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClientId;
import dev.quorate.core.KeyRange;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.PredictingService;
import dev.quorate.core.ReadResult;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.StateMap;
import dev.quorate.core.wrapper.ForwardingService;
import dev.quorate.crypto.Bytes;
import dev.quorate.junit.TestCluster;
import java.util.List;
import org.junit.jupiter.api.Test;

class ForwardingServiceTest {
    private static final byte[] KEY = {1};
    private static final byte[] RATE = {7};

    static final class ShortCallsOnly extends ForwardingService {
        ShortCallsOnly(ReplicatedService service) {
            super(service);
        }

        @Override
        public byte[] execute(Operation operation) throws Exception {
            return super.execute(checked(operation));
        }

        @Override
        public ReadResult read(Operation operation) throws Exception {
            return super.read(checked(operation));
        }

        @Override
        public boolean mayWatch(ClientId client, KeyRange range) {
            return true;
        }

        private static Operation checked(Operation operation) throws OperationRefusedException {
            if (operation.bytes().length() > 100) {
                throw new OperationRefusedException("the call is too long");
            }
            return operation;
        }
    }

    /** Stores the prediction under the operation's bytes, and returns what was there. */
    private static final class Rates extends MapService implements PredictingService {
        @Override
        protected byte[] execute(Operation operation, StateMap state) {
            Bytes before = state.get(operation.bytes()).orElse(Bytes.EMPTY);
            state.put(operation.bytes(), operation.prediction());
            return before.toArray();
        }

        @Override
        protected boolean mayWatch(ClientId client, KeyRange range, StateMap state) {
            return true;
        }

        @Override
        public byte[] predict(List<Operation> operations) {
            return RATE;
        }

        @Override
        public boolean accepts(List<Operation> operations, byte[] prediction) {
            return true;
        }
    }

    @Test
    void aWrappedServiceKeepsItsPredictionsItsWatchesAndItsStore() {
        try (TestCluster cluster = TestCluster.of(() -> new ShortCallsOnly(new ShortCallsOnly(new Rates())))
                .replicas(1)
                .open()) {
            BftClient client = cluster.client(0);
            client.invoke(KEY).join();
            assertThatThrownBy(client.invoke(new byte[101])::join).hasMessageContaining("too long");
            assertThat(client.watch(KeyRange.key(Bytes.wrap(KEY))).join()).isNotNull();

            cluster.upgrade(Rates::new);
            assertThat(cluster.connect(0).invoke(KEY).join()).isEqualTo(RATE);
        }
    }
}
