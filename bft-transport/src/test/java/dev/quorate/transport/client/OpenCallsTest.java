package dev.quorate.transport.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated // All clients of a process share one budget.
class OpenCallsTest {
    private static final int MIB = 1 << 20;

    private final EventLoop loop = new DefaultEventLoop();
    private final List<CompletableFuture<Void>> open = new ArrayList<>();

    @AfterEach
    void end() {
        open.forEach(call -> call.cancel(false));
        var _ = loop.shutdownGracefully();
    }

    private long fill(OpenCalls calls) {
        long bytes = 0;
        for (; calls.hasRoomFor(MIB); bytes += MIB) {
            open.add(calls.start(new CompletableFuture<>(), MIB, () -> {}));
        }
        return bytes;
    }

    @Test
    void theCallsOfAllClientsTakeAQuarterOfTheHeapAndEachClientMayHaveSome() {
        long quarter = Runtime.getRuntime().maxMemory() / 4;
        OpenCalls stalled = new OpenCalls(loop);

        assertThat(fill(stalled)).isBetween(quarter / 2, quarter);
        assertThat(fill(new OpenCalls(loop))).isEqualTo(MIB);

        open.forEach(call -> call.complete(null));
        assertThat(stalled.hasRoomFor(MIB)).isTrue();
        assertThat(fill(stalled)).isGreaterThan(quarter / 2);
    }
}
