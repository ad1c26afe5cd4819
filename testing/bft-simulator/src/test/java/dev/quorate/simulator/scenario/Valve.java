package dev.quorate.simulator.scenario;

import dev.quorate.core.message.Message;
import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.network.Packet;
import dev.quorate.simulator.network.SimNetwork;
import java.util.ArrayDeque;
import java.util.Deque;

/** Intercepts the messages of a {@link Flow}, and drops them or holds them back. */
public final class Valve {
    private record Held(Packet packet, Peer to) {}

    private final SimNetwork network;
    private final Flow flow;
    private final boolean keeps;
    private final Deque<Held> held = new ArrayDeque<>();
    private boolean open;
    private int stopped;

    Valve(SimNetwork network, Flow flow, boolean keeps) {
        this.network = network;
        this.flow = flow;
        this.keeps = keeps;
    }

    /** Whether it takes the packet. */
    boolean takes(Packet packet, Peer to, Message message) {
        if (open || !flow.includes(packet.from(), to, message)) {
            return false;
        }
        stopped++;
        if (keeps) {
            held.add(new Held(packet, to));
        } else {
            network.lose(packet, to, "the scenario says so");
        }
        return true;
    }

    /** Returns the number of messages intercepted so far. */
    public int stopped() {
        return stopped;
    }

    /** Releases the held messages, and stops intercepting. */
    public void open() {
        open = true;
        releaseNow();
    }

    /** Releases the messages held so far, but keeps intercepting later ones. */
    public void releaseNow() {
        for (Held next = held.poll(); next != null; next = held.poll()) {
            network.transmit(next.packet, next.to);
        }
    }
}
