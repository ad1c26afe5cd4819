package dev.quorate.transport.channel;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.wire.Peer;
import dev.quorate.testing.ClusterKeys;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.FixedLengthFrameDecoder;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** On virtual time. */
class KeepAliveTest {
    private static final int PERIOD_SECONDS = 1;

    private final EmbeddedChannel channel = new EmbeddedChannel();

    @BeforeEach
    void connect() throws IOException {
        channel.freezeTime();
        TransportLimits limits = TransportLimits.of(ClusterKeys.of(1, 1).config());
        Connection connection = new Connection(
                channel,
                new Peer.OfReplica(new ReplicaId(0)),
                0,
                limits.replica(),
                new Traffic(),
                MemoryBudget.BOUNDLESS);
        channel.pipeline()
                .addLast(new KeepAlive(
                        connection,
                        new Rejections("a test"),
                        Duration.ofSeconds(PERIOD_SECONDS),
                        Duration.ofSeconds(3)));
    }

    private void passPeriod() {
        channel.advanceTimeBy(PERIOD_SECONDS, TimeUnit.SECONDS);
        channel.runPendingTasks();
    }

    private void receive() {
        channel.writeInbound(Unpooled.wrappedBuffer(new byte[1]));
    }

    @Test
    void aPeerThatIsSilentForSeveralPeriodsIsDisconnected() {
        receive();
        for (int i = 0; i < 3; i++) {
            passPeriod();
            assertThat(channel.isOpen()).isTrue();
        }
        passPeriod();
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void aPeerIsNotSilentWhileOneRecordTricklesIn() {
        channel.pipeline().addFirst(new FixedLengthFrameDecoder(16 << 10));
        for (int i = 0; i < 10; i++) {
            receive();
            passPeriod();
        }

        assertThat(channel.inboundMessages()).isEmpty();
        assertThat(channel.isOpen()).isTrue();
    }

    /** A busy replica does not read for a while. What the peer says waits in the kernel meanwhile. */
    @Test
    void aPauseInReadingDoesNotCountAsThePeersSilence() {
        channel.config().setAutoRead(false);
        for (int i = 0; i < 10; i++) {
            passPeriod();
        }
        channel.config().setAutoRead(true);
        passPeriod();
        passPeriod();
        assertThat(channel.isOpen()).isTrue();
    }

    @Test
    void anIdleSenderSendsAnEmptyFrame() {
        for (int i = 0; i < 10; i++) {
            receive();
            boolean busy = i % 2 == 0;
            if (busy) {
                channel.writeOutbound(Unpooled.wrappedBuffer(new byte[7]));
            }
            passPeriod();
            ByteBuf sent = channel.readOutbound();
            assertThat(sent.readableBytes()).isEqualTo(busy ? 7 : Integer.BYTES);
            sent.release();
            ByteBuf more = channel.readOutbound();
            assertThat(more).isNull();
        }
        assertThat(channel.isOpen()).isTrue();
    }
}
