package dev.quorate.transport.channel;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.quorate.junit.ports.Ports;
import dev.quorate.testing.Patience;
import dev.quorate.transport.thread.IoThreads;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import java.net.InetAddress;
import java.net.Socket;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class QuietSocketsTest {
    @Test
    void failuresThatNoHandlerTakesAreLoggedAtABoundedRate() throws Exception {
        Patience.eventually().until(() -> LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME) instanceof Logger);
        Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        root.addAppender(log);
        EventLoopGroup loop = IoThreads.eventLoops("quiet-sockets", 1);
        RuntimeException failure = new IllegalStateException("on purpose");
        BlockingQueue<Channel> accepted = new LinkedBlockingQueue<>();
        int port = Ports.next();
        try {
            Channel server = QuietSockets.server(loop, channel -> {
                        accepted.add(channel);
                        throw failure;
                    })
                    .bind(InetAddress.getLoopbackAddress(), port)
                    .sync()
                    .channel();
            for (int i = 0; i < 20; i++) {
                try (Socket stranger = new Socket(InetAddress.getLoopbackAddress(), port)) {
                    assertThat(stranger.getInputStream().read()).isEqualTo(-1);
                }
                accepted.take().pipeline().fireExceptionCaught(failure);
            }
            for (int i = 0; i < 20; i++) {
                server.pipeline().fireExceptionCaught(failure);
            }
        } finally {
            loop.shutdownGracefully(0, 1, TimeUnit.MINUTES).sync();
            root.detachAppender(log);
        }

        assertThat(log.list)
                .filteredOn(line -> line.getLevel().equals(Level.WARN)
                        && line.getThreadName().startsWith("quiet-sockets"))
                .hasSizeBetween(1, 10);
    }
}
