package dev.quorate.sample.kv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.Limits;
import dev.quorate.core.Operation;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.Versions;
import dev.quorate.crypto.Bytes;
import dev.quorate.sample.kv.KeyValueStore;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.KvResult;
import dev.quorate.sample.kv.format.KvLimits;
import dev.quorate.sample.kv.format.KvOperation;
import dev.quorate.sample.kv.format.KvOperation.Fill;
import dev.quorate.sample.kv.format.KvOperation.Scan;
import dev.quorate.sample.kv.format.OperationFormat;
import dev.quorate.sample.kv.format.ResultFormat;
import dev.quorate.testing.Patience;
import java.util.Optional;

/** Generated entries that make a store large, and that can be checked byte by byte. */
record FilledEntries(int mib) {
    private static final int VALUE_BYTES = 4 << 10;

    /** What one operation puts, and one scan returns. */
    private static final int RUN = 64;

    long bytes() {
        return (long) mib << 20;
    }

    void put(KvClient client) throws InterruptedException {
        for (long first = 0; first < bytes() / VALUE_BYTES; first += RUN) {
            KvClient.await(client.fill(first, RUN, VALUE_BYTES), Patience.LIMIT);
        }
    }

    /** Has the replicas read all entries, and compares them with those of a local store. */
    void check(KvClient client) throws Exception {
        for (long first = 0; first < bytes() / VALUE_BYTES; first += RUN) {
            KeyValueStore local =
                    KeyValueStore.onMap(KvLimits.DEFAULT_STORE_BYTES).permittingFill();
            execute(local, new Fill(first, RUN, VALUE_BYTES));
            Scan scan = new Scan(Fill.key(first), Optional.of(Fill.key(first + RUN)), RUN);
            assertThat(KvClient.await(client.scan(scan.from(), scan.to(), RUN), Patience.LIMIT))
                    .isEqualTo(execute(local, scan));
        }
    }

    private static KvResult execute(KeyValueStore store, KvOperation operation) throws Exception {
        Bytes bytes = Bytes.wrap(OperationFormat.encode(operation));
        return ResultFormat.decode(Bytes.wrap(store.execute(Operation.of(
                new ClientId(0),
                new SequenceNumber(1),
                bytes,
                new CallRules(Versions.newestLevel(), Limits.defaults())))));
    }
}
