package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.junit.TestCluster;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Loads whose rows or refusals exceed the limits of a call. */
class LoaderLimitsTest {
    public interface Texts {
        void addAll(List<String> texts);

        @ReadOnly
        long size();
    }

    static class Log implements Texts {
        private final StoredQueue<String> texts = new StoredQueue<>();

        @Override
        public void addAll(List<String> more) {
            for (String text : more) {
                if (text.startsWith("bad")) {
                    throw new UnfitException("cannot take " + text);
                }
                texts.add(text);
            }
        }

        @Override
        public long size() {
            return texts.size();
        }
    }

    private static final Loader<String> LOADER = Loader.of(Texts.class, Texts::addAll);

    private final LocalClient client = LocalClient.of(ObjectService.of(Texts.class, Log::new));

    @TempDir
    private Path directory;

    @Test
    void aLoadResumesAfterACrashAtARowThatCannotBeSent() throws Exception {
        List<String> rows = List.of("a", "x".repeat(2 << 20), "b");
        Path progress = directory.resolve("progress");
        Loader<String> crashing = LOADER.skippingRefused(_ -> {
            throw new IllegalStateException("the process ends here");
        });
        assertThatThrownBy(() -> crashing.load(client, rows, progress)).hasMessage("the process ends here");

        Loader<String> skipping = LOADER.skippingRefused(_ -> {});
        assertThat(skipping.load(client, rows, progress)).isEqualTo(2);
    }

    @Test
    void aRefusalThatIsTooLongDoesNotCountAsLoaded() throws Exception {
        try (TestCluster cluster = TestCluster.of(() -> ObjectService.of(Texts.class, Log::new))
                .replicas(1)
                .limits(Limits.defaults().with(Limit.MAX_RESULT_BYTES, 4096))
                .open()) {
            List<String> rows = List.of("a", "b", "bad" + "x".repeat(5000), "c");

            long loaded = LOADER.skippingRefused(_ -> {}).load(cluster.client(0), rows, directory.resolve("progress"));
            assertThat(loaded)
                    .isEqualTo(ObjectClient.of(Texts.class, cluster.client(0)).size())
                    .isEqualTo(3);
        }
    }
}
