package dev.quorate.simulator.byzantine;

import dev.quorate.core.message.Message;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Verified;
import dev.quorate.simulator.kernel.Scheduler;
import dev.quorate.simulator.network.Packet;
import dev.quorate.simulator.network.SimNetwork;
import dev.quorate.simulator.node.Outbox;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;

/** Sends everything that a replica says through its behaviours, one after the other. */
public final class ByzantineOutbox implements Outbox {
    /** What one message may become at most: several behaviours of one chain may multiply messages. */
    private static final int MAX_FANOUT = 64;
    /** What it sends at most between two times that it is idle: a run has to end, however faulty a replica is. */
    private static final int MAX_FRAMES = 300;

    private final Scheduler scheduler;
    private final SimNetwork network;
    private final Adversary adversary;
    private final List<Behaviour> behaviours;
    private final Peer self;
    private final boolean isLimited;
    private int frames;
    private boolean isRetired;

    /**
     * @param running whether the replica is up; {@link Behaviour#idle} is asked for while it is
     * @param idleNanos about how often
     * @param isLimited false if the behaviours limit by themselves how much they send
     */
    public ByzantineOutbox(
            Scheduler scheduler,
            SimNetwork network,
            Adversary adversary,
            List<Behaviour> behaviours,
            BooleanSupplier running,
            long idleNanos,
            boolean isLimited) {
        this.isLimited = isLimited;
        this.scheduler = scheduler;
        this.network = network;
        this.adversary = adversary;
        this.behaviours = List.copyOf(behaviours);
        this.self = new Peer.OfReplica(adversary.self());
        idleLater(running, idleNanos);
    }

    /** Its epoch is long past: from now on it sends nothing out of the blue. */
    public void retire() {
        isRetired = true;
    }

    private void idleLater(BooleanSupplier running, long idleNanos) {
        scheduler.after(adversary.random().between(idleNanos / 2, idleNanos), () -> {
            if (isRetired) {
                return;
            }
            frames = 0;
            if (running.getAsBoolean()) {
                for (int i = 0; i < behaviours.size(); i++) {
                    emit(behaviours.get(i).idle(adversary), i + 1);
                }
            }
            idleLater(running, idleNanos);
        });
    }

    @Override
    public void send(Verified<? extends Message> message, List<Peer> to) {
        adversary.loot().add(message);
        for (Peer peer : to) {
            emit(List.of(Outgoing.of(peer, message)), 0);
        }
    }

    @Override
    public boolean takesWholeProposals() {
        return true;
    }

    @Override
    public OptionalLong delayNanos(Verified<? extends Message> message, Peer from) {
        long sum = 0;
        for (Behaviour behaviour : behaviours) {
            OptionalLong nanos = behaviour.delayNanos(message, from, adversary);
            if (nanos.isEmpty()) {
                return nanos;
            }
            sum += nanos.getAsLong();
        }
        return OptionalLong.of(sum);
    }

    @Override
    public List<Verified<? extends Message>> received(Verified<? extends Message> message) {
        adversary.loot().add(message);
        for (int i = 0; i < behaviours.size(); i++) {
            emit(behaviours.get(i).received(message, adversary), i + 1);
        }
        List<Verified<? extends Message>> heard = List.of(message);
        for (Behaviour behaviour : behaviours) {
            List<Verified<? extends Message>> next = new ArrayList<>();
            heard.forEach(one -> next.addAll(behaviour.hear(one, adversary)));
            heard = next;
        }
        List<Verified<? extends Message>> all = adversary.takeUnheard();
        all.addAll(heard);
        return all;
    }

    /** Sends, through the behaviours from {@code first} on. */
    private void emit(List<Outgoing> original, int first) {
        List<Outgoing> current = original;
        for (int i = first; i < behaviours.size() && !current.isEmpty(); i++) {
            List<Outgoing> next = new ArrayList<>();
            for (Outgoing outgoing : current) {
                next.addAll(behaviours.get(i).send(outgoing, adversary));
            }
            current = isLimited && next.size() > MAX_FANOUT ? next.subList(0, MAX_FANOUT) : next;
        }
        for (Outgoing outgoing : current) {
            if (!outgoing.to().equals(self) && (!isLimited || frames++ < MAX_FRAMES)) {
                Packet packet = new Packet(self, outgoing.frame());
                if (outgoing.delayNanos() == 0) {
                    network.send(packet, outgoing.to());
                } else {
                    scheduler.after(outgoing.delayNanos(), () -> network.send(packet, outgoing.to()));
                }
            }
        }
    }
}
