package dev.quorate.core.smr.policy.stripe;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Stripe;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.smr.Readings;
import dev.quorate.core.smr.policy.link.InTransit;
import dev.quorate.core.smr.policy.link.Sources;
import dev.quorate.core.smr.policy.link.Throughput;
import dev.quorate.core.wire.Verified;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Passes this backup's stripes on to the other backups, one for each position. The next primary's stripes wait until its view has come.
 *
 * <p>Relaying multiplies what the primary sends, and the votes that could replace a faulty primary queue behind it. So each link has a
 * budget of bytes {@linkplain InTransit in transit}: what it has lately carried in two {@code clientRetryMillis}, or the floor for one.
 *
 * <p>Bound: a {@link ProposalBuffer} with two views.
 */
public final class Relay {
    /** By then a peer has got the proposal in another way. */
    private static final int TIMEOUTS_TO_KEEP = 3;

    private record Kept(Verified<Stripe> stripe, long sinceTick) {}

    private record Sent(long mark, int bytes) {}

    private final class Link {
        private final ReplicaId peer;
        private final Throughput delivered = new Throughput(config.limits(), config.n());
        private final Deque<Sent> unconfirmed = new ArrayDeque<>();
        private long bytesInTransit;
        private SequenceNumber last = SequenceNumber.ZERO;

        private Link(ReplicaId peer) {
            this.peer = peer;
        }

        private void confirm() {
            while (!unconfirmed.isEmpty()
                    && peers.inTransit().hasAnswered(peer, unconfirmed.element().mark())) {
                int bytes = unconfirmed.remove().bytes();
                bytesInTransit -= bytes;
                delivered.add(bytes);
            }
        }

        private void sendWaiting() {
            for (Kept next : kept.in(view).tailMap(last, false).values()) {
                long mark = peers.inTransit().mark(peer);
                if (bytesInTransit >= Math.max(retryTicks * delivered.floorPerTick(), delivered.recentBytes() / 2)) {
                    return;
                }
                effects.add(new Effect.Send(peer, next.stripe()));
                last = next.stripe().message().sequenceNumber();
                unconfirmed.add(new Sent(mark, next.stripe().frame().length()));
                bytesInTransit += next.stripe().frame().length();
            }
        }
    }

    private final ClusterConfig config;
    private final ReplicaId self;
    private final Readings readings;
    private final Sources peers;
    private final Supplier<View> presentView;
    private final Effects effects;
    private final long retryTicks;
    private final long ticksToKeep;
    private final ProposalBuffer<Kept> kept;
    /** Empty until the first stripe. */
    private final Map<ReplicaId, Link> links = new TreeMap<>();

    private View view = View.ZERO;

    public Relay(
            ClusterConfig config,
            ReplicaId self,
            Readings readings,
            Sources peers,
            Supplier<View> presentView,
            Effects effects) {
        Limits limits = config.limits();
        this.config = config;
        this.self = self;
        this.readings = readings;
        this.peers = peers;
        this.presentView = presentView;
        this.effects = effects;
        this.retryTicks = Math.max(1, limits.ticks(Limit.CLIENT_RETRY));
        this.ticksToKeep = TIMEOUTS_TO_KEEP * Math.max(1, limits.ticks(Limit.VIEW_TIMEOUT));
        this.kept = new ProposalBuffer<>(limits, held -> held.stripe().message().proposalBytes(), evicted -> {});
    }

    /** A stripe has arrived. Those of other relays are only for {@link ProposalAssembler}. */
    public void onStripe(Verified<Stripe> received) {
        Stripe stripe = received.message();
        if (received.isForwarded() || !stripe.relay(config.n()).equals(self)) {
            return;
        }
        if (stripe.view().equals(presentView.get())
                || stripe.view().equals(presentView.get().next())) {
            kept.putIfAbsent(ProposalId.of(stripe), new Kept(received, readings.ticks()));
            peers.all().forEach(peer -> serve(links.computeIfAbsent(peer, Link::new)));
        } else {
            effects.reject(RejectionReason.WRONG_VIEW, received);
        }
    }

    /** A peer has answered a probe. */
    public void onAnswer(ReplicaId peer) {
        Optional.ofNullable(links.get(peer)).ifPresent(this::serve);
    }

    /** A status interval has passed. */
    public void onTick() {
        kept.in(view).values().removeIf(held -> readings.ticks() - held.sinceTick() > ticksToKeep);
        for (Link link : links.values()) {
            link.delivered.onTick();
            serve(link);
        }
    }

    private void serve(Link link) {
        if (!view.equals(presentView.get())) {
            view = presentView.get();
            kept.evictBelow(view.number());
            links.values().forEach(each -> each.last = SequenceNumber.ZERO);
        }
        link.confirm();
        if (!peers.isPrimary().test(link.peer) && peers.isConnected().test(link.peer)) {
            link.sendWaiting();
        }
    }
}
