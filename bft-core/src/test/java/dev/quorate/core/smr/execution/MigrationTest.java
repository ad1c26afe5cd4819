package dev.quorate.core.smr.execution;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.StateMap;
import dev.quorate.core.TestOperations;
import dev.quorate.core.map.ChangedKeys;
import dev.quorate.core.map.MapStore;
import dev.quorate.core.service.ServiceRunner;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.state.Bookkeeping;
import dev.quorate.core.storage.MemoryEngine;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** The migration of a map that is far larger than what an operation may write, and than what stays on the heap. */
class MigrationTest {
    private static final int ENTRIES = StateMap.MAX_WRITES + 1000;
    private static final SequenceNumber END = new SequenceNumber(64);

    /** An operation writes a thousand entries. The migration doubles each value, in a loop over the map as it was. */
    private static final class Doubling extends MapService {
        @Override
        protected byte[] execute(Operation operation, StateMap state) {
            for (long key = state.size(), end = key + 1000; key < end; key++) {
                state.put(bytes(key), bytes(key));
            }
            return new byte[0];
        }

        @Override
        public int newestServiceVersion() {
            return 1;
        }

        @Override
        protected void migrateToVersion(int version, StateMap state) {
            long last = state.size() - 1;
            for (StateMap.Entry entry : state.withPrefix(Bytes.EMPTY)) {
                // From the other end, so that the loop reads nodes that the writes have long replaced.
                long number = entry.value().unsafeBuffer().getLong();
                state.put(bytes(last - number), bytes(2 * (last - number)));
            }
        }
    }

    private static Bytes bytes(long number) {
        return Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
    }

    private static Digest migrate(Doubling service, long unwrittenBytes) throws IOException {
        service.serviceMap().attach(MapStore.open(new MemoryEngine(), new MapStore.Memory(0, unwrittenBytes)));
        ServiceRunner runner = new ServiceRunner(service, CallRules.newest(), 0);
        List<Operation> fill =
                Collections.nCopies(ENTRIES / 1000, TestOperations.of(new ClientId(0), END, Bytes.EMPTY));

        Event.Executed done = runner.execute(new Effect.Execute(END, fill, OptionalInt.of(1)), first -> {});

        assertThat(done.changed()).as("watches read anew").isEqualTo(ChangedKeys.UNKNOWN);
        ServiceRunner.PendingSnapshot snapshot =
                runner.takeSnapshot(new Effect.TakeSnapshot(END, Bookkeeping.of(Bytes.EMPTY)));
        snapshot.storeMap();
        return snapshot.write().image().root(END);
    }

    @Test
    void itGivesTheSameStateWhateverTheHeap() throws IOException {
        Doubling small = new Doubling();

        assertThat(migrate(small, 16 << 10)).isEqualTo(migrate(new Doubling(), 1 << 30));

        assertThat(small.state().withPrefix(Bytes.EMPTY))
                .hasSize(ENTRIES)
                .allMatch(entry -> entry.value()
                        .equals(bytes(2 * entry.key().unsafeBuffer().getLong())));
    }
}
