package dev.quorate.sample.kv.cli;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.map.NodeId;
import dev.quorate.core.message.StatePart;
import dev.quorate.core.runtime.ReplicaObserver;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.storage.FileStore;
import dev.quorate.crypto.Bytes;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.shared.KvFolder;
import dev.quorate.sample.kv.format.KvLimits;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A replica is killed again and again while it fetches a large map, and one of its sources lies. The sources run in this process,
 * which sees what they send. {@code -Dkv.test.fetcher.mib=1024} for figures.
 */
@Timeout(3600)
@Tag("long")
class KilledFetcherTest {
    private static final FilledEntries ENTRIES = new FilledEntries(Experiment.size("kv.test.fetcher.mib", 96));
    private static final int KILLS = 5;
    private static final int HISTORY_BYTES = 1 << 20;
    private static final int CLIENTS = 2;
    private static final ReplicaId LIAR = new ReplicaId(1);
    private static final ReplicaId FETCHER = new ReplicaId(3);

    private final Sources sources = new Sources();
    private final List<Replica> running = new ArrayList<>();

    @Test
    void aKilledFetcherResumesAlthoughASourceLies() throws Exception {
        LocalCluster.Plan plan = Experiment.plan(Protocol.PBFT, Experiment.javaOptions(), CLIENTS);
        try (LocalCluster cluster =
                Experiment.create(plan.with(plan.choices().limits().with(Limit.HISTORY_BYTES, HISTORY_BYTES)))) {
            Experiment.keepIfAsked(cluster);
            try {
                run(cluster);
            } finally {
                running.forEach(Replica::close);
            }
        }
    }

    private void run(LocalCluster cluster) throws Exception {
        cluster.folder().describeNewStore(KvFolder.MAX_STORE_MIB);
        cluster.folder().permitFill();
        for (int id = 0; id < FETCHER.value(); id++) {
            running.add(startSource(cluster, id));
        }
        try (Writers writers = Writers.start(cluster, CLIENTS)) {
            KvClient client = writers.client(0);
            ENTRIES.put(client);
            // Otherwise the fetcher would get the few bytes of those operations, and generate the entries itself.
            for (int sent = 0; sent <= HISTORY_BYTES; sent += KvLimits.MAX_VALUE_BYTES) {
                client.noop(Bytes.wrap(new byte[KvLimits.MAX_VALUE_BYTES]), 0).get();
            }
            long filledAt = running.get(0).status().executed().value();
            eventually()
                    .until(() -> running.stream()
                            .allMatch(source -> source.status().stable().value() > filledAt));
            for (int kill = 1; kill <= KILLS; kill++) {
                cluster.start(FETCHER);
                while (sources.distinctBytes.get() < kill * ENTRIES.bytes() / (KILLS + 2)) {
                    cluster.requireAlive();
                    writers.awaitMore(1);
                }
                cluster.replica(FETCHER).kill();
                cluster.replica(FETCHER).awaitEnd();
            }
            sources.forgetNodes();
            cluster.start(FETCHER);
            Experiment.awaitCaughtUp(cluster, client.bft(), FETCHER);
            long last = sources.distinctBytes.get();
            Experiment.say(
                    "a map of %d MiB, %d kills, %d false parts: %d MiB were sent, and %d MiB of nodes were still missing after the last kill",
                    ENTRIES.mib(), KILLS, sources.lies.get(), sources.bytes.get() >> 20, last >> 20);

            assertThat(sources.lies).hasPositiveValue();
            assertThat(last).isPositive().isLessThan(ENTRIES.bytes() / 2);
            ENTRIES.check(client);
            // Without the liar, a checkpoint becomes stable only if the fetcher has the same state as the others.
            running.get(LIAR.value()).close();
            long checkedAt = running.get(0).status().executed().value();
            eventually().until(() -> running.get(0).status().stable().value() > checkedAt);
            writers.stopAndCheck();
            assertThat(Experiment.wrongStates(cluster, FETCHER)).isEmpty();
        }
    }

    private Replica startSource(LocalCluster cluster, int id) throws IOException {
        KvFolder folder = cluster.folder();
        return Replica.builder()
                .cluster(cluster.config())
                .identity(folder.files().replicaIdentity(cluster.config(), id))
                .service(folder.store())
                .storage(FileStore.in(folder.files().storeDirectory(id)))
                .bootstrap(true)
                .observer(sources)
                .start();
    }

    /** Counts the nodes that correct sources send to the fetcher, and falsifies those of the liar just before they leave. */
    private static final class Sources implements ReplicaObserver {
        private final Set<NodeId> sent = new HashSet<>();
        private final AtomicLong bytes = new AtomicLong();
        private final AtomicLong distinctBytes = new AtomicLong();
        private final AtomicLong lies = new AtomicLong();

        synchronized void forgetNodes() {
            sent.clear();
            distinctBytes.set(0);
        }

        @Override
        public synchronized void applied(ReplicaId self, Effect effect) {
            if (!(effect instanceof Effect.Send send
                            && send.to().equals(FETCHER)
                            && send.message().message() instanceof StatePart part)
                    || part.nodes().isEmpty()
                    || part.content().isEmpty()) {
                return;
            }
            if (self.equals(LIAR)) {
                // The nodes are most of the frame.
                ByteBuffer frame = send.message().frame().unsafeBuffer().slice();
                frame.put(frame.limit() / 2, (byte) ~frame.get(frame.limit() / 2));
                lies.incrementAndGet();
                return;
            }
            bytes.addAndGet(part.content().length());
            for (NodeId node : part.nodes()) {
                distinctBytes.addAndGet(sent.add(node) ? node.length() : 0);
            }
        }
    }
}
