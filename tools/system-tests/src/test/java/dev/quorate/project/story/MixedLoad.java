package dev.quorate.project.story;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterFolder;
import dev.quorate.core.KeyRange;
import dev.quorate.core.MapChanges;
import dev.quorate.core.SequenceNumber;
import dev.quorate.crypto.Bytes;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** A program whose threads share one client for small calls, large writes, large results and watches. Fails unless all are right. */
public final class MixedLoad {
    private static final int THREADS_OF_A_KIND = 4;
    private static final int SMALL_CALLS = 10;
    private static final int LARGE_VALUES = 3;
    private static final int LARGE_BYTES = 100_000;

    private final KvClient kv;

    private MixedLoad(KvClient kv) {
        this.kv = kv;
    }

    /** Takes the cluster's folder, and a prefix that no key has yet. */
    public static void main(String[] args) throws IOException {
        try (KvClient kv = new KvClient(new ClusterFolder(Path.of(args[0])).connect(0))) {
            new MixedLoad(kv).run(args[1]);
        }
    }

    private void run(String prefix) {
        kv.migrate().join(); // Only entries in the map can be watched.
        KeyRange watched = KeyRange.key(text(prefix + "/large0"));
        SequenceNumber start = kv.watch(watched).join().position();
        List<Runnable> jobs = new ArrayList<>();
        for (int i = 0; i < THREADS_OF_A_KIND; i++) {
            Bytes small = text(prefix + "/small" + i);
            Bytes large = text(prefix + "/large" + i);
            jobs.addAll(List.of(() -> count(small), () -> writeAndRead(large), () -> follow(watched, start)));
        }
        jobs.stream()
                .map(job -> CompletableFuture.runAsync(job, task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
    }

    /** A call that is lost or executed twice fails a comparison. */
    private void count(Bytes key) {
        Optional<Bytes> last = Optional.empty();
        for (int i = 0; i < SMALL_CALLS; i++) {
            Bytes next = text(String.valueOf(i));
            assertThat(kv.compareAndSet(key, last, next).join()).isTrue();
            last = Optional.of(next);
        }
    }

    private void writeAndRead(Bytes key) {
        for (Bytes value : valuesOf(key)) {
            kv.put(key, value).join();
            assertThat(kv.get(key).join()).contains(value);
        }
    }

    private void follow(KeyRange key, SequenceNumber start) {
        List<Bytes> seen = new ArrayList<>();
        for (SequenceNumber at = start; seen.size() < LARGE_VALUES; ) {
            MapChanges told = kv.watch(key, at, Patience.LIMIT).join();
            assertThat(told.hasGap()).as("a gap after %s", at).isFalse();
            told.changes().forEach(change -> seen.add(change.value().orElseThrow()));
            at = told.position();
        }
        assertThat(seen).isEqualTo(valuesOf(key.from()));
    }

    private static List<Bytes> valuesOf(Bytes key) {
        Random random = new Random(key.hashCode());
        return IntStream.range(0, LARGE_VALUES)
                .mapToObj(i -> {
                    byte[] value = new byte[LARGE_BYTES];
                    random.nextBytes(value);
                    return Bytes.wrap(value);
                })
                .toList();
    }

    private static Bytes text(String text) {
        return Bytes.wrap(text.getBytes(UTF_8));
    }
}
