package dev.quorate.core.smr.policy.stripe;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.Stripe;
import dev.quorate.core.smr.policy.link.Throughput;
import dev.quorate.core.wire.MessageValidator;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * Restores proposals from their stripes, and validates them like whole ones. Thread-safe; the thread that brings the last stripe decodes,
 * and holds no lock meanwhile.
 *
 * <p>A proposal keeps the place of this replica's own stripe in the primary's channel, so later messages wait for it. If they overtook
 * it, the protocol would take it for lost and fetch it. They wait for a quarter of the view timeout at most, plus the time in which the
 * thinnest uplink relays the stripe.
 *
 * <p>Bound: a {@link ProposalBuffer} with the present view and its two neighbours. The host bounds the messages that wait.
 */
public final class ProposalAssembler {

    /** Where restored proposals go. It must not block. */
    @FunctionalInterface
    public interface Receiver {
        /** {@code last} has completed a proposal. Only a faulty primary makes one that is rejected. */
        void onRestored(Verified<Stripe> last, Validation proposal);
    }

    private enum Phase {
        COLLECTING,
        DECODING,
        RESTORED,
        /** Delivered or evicted. Further stripes are ignored. */
        DONE
    }

    private static final class Assembly {
        private final ReplicaId primary;
        private final View view;
        private final int bytes;
        private final SortedMap<Integer, byte[]> stripes = new TreeMap<>();
        /** The deliveries of the messages that follow it in the primary's channel. */
        private final Deque<Runnable> followers = new ArrayDeque<>();

        private Phase phase = Phase.COLLECTING;
        private Optional<Runnable> delivery = Optional.empty();
        private long dueNanos;

        private Assembly(Stripe first) {
            this.primary = first.replica();
            this.view = first.view();
            this.bytes = first.proposalBytes();
        }
    }

    private record Complete(Assembly assembly, SortedMap<Integer, byte[]> stripes) {}

    private final ClusterConfig config;
    private final MessageValidator validator;
    private final LongSupplier clock;
    private final Receiver receiver;
    private final long floorPerTick;
    private final ProposalBuffer<Assembly> assemblies;
    /** For each primary, the proposals that hold a place in its channel. */
    private final Map<ReplicaId, Deque<Assembly>> channels = new TreeMap<>();

    private View view = View.ZERO;

    /** @param clock monotonic, in nanoseconds */
    public ProposalAssembler(ClusterConfig config, MessageValidator validator, LongSupplier clock, Receiver receiver) {
        this.config = config;
        this.validator = validator;
        this.clock = clock;
        this.receiver = receiver;
        this.floorPerTick = new Throughput(config.limits(), config.n()).floorPerTick();
        this.assemblies =
                new ProposalBuffer<>(config.limits(), held -> held.phase == Phase.DONE ? 0 : held.bytes, this::finish);
    }

    /** A valid message has come over a replica's channel. Runs its delivery, which must not block, when its turn has come. */
    public void onReceived(ReplicaId from, Verified<? extends Message> message, Runnable delivery) {
        if (message.message() instanceof Stripe) {
            Verified<Stripe> stripe = message.as(Stripe.class);
            Optional<Complete> complete = collect(stripe);
            Optional<Validation> restored = complete.map(it -> restore(stripe.message(), it.stripes()));
            // If decoding throws, the host treats the stripe as rejected, so it must not have been delivered yet.
            // It precedes the proposal because other backups are waiting for it to be relayed.
            delivery.run();
            restored.ifPresent(proposal -> onDecoded(complete.orElseThrow().assembly(), stripe, proposal));
        } else {
            deliverInTurn(from, delivery);
        }
    }

    /** The replica has left for this view, or entered it. Nobody relays for earlier views, so nothing waits for their proposals. */
    public synchronized void onView(View present) {
        view = present;
        assemblies.evictBelow(view.number() - 1);
        releaseOverdue();
    }

