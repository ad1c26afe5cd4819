package dev.quorate.gateway.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.core.InvocationException;
import dev.quorate.core.runtime.ClientView;
import dev.quorate.core.runtime.SharedClient;
import dev.quorate.gateway.ScriptedClient;
import dev.quorate.gateway.api.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class WorkerClientTest {
    private static final int LARGE = 2 * Memory.SMALL_BYTES;
    private final ScriptedClient cluster = new ScriptedClient();
    private final List<Runnable> tasks = new ArrayList<>();
    private final BftClient plain = new WorkerClient(
            cluster,
            (bytes, task) -> {
                tasks.add(task);
                return () -> {};
            },
            2 * LARGE);
    private final BftClient keyed = new CallKey("k").on(plain);

    private CompletableFuture<String> answered(BftClient client, int bytes) {
        CompletableFuture<byte[]> result = client.invoke(new byte[1]);
        cluster.calls.remove().complete(new byte[bytes]);
        return result.handle((value, failure) ->
                failure == null ? "kept" : Problem.of(failure).kind().title());
    }

    @Test
    void resultsCountUntilAWorkerHasReadThem() {
        for (int round = 0; round < 2; round++) {
            List<CompletableFuture<String>> results = List.of(
                    answered(keyed, LARGE),
                    answered(keyed, LARGE),
                    answered(plain, LARGE),
                    answered(plain, LARGE),
                    answered(keyed, 1));
            assertThat(results).noneMatch(CompletableFuture::isDone);
            tasks.forEach(Runnable::run);
            tasks.clear();
            assertThat(results)
                    .map(CompletableFuture::join)
                    .containsExactly("kept", "result-dropped", "kept", "outcome-unknown", "kept");
        }
    }

    @Test
    void onlyACallWithAKeyIsRepeatedIfItsSessionIsForgotten() {
        for (BftClient client : List.of(plain, keyed)) {
            assertThat(cluster.calls).isEmpty();
            assertThat(client.invoke(new byte[1])).isNotDone();
            cluster.calls
                    .remove()
                    .completeExceptionally(new InvocationException(InvocationException.Reason.SESSION_EVICTED, "why"));
        }
        assertThat(cluster.calls).hasSize(1);
    }

    @Test
    void aReadIsIndependentOfOtherCallersWrites() {
        final class Session extends ClientView implements SharedClient {
            Session() {
                super(cluster);
            }

            @Override
            public CompletableFuture<byte[]> invoke(byte[] operation) {
                return new CompletableFuture<>();
            }

            @Override
            public CompletableFuture<byte[]> read(byte[] operation) {
                return invoke(operation);
            }

            @Override
            public CompletableFuture<byte[]> readIndependently(byte[] operation) {
                return CompletableFuture.completedFuture(operation);
            }
        }
        BftClient served = new WorkerClient(
                new Session(),
                (bytes, task) -> {
                    task.run();
                    return () -> {};
                },
                LARGE);

        assertThat(served.read(new byte[1])).isCompleted();
    }
}
