package dev.quorate.benchmark.compare;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.quorate.crypto.Bytes;
import dev.quorate.sample.kv.cli.Main;
import dev.quorate.sample.kv.cli.local.Children;
import dev.quorate.sample.kv.cli.local.FreePorts;
import dev.quorate.sample.kv.cli.local.ReplicaProcess;
import dev.quorate.sample.kv.cli.shared.KvFolder;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A process of {@code kv gateway}, and its callers. Like etcd's, they share one event loop. Each call in flight has a connection of its own. */
final class Gateway implements AutoCloseable {
    /** As in the {@code kv} script. */
    private static final List<String> INLINING =
            List.of("-XX:MaxInlineLevel=15", "-XX:InlineSmallCode=2500", "-XX:FreqInlineSize=325");

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Deque<Caller> idle = new ArrayDeque<>();
    private final int port = FreePorts.find(1).getFirst();
    private final Process process;
    private final String head;

    Gateway(Path folder) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ReplicaProcess.SCRIPT_OPTIONS);
        command.addAll(INLINING);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Main.class.getName()));
        command.addAll(List.of("gateway", folder.toString(), "--http", String.valueOf(port)));
        Path log = folder.resolve("gateway.log");
        process = Children.start(new ProcessBuilder(command).redirectError(log.toFile()));
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly, "end-gateway"));
        if (process.inputReader().lines().noneMatch(line -> line.startsWith("The gateway listens"))) {
            throw new IOException("the gateway has not started: " + Files.readString(log));
        }
        head = "POST /bytes/get HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nAuthorization: Bearer "
                + Files.readString(folder.resolve("gateway.token")).strip() + "\r\nContent-Length: ";
    }

    CompletableFuture<Optional<Bytes>> get(byte[] key) {
        String body = "{\"key\":\"" + Base64.getEncoder().encodeToString(key) + "\"}";
        byte[] request = (head + body.length() + "\r\n\r\n" + body).getBytes(US_ASCII);
        CompletableFuture<String> answer = new CompletableFuture<>();
        loop.execute(() -> (idle.isEmpty() ? new Caller() : idle.pop()).send(request, answer));
        return answer.thenApply(json -> Optional.of(
                Bytes.wrap(Base64.getDecoder().decode(json.substring(json.indexOf('"') + 1, json.lastIndexOf('"'))))));
    }

    /** One connection. Confined to the event loop. */
    private final class Caller extends SimpleChannelInboundHandler<FullHttpResponse> {
        private Channel channel;
        private CompletableFuture<String> answer;

        void send(byte[] request, CompletableFuture<String> next) {
            answer = next;
            if (channel != null) {
                var _ = channel.writeAndFlush(Unpooled.wrappedBuffer(request));
                return;
            }
            var connecting = new Bootstrap()
                    .group(loop)
                    .channel(NioSocketChannel.class)
                    .handler(this)
                    .connect(KvFolder.HOST, port);
            channel = connecting.channel();
            channel.pipeline().addFirst(new HttpResponseDecoder(), new HttpObjectAggregator(1 << 16));
            var _ = connecting.addListener(_ -> send(request, next));
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpResponse response) {
            String body = response.content().toString(US_ASCII);
            idle.push(this);
            if (response.status().equals(HttpResponseStatus.OK)) {
                answer.complete(body);
            } else {
                answer.completeExceptionally(new IOException("the gateway has answered " + body));
            }
        }

        @Override
        public void channelUnregistered(ChannelHandlerContext context) {
            idle.remove(this);
            answer.completeExceptionally(new IOException("the connection to the gateway has closed"));
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
        var _ = loop.shutdownGracefully();
    }
}
