package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.quorate.core.BftClient;
import dev.quorate.core.InvocationException;
import dev.quorate.testing.Programs;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LoaderTest {
    public interface Numbers {
        /** Refuses a negative number, and more than 40 at once. */
        void addAll(List<Long> numbers) throws NegativeException;

        @ReadOnly
        List<Long> all();

        final class NegativeException extends Exception {
            private static final long serialVersionUID = 1;

            public NegativeException(String message) {
                super(message);
            }
        }
    }

    static final class Log implements Numbers {
        private final StoredQueue<Long> numbers = new StoredQueue<>();

        @Override
        public void addAll(List<Long> more) throws NegativeException {
            for (long number : more) {
                numbers.add(number);
                if (number < 0) {
                    throw new NegativeException("negative");
                }
            }
            if (more.size() > 40) {
                throw new UnfitException("too many");
            }
        }

        @Override
        public List<Long> all() {
            return numbers.entries(Span.all()).map(Map.Entry::getValue).toList();
        }
    }

    /** Stands for the end of the loader's process. */
    private static final class Crash extends Error {
        private static final long serialVersionUID = 1;
    }

    private static final Loader<Long> LOADER = Loader.of(Numbers.class, Numbers::addAll);
    private static final List<Long> ROWS = LongStream.range(0, 400).boxed().toList();

    private final LocalClient client = LocalClient.of(ObjectService.of(Numbers.class, Log::new));

    @TempDir
    private Path directory;

    private long load(Loader<Long> loader, BftClient through, List<Long> rows) throws Exception {
        return loader.load(through, rows, directory.resolve("progress"));
    }

    private List<Long> stored() {
        return ObjectClient.of(Numbers.class, client).all();
    }

    /** Crashes in the call of this number, before or after that has run. */
    private BftClient crashingIn(int call, boolean hasRun) {
        AtomicInteger calls = new AtomicInteger();
        return new SimulatedCalls.Direct(operation -> {
            boolean crashes = calls.incrementAndGet() == call;
            CompletableFuture<byte[]> answer = crashes && !hasRun ? null : client.invoke(operation);
            if (crashes) {
                throw new Crash();
            }
            return answer;
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void noCrashLosesOrRepeatsARow(int seed) throws Exception {
        Random random = new Random(seed);
        int crashes = 0;
        while (catchThrowable(() -> load(LOADER, crashingIn(1 + random.nextInt(12), random.nextBoolean()), ROWS))
                instanceof Crash) {
            crashes++;
        }

        assertThat(crashes).isGreaterThan(2);
        assertThat(load(LOADER, client, ROWS)).isEqualTo(ROWS.size());
        assertThat(stored()).containsExactlyInAnyOrderElementsOf(ROWS);
    }

    @Test
    void aLostAnswerIsRetriedAndTheOrderCanBeKept() throws Exception {
        AtomicInteger calls = new AtomicInteger();
        BftClient lossy = new SimulatedCalls.Direct(operation -> {
            CompletableFuture<byte[]> answer = client.invoke(operation);
            return calls.incrementAndGet() % 9 == 0
                    ? CompletableFuture.failedFuture(
                            new InvocationException(InvocationException.Reason.TIMEOUT, "late"))
                    : answer;
        });

        load(LOADER.inOrder(), lossy, ROWS);
        assertThat(stored()).isEqualTo(ROWS);
    }

    @Test
    void aRefusedRowIsNamedAndCanBeSkipped() throws Exception {
        List<Long> rows = new ArrayList<>(ROWS);
        rows.set(10, null);
        rows.set(99, -1L);
        rows.set(300, -2L);
        for (int run = 0; run < 2; run++) {
            assertThatThrownBy(() -> load(LOADER, client, rows))
                    .hasMessageStartingWith("row 100: ")
                    .hasCauseInstanceOf(Numbers.NegativeException.class);
        }

        List<Long> skipped = new ArrayList<>();
        assertThat(load(LOADER.skippingRefused(refused -> skipped.add(refused.number())), client, rows))
                .isEqualTo(397);
        assertThat(skipped).containsExactly(100L, 301L);
        assertThat(stored()).hasSize(397).doesNotHaveDuplicates();
    }

    @Test
    void aLoadDoesNotResumeWithOtherRowsAnotherClientOrExpiredOutcomes() {
        assertThatThrownBy(() -> load(LOADER, crashingIn(3, true), ROWS)).isInstanceOf(Crash.class);
        List<Long> before = stored();

        assertThatThrownBy(() -> load(LOADER, client, ROWS.reversed()))
                .hasMessageContaining("differ from those of the load");
        assertThatThrownBy(() -> load(LOADER, client, ROWS.subList(0, 5)))
                .hasMessageContaining("differ from those of the load");
        assertThatThrownBy(() -> load(LOADER, client.as(1), ROWS))
                .hasMessageContaining("can no longer tell whether rows 1 to 16");
        for (int hour = 0; hour < 30; hour++) {
            client.advance(Duration.ofHours(1));
            stored();
        }
        assertThatThrownBy(() -> load(LOADER, client, ROWS)).hasMessageContaining("can no longer tell");
        assertThat(stored()).isEqualTo(before);
    }

    @Test
    void aTruncatedRecordIsRefused() throws IOException {
        assertThatThrownBy(() -> load(LOADER, crashingIn(4, false), ROWS)).isInstanceOf(Crash.class);
        Files.write(
                directory.resolve("progress"),
                Files.readAllLines(directory.resolve("progress")).subList(0, 4));

        assertThatThrownBy(() -> load(LOADER, client, ROWS)).hasMessageContaining("is damaged");
    }

    /** Exits with 0 if it can lock the file. */
    static final class OtherProcess {
        public static void main(String[] file) throws IOException {
            try (FileChannel channel = FileChannel.open(Path.of(file[0]), StandardOpenOption.WRITE)) {
                System.exit(channel.tryLock() == null ? 7 : 0);
            }
        }
    }

    @Test
    void aRefusedSecondLoadLeavesTheFirstItsLock() throws Exception {
        ProcessBuilder other = Programs.java(
                OtherProcess.class,
                List.of(),
                directory.resolve("progress.lock").toString());
        BftClient meanwhile = new SimulatedCalls.Direct(_ -> {
            assertThat(catchThrowable(() -> load(LOADER, client, ROWS))).hasMessageContaining("another load is using");
            assertThatCode(() -> assertThat(other.start().waitFor()).isEqualTo(7))
                    .doesNotThrowAnyException();
            throw new Crash();
        });

        assertThat(catchThrowable(() -> load(LOADER, meanwhile, ROWS))).isInstanceOf(Crash.class);
        assertThat(other.start().waitFor()).isZero();
    }
}
