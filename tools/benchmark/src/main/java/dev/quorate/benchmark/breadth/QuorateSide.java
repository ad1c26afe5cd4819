package dev.quorate.benchmark.breadth;

import dev.quorate.benchmark.compare.GatewayProcess;
import dev.quorate.benchmark.compare.ReplicaServers;
import dev.quorate.benchmark.compare.Servers;
import dev.quorate.core.BftClient;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.Entries;
import dev.quorate.objects.Loader;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.Span;
import dev.quorate.operator.cli.CliException;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;

/** The {@link Shelf} on replicas. The gateway starts when it is first needed. */
final class QuorateSide implements Side, Side.Queries, AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(200);
    private static final int MAX_POLLS = 900;

    private final LocalCluster cluster;
    private final BftClient client;
    private final Shelf shelf;
    private GatewayCaller gateway;
    private int loads;

    QuorateSide(LocalCluster cluster, BftClient client) {
        this.cluster = cluster;
        this.client = client;
        this.shelf = ObjectClient.of(Shelf.class, client);
    }

    @Override
    public Servers servers() {
        return new ReplicaServers(cluster);
    }

    @Override
    public Queries queries() {
        return this;
    }

    @Override
    public Foreign foreign() throws IOException {
        if (gateway == null) {
            gateway = new GatewayCaller(
                    new GatewayProcess(ShelfProgram.class, cluster.folder().path()));
        }
        return gateway;
    }

    @Override
    public void load(Iterable<Row> rows) throws IOException, InterruptedException {
        Loader.of(Shelf.class, Shelf::addAll)
                .load(client, rows, cluster.folder().path().resolve(++loads + ".progress"));
    }

    @Override
    public int delete(long from, long end) {
        return shelf.delete(from, end);
    }

    @Override
    public long size() {
        return shelf.size();
    }

    @Override
    public List<Row> scan(long from, int count) {
        return shelf.scan(from, count);
    }

    @Override
    public List<Row> byName(String from, int count) {
        return shelf.byName(from, count);
    }

    @Override
    public void readPages(Consumer<List<Row>> reader) {
        for (Optional<Bytes> cursor = Optional.of(Bytes.EMPTY); cursor.isPresent(); ) {
            Entries.Page<Long, Row> page =
                    Shelf.ROWS.read(client, Span.all(), cursor.get(), PAGE_ROWS).join();
            reader.accept(page.entries().stream().map(Map.Entry::getValue).toList());
            cursor = page.next();
        }
    }

    @Override
    public void putValue(int key, byte[] value) {
        shelf.putValue(key, value);
    }

    @Override
    public byte[] value(int key) {
        return shelf.value(key);
    }

    /** An idle cluster takes no checkpoint, so empty calls fill the positions up to the next one. */
    @Override
    public void checkpoint() throws InterruptedException {
        long last = positions(status -> status.executed().value()).max().orElseThrow();
        int interval = cluster.config().limits().get(Limit.CHECKPOINT_INTERVAL);
        for (int left = Math.floorMod(-last, interval); left > 0; left--) {
            shelf.addAll(List.of());
        }
        for (int polls = 0; positions(status -> status.stable().value()).anyMatch(stable -> stable < last); polls++) {
            if (polls == MAX_POLLS) {
                throw CliException.failure("the replicas have no stable checkpoint at or after position " + last);
            }
            Thread.sleep(POLL);
        }
    }

    private LongStream positions(ToLongFunction<ReplicaStatus> position) {
        return client.inspect().values().stream().map(CompletableFuture::join).mapToLong(position);
    }

    @Override
    public void close() {
        if (gateway != null) {
            gateway.close();
        }
    }
}
