package dev.quorate.transport.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.InvocationException;
import dev.quorate.core.InvocationException.Reason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.View;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.client.ClientRules;
import dev.quorate.core.client.Failures;
import dev.quorate.core.client.protocol.ClientProtocol;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.runtime.ClientCore;
import dev.quorate.core.wire.MessageValidator;
import dev.quorate.core.wire.Sealer;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.PublicKey;
import dev.quorate.crypto.Signer;
import dev.quorate.testing.ClusterKeys;
import dev.quorate.transport.channel.Rejections;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class NettySessionTest {
    private final ClusterKeys keys = ClusterKeys.of(4, 1);
    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());

    @AfterEach
    void close() {
        loops.shutdownGracefully().awaitUninterruptibly();
    }

    /** A class that cannot be loaded, or memory that is used up, is an error, and its caller was left waiting. */
    @Test
    void whoeverWaitsIsToldOfAnyFailure() throws IOException {
        EventLoop loop = loops.next();
        NettySession driver = new NettySession(
                loop,
                loop,
                core(() -> {
                    throw new NoClassDefFoundError("a test says so");
                }),
                new Rejections("a test"));
        CompletableFuture<byte[]> result = new CompletableFuture<>();
        loop.execute(() -> driver.invoke(Request.Kind.OPERATION, Bytes.EMPTY, result));
        assertFailed(result);
        CompletableFuture<byte[]> next = new CompletableFuture<>();
        loop.execute(() -> driver.read(Bytes.EMPTY, false, next));
        assertFailed(next);
        CompletableFuture<ReplicaStatus> inspection = new CompletableFuture<>();
        loop.execute(() -> driver.inspect(new ReplicaId(0), inspection));
        assertFailed(inspection);
    }

    @Test
    void readsThatAreOrderedBehindAWriteShareItsSignature() throws Exception {
        EventLoop loop = loops.next();
        AtomicInteger signatures = new AtomicInteger();
        ClientCore core = core(signatures::incrementAndGet);
        openSession(core);
        signatures.set(0);
        NettySession session = new NettySession(loop, loop, core, new Rejections("a test"));

        CompletableFuture<Integer> counted = new CompletableFuture<>();

        loop.execute(() -> {
            session.invoke(Request.Kind.OPERATION, Bytes.EMPTY, new CompletableFuture<>());
            for (int read = 0; read < 8; read++) {
                session.read(Bytes.EMPTY, false, new CompletableFuture<>());
            }
            // Queued before any timer can be: a session that has waited for a while signs a probe, too.
            loop.execute(() -> counted.complete(signatures.get()));
        });

        assertThat(counted.get()).isEqualTo(1);
    }

    @Test
    void aCallThatHasFailedWhileTheLoopWasBlockedIsNotSent() throws Exception {
        EventLoop loop = loops.next();
        AtomicInteger signatures = new AtomicInteger();
        ClientCore core = core(signatures::incrementAndGet);
        openSession(core);
        signatures.set(0);
        NettySession session = new NettySession(loop, loop, core, new Rejections("a test"));

        loop.submit(() -> {
                    CompletableFuture<byte[]> result = new CompletableFuture<>();
                    session.invoke(Request.Kind.OPERATION, Bytes.EMPTY, result);
                    result.completeExceptionally(Failures.blocked(new Throwable()));
                })
                .get();

        assertThat(loop.submit(signatures::get).get()).isZero();
    }

    private void openSession(ClientCore core) {
        RequestId question = new RequestId(core.id(), 1, RequestId.QUESTION);
        Result usable = Result.ok(Bytes.wrap(ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(1)
                .putLong(System.currentTimeMillis())
                .array()));
        for (int replica = 0; replica < 4; replica++) {
            Reply answer = new Reply(new ReplicaId(replica), View.ZERO, question, usable);
            core.protocol()
                    .handle(
                            new ClientEvent.ReplyReceived(
                                    keys.replicaSealer(replica).seal(answer)),
                            // Or a slow machine would find the id stale, and ask again before it signs.
                            System.nanoTime() + Duration.ofHours(1).toNanos());
        }
    }

    private static void assertFailed(CompletableFuture<?> result) {
        assertThatThrownBy(result::join)
                .cause()
                .isInstanceOf(InvocationException.class)
                .hasMessageContaining("closed: reconnect")
                .hasRootCauseInstanceOf(NoClassDefFoundError.class)
                .satisfies(e -> assertThat(((InvocationException) e).reason()).isEqualTo(Reason.CLOSED));
    }

    private ClientCore core(Runnable onSigning) {
        ClusterConfig config = keys.config();
        ClientId id = new ClientId(0);
        Sealer sealer = new Sealer(config.clusterId(), 0, id.value(), new Signer() {
            @Override
            public PublicKey publicKey() {
                return config.clients().get(0).key();
            }

            @Override
            public byte[] sign(byte[] message) {
                onSigning.run();
                return new byte[64];
            }
        });
        return new ClientCore(
                id,
                MessageValidator.forClient(config, new ClientRules(config)),
                new ClientProtocol(config, id, 1, sealer),
                sealer);
    }
}
