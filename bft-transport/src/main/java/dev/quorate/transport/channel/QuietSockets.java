package dev.quorate.transport.channel;

import dev.quorate.core.service.LogText;
import dev.quorate.transport.thread.LogThrottle;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.DefaultChannelPipeline;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sockets whose unhandled failures are logged at a bounded rate. Netty would log each one with its stack. A last handler cannot prevent that, because
 * a closed channel has lost its handlers, and a step of TLS on another thread may fail afterwards.
 */
public final class QuietSockets {
    static final ChannelFactory<Channel> DIALLED = Connected::new;

    private static final ChannelFactory<Listening> LISTENING = Listening::new;
    private static final Logger LOG = LoggerFactory.getLogger(QuietSockets.class);
    private static final LogThrottle THROTTLE = new LogThrottle();

    private QuietSockets() {}

    /** A server that calls {@code accept} to prepare each new connection, on that connection's event loop. */
    public static ServerBootstrap server(EventLoopGroup loops, Consumer<SocketChannel> accept) {
        return new ServerBootstrap()
                .group(loops)
                .channelFactory(LISTENING)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        accept.accept(channel);
                    }

                    @Override
                    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                        log(context.channel(), cause);
                        Channels.ignore(context.close());
                    }
                });
    }

    private static void log(Channel channel, Throwable cause) {
        if (channel.isOpen() || cause instanceof Error) {
            THROTTLE.log(left -> LOG.warn("The socket {} has failed{}", channel, left, LogText.of(cause)));
        } else {
            LOG.debug("The closed socket {} has failed", channel, cause);
        }
    }

    private static final class Pipeline extends DefaultChannelPipeline {
        Pipeline(Channel channel) {
            super(channel);
        }

        @Override
        protected void onUnhandledInboundException(Throwable cause) {
            log(channel(), cause);
        }
    }

    private static final class Listening extends NioServerSocketChannel {
        @Override
        protected DefaultChannelPipeline newChannelPipeline() {
            return new Pipeline(this);
        }

        @Override
        protected int doReadMessages(List<Object> accepted) throws IOException {
            java.nio.channels.SocketChannel socket = javaChannel().accept();
            if (socket == null) {
                return 0;
            }
            try {
                accepted.add(new Connected(this, socket));
                return 1;
            } catch (RuntimeException | Error e) {
                socket.close();
                log(this, e); // If it were thrown, Netty would stop listening.
                return 0;
            }
        }
    }

    private static final class Connected extends NioSocketChannel {
        Connected() {}

        Connected(Channel listening, java.nio.channels.SocketChannel socket) {
            super(listening, socket);
        }

        @Override
        protected DefaultChannelPipeline newChannelPipeline() {
            return new Pipeline(this);
        }
    }
}
