package dev.quorate.transport.channel;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class ResolverTest {
    private static final InetAddress OLD = InetAddress.getLoopbackAddress();

    @AutoClose("shutdownNow")
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    private final AtomicReference<CompletableFuture<InetAddress>> next =
            new AtomicReference<>(CompletableFuture.completedFuture(OLD));
    private final AtomicInteger lookups = new AtomicInteger();
    private final Resolver changing = new Resolver(host -> {
        lookups.incrementAndGet();
        return new InetAddress[] {next.get().join()};
    });

    private InetAddress resolve() {
        return changing.resolve("replica.example", 1, timer).join().get(0).getAddress();
    }

    @Test
    void theLastAnswerStandsInForALookupThatFails() {
        resolve();
        next.set(CompletableFuture.failedFuture(new UnknownHostException()));

        assertThat(resolve()).isEqualTo(OLD);
    }

    @Test
    void theLastAnswerStandsInForASlowLookupWhoseAnswerServesLater() throws UnknownHostException {
        InetAddress moved = InetAddress.getByName("127.0.0.2");
        CompletableFuture<InetAddress> slow = new CompletableFuture<>();
        resolve();
        next.set(slow);

        var waiting = changing.resolve("replica.example", 1, timer);
        assertThat(resolve()).isEqualTo(OLD);
        assertThat(waiting.join()).containsExactly(new InetSocketAddress(OLD, 1));
        eventually().until(() -> lookups.get() == 2);

        next.set(CompletableFuture.failedFuture(new UnknownHostException()));
        slow.complete(moved);
        eventually().until(() -> resolve().equals(moved));
    }

    @Test
    void aStuckLookupDoesNotBlockOthers() {
        InetAddress here = InetAddress.getLoopbackAddress();
        CompletableFuture<InetAddress> answer = new CompletableFuture<>();
        Resolver resolver =
                new Resolver(host -> new InetAddress[] {host.equals("silent.example") ? answer.join() : here});
        CompletableFuture<List<InetSocketAddress>> silent = resolver.resolve("silent.example", 1, timer);
        assertThat(resolver.resolve("quick.example", 2, timer).join()).containsExactly(new InetSocketAddress(here, 2));
        assertThat(silent).isNotDone();
        answer.complete(here);
        assertThat(silent.join()).containsExactly(new InetSocketAddress(here, 1));
    }
}
