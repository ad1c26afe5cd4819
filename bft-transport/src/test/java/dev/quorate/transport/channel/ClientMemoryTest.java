package dev.quorate.transport.channel;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.crypto.Bytes;
import dev.quorate.transport.channel.TransportLimits.ChannelLimits;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

/** The bounds of each connection let one client with many connections fill the memory. */
class ClientMemoryTest {
    private final ClientMemory memory = new ClientMemory(100);
    private final MemoryBudget one = memory.of(new ClientId(1));
    private final MemoryBudget other = memory.of(new ClientId(2));

    @Test
    void aClientMayHaveAsMuchAsItLeavesFree() {
        assertThat(one.tryAcquire(51)).isFalse();
        assertThat(one.tryAcquire(50)).isTrue();
        assertThat(one.tryAcquire(1)).isFalse();
        assertThat(other.tryAcquire(26)).isFalse();
        assertThat(other.tryAcquire(25)).isTrue();
        one.release(50);
        assertThat(other.tryAcquire(25)).isTrue();
    }

    @Test
    void aClientHasOneShareHoweverManyConnections() {
        assertThat(one.tryAcquire(50)).isTrue();
        assertThat(memory.of(new ClientId(1)).tryAcquire(1)).isFalse();
    }

    @Test
    void aFrameOverBudgetIsSkippedAndTheNextOneIsNot() {
        EmbeddedChannel channel = receiving();
        channel.writeInbound(Unpooled.buffer().writeInt(60).writeBytes(new byte[30]));
        channel.writeInbound(Unpooled.buffer().writeBytes(new byte[30]).writeInt(50));
        channel.writeInbound(Unpooled.buffer().writeBytes(new byte[50]));
        assertThat((Bytes) channel.readInbound()).isEqualTo(Bytes.wrap(new byte[50]));
        assertThat(channel.inboundMessages()).isEmpty();
        // Until its receiver gives it back.
        assertThat(one.tryAcquire(1)).isFalse();
        channel.finish();
        assertThat(one.tryAcquire(1)).isFalse();
    }

    @Test
    void aPartialFrameCountsAgainstTheBudgetUntilTheConnectionEnds() {
        EmbeddedChannel channel = receiving();
        channel.writeInbound(Unpooled.buffer().writeInt(50).writeByte(1));
        channel.writeInbound(Unpooled.buffer().writeByte(1));
        assertThat(one.tryAcquire(1)).isFalse();
        channel.finish();
        assertThat(one.tryAcquire(50)).isTrue();
    }

    @Test
    void queuedFramesCountAgainstTheBudget() {
        EmbeddedChannel channel = new EmbeddedChannel();
        Outbox outbox = outbox(channel);
        assertThat(outbox.offer(Bytes.wrap(new byte[46]))).isTrue();
        assertThat(outbox.offer(Bytes.wrap(new byte[1]))).isFalse();
        outbox.flush();
        channel.runPendingTasks();
        channel.releaseOutbound();
        assertThat(outbox.offer(Bytes.wrap(new byte[46]))).isTrue();
        outbox.close();
        assertThat(outbox.offer(Bytes.wrap(new byte[46]))).isTrue();
        assertThat(one.tryAcquire(50)).isTrue();
    }

    private EmbeddedChannel receiving() {
        FrameDecoder decoder = new FrameDecoder(1);
        decoder.allow(100, 100, one);
        return new EmbeddedChannel(decoder);
    }

    private Outbox outbox(EmbeddedChannel channel) {
        return new Outbox(channel, new ChannelLimits(0, 0, 100, 100, 1000, 0, 0), new Traffic(), one);
    }
}
