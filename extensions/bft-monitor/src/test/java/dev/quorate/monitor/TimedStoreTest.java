package dev.quorate.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.storage.DeferredLog;
import dev.quorate.core.storage.FileStore;
import dev.quorate.core.storage.LogEntry;
import dev.quorate.core.storage.ReplicaStore;
import dev.quorate.core.storage.StoreException;
import dev.quorate.core.storage.StoreOwner;
import dev.quorate.core.storage.StoreProvider;
import dev.quorate.crypto.Bytes;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TimedStoreTest {
    @Test
    void itDefersSyncsAndCountsOneAppendForEach(@TempDir Path directory) throws StoreException {
        MeterRegistry registry = new SimpleMeterRegistry();
        StoreProvider timed = new ReplicaMeters(registry).timed(FileStore.in(directory));
        StoreOwner owner = new StoreOwner(Bytes.wrap(new byte[StoreOwner.CLUSTER_ID_BYTES]), new ReplicaId(0));
        List<LogEntry> group = List.of(new LogEntry.Logged(new SequenceNumber(1), Bytes.EMPTY));
        try (ReplicaStore store = timed.open(owner).store()) {
            DeferredLog log = store.deferredLog().orElseThrow();
            log.write(group);
            log.write(group);
            log.sync();
        }

        assertThat(registry.get("quorate.store.append").timer().count()).isEqualTo(1);
    }
}
