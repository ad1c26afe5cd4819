package dev.quorate.gateway.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limits;
import dev.quorate.gateway.Bank;
import dev.quorate.gateway.api.Api;
import dev.quorate.testing.Patience;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class ShortcutTest {
    enum Colour {
        RED
    }

    interface Shapes {
        Map<String, List<Long>> plain(Optional<String> text, byte[] bytes, int number);

        void takesRecord(List<Bank.Pair> pairs);

        Map<String, Bank.Pair> returnsRecord();

        Optional<Colour> returnsEnum();

        void declaresException() throws Bank.DeniedException;
    }

    @Test
    void aMethodIsPlainOnlyIfItNamesNoClassOfTheApplication() {
        assertThat(Api.of(Shapes.class).calls())
                .filteredOn(Api.Call::isPlain)
                .map(Api.Call::name)
                .containsExactly("plain");
    }

    @Test
    void onlyTheTinyPartsOfPlainCallsNeedNoWorker() {
        String large = "a".repeat(Shortcut.TINY_BYTES);

        assertThat(workersFor("balance", "{\"account\":\"ann\"}")).isZero();
        assertThat(workersFor("balance", "{\"account\":\"" + large + "\"}")).isOne();
        assertThat(workersFor("repeat_String_int", "{\"text\":\"a\",\"times\":" + large.length() + "}"))
                .isOne();
        assertThat(workersFor("transfer", "{\"transfer\":{\"from\":\"bank\",\"to\":\"ann\",\"cents\":1}}"))
                .isEqualTo(2);
    }

    private static int workersFor(String method, String body) {
        AtomicInteger tasks = new AtomicInteger();
        Shared shared = Shared.of(
                Bank.local(),
                Optional.empty(),
                List.of(Api.of(Bank.class).withOptionalKeys()),
                new Guard(List.of("secret"), List.of()),
                Capacity.of(Limits.defaults()),
                (bytes, task) -> {
                    tasks.incrementAndGet();
                    task.run();
                    return () -> {};
                });
        EmbeddedChannel channel = new EmbeddedChannel();
        Connection.serve(channel, shared);
        channel.writeInbound(Unpooled.copiedBuffer(
                "POST /Bank/" + method
                        + " HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer secret\r\nContent-Length: "
                        + body.length() + "\r\n\r\n" + body,
                UTF_8));
        channel.runPendingTasks();
        assertThat(channel.<ByteBuf>readOutbound().toString(UTF_8)).startsWith("HTTP/1.1 200");
        channel.finishAndReleaseAll();
        return tasks.get();
    }

    @Test
    void aLargeResultThatOvertakesTheStartOfItsCallIsStillReadByAWorker() {
        AtomicReference<Thread> worker = new AtomicReference<>();
        Shortcut shortcut = new Shortcut((bytes, task) -> {
            worker.set(new Thread(task));
            worker.get().start();
            return () -> {};
        });
        CompletableFuture<Void> result = new CompletableFuture<>();
        CompletableFuture<Thread> reader = new CompletableFuture<>();

        shortcut.start(0, () -> {
            shortcut.finish(Shortcut.TINY_BYTES + 1, () -> result.complete(null));
            Patience.eventually().until(() -> worker.get().getState() != Thread.State.RUNNABLE);
            var _ = result.thenRun(() -> reader.complete(Thread.currentThread()));
        });

        assertThat(reader.join()).isSameAs(worker.get());
    }
}