    /** Lets messages pass the proposals that are overdue. Those are still delivered if their stripes arrive. */
    public synchronized void releaseOverdue() {
        channels.values().forEach(this::advance);
    }

    private synchronized void deliverInTurn(ReplicaId from, Runnable delivery) {
        Assembly ahead = channel(from).peekLast();
        if (ahead == null) {
            delivery.run();
        } else {
            ahead.followers.add(delivery);
        }
    }

    /** Returns what to decode, if this stripe completes a proposal. */
    private synchronized Optional<Complete> collect(Verified<Stripe> received) {
        Stripe stripe = received.message();
        if (Math.abs(stripe.view().number() - view.number()) > 1) {
            return Optional.empty();
        }
        Assembly assembly = assemblies
                .putIfAbsent(ProposalId.of(stripe), new Assembly(stripe))
                .orElse(null);
        if (assembly == null || assembly.phase == Phase.DONE || assembly.bytes != stripe.proposalBytes()) {
            return Optional.empty();
        }
        if (!received.isForwarded() && !channel(assembly.primary).contains(assembly)) {
            assembly.dueNanos = clock.getAsLong() + patienceNanos(stripe);
            channel(assembly.primary).add(assembly);
        }
        if (assembly.phase == Phase.COLLECTING) {
            assembly.stripes.computeIfAbsent(
                    stripe.index(), first -> stripe.data().unsafeArray());
        }
        if (assembly.stripes.size() < Stripe.needed(config)) {
            return Optional.empty();
        }
        SortedMap<Integer, byte[]> enough = new TreeMap<>(assembly.stripes);
        assembly.stripes.clear();
        assembly.phase = Phase.DECODING;
        return Optional.of(new Complete(assembly, enough));
    }

    private long patienceNanos(Stripe stripe) {
        Limits limits = config.limits();
        Duration relaying = limits.period(Limit.STATUS_INTERVAL)
                .multipliedBy(stripe.data().length())
                .dividedBy(floorPerTick);
        return limits.period(Limit.VIEW_TIMEOUT).dividedBy(4).plus(relaying).toNanos();
    }

    private Validation restore(Stripe last, SortedMap<Integer, byte[]> stripes) {
        Bytes frame = ReedSolomon.decode(stripes, last.proposalBytes());
        Validation validation = validator.validate(frame, new Peer.OfReplica(last.replica()));
        if (validation instanceof Validation.Accepted accepted
                && !ProposalId.ofProposal(accepted.message().message()).equals(Optional.of(ProposalId.of(last)))) {
            return new Validation.Rejected(RejectionReason.MALFORMED, "stripes of another message than they name");
        }
        return validation;
    }

    private synchronized void onDecoded(Assembly assembly, Verified<Stripe> last, Validation proposal) {
        assembly.phase = Phase.RESTORED;
        assembly.delivery = Optional.of(() -> receiver.onRestored(last, proposal));
        if (channel(assembly.primary).contains(assembly)) {
            advance(channel(assembly.primary));
        } else {
            finish(assembly);
        }
    }

    private void advance(Deque<Assembly> channel) {
        for (Assembly first = channel.peek(); first != null; first = channel.peek()) {
            if (first.phase == Phase.RESTORED) {
                finish(first);
            } else if (first.view.compareTo(view) < 0 || clock.getAsLong() - first.dueNanos >= 0) {
                giveUpPlace(first);
            } else {
                return;
            }
        }
    }

    private void finish(Assembly assembly) {
        assembly.delivery.ifPresent(Runnable::run);
        assembly.delivery = Optional.empty();
        assembly.phase = Phase.DONE;
        giveUpPlace(assembly);
    }

    private void giveUpPlace(Assembly assembly) {
        channel(assembly.primary).remove(assembly);
        assembly.followers.forEach(Runnable::run);
        assembly.followers.clear();
    }

    private Deque<Assembly> channel(ReplicaId from) {
        return channels.computeIfAbsent(from, first -> new ArrayDeque<>());
    }
}
