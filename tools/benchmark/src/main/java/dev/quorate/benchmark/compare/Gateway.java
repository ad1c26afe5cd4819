package dev.quorate.benchmark.compare;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.quorate.crypto.Bytes;
import dev.quorate.sample.kv.cli.Main;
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
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A process of {@code kv gateway}, and its callers. Like etcd's, they share one event loop. Each call in flight has a connection of its own. */
final class Gateway implements AutoCloseable {
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Deque<Caller> idle = new ArrayDeque<>();
    private final GatewayProcess process;
    private final String head;

    Gateway(Path folder) throws IOException {
        process = new GatewayProcess(Main.class, folder);
        head = "POST /bytes/get HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nAuthorization: Bearer "
                + process.token() + "\r\nContent-Length: ";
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
                    .connect(KvFolder.HOST, process.port());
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
        process.close();
        var _ = loop.shutdownGracefully();
    }
}
