package dev.quorate.transport.channel;

import dev.quorate.core.Epoch;
import dev.quorate.crypto.Bytes;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The last handler of a channel to a replica that has missed the change of its own key. It sends the HANDOVER that
 * ended the replica's epoch. The old key may be stolen, so all input is dropped, no later HANDOVER is sent, and each
 * key gets one such channel per second.
 */
final class LateReplicaHandler extends ChannelInboundHandlerAdapter {
    /** Time for the HANDOVER to arrive: closing at once could cut it off. */
    private static final long STAY_MILLIS = 1000;

    private final Outbox outbox;

    private LateReplicaHandler(Outbox outbox) {
        this.outbox = outbox;
    }

    /**
     * Replaces the handshake handler. Runs on the channel's event loop.
     *
     * @param epoch the epoch that the replica claims to be in
     * @return false if no HANDOVER is sent
     */
    static boolean begin(ChannelSetup setup, Channel channel, FormerKey key, long epoch) {
        Optional<Bytes> handover = setup.acceptor().endOf(epoch);
        if (handover.isEmpty()
                || Epoch.isBefore(key.lastEpoch(), epoch)
                || key.isBeingTold().getAndSet(true)) {
            return false;
        }
        Runnable end = () -> {
            Channels.close(channel);
            key.isBeingTold().set(false);
        };
        Channels.ignore(channel.eventLoop().schedule(end, STAY_MILLIS, TimeUnit.MILLISECONDS));
        Outbox outbox = new Outbox(channel, setup.limits().replica(), setup.traffic(), MemoryBudget.BOUNDLESS);
        channel.pipeline().replace(channel.pipeline().last(), "late", new LateReplicaHandler(outbox));
        if (!Channels.isDialled(channel)) {
            setup.hello().sendTo(channel);
        }
        outbox.offer(handover.get());
        outbox.flush();
        return true;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        // Dropped.
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        outbox.drain();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        Channels.close(ctx.channel());
    }
}
