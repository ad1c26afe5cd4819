package dev.quorate.simulator.node;

import dev.quorate.core.message.Message;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Verified;
import dev.quorate.simulator.network.Packet;
import dev.quorate.simulator.network.SimNetwork;
import java.util.List;
import java.util.OptionalLong;

/** Where a replica's messages leave it. A faulty replica has another one than a correct replica. */
public interface Outbox {
    /** What a correct replica has: its messages go straight to the network. */
    static Outbox direct(SimNetwork network, Peer self) {
        return (message, to) -> {
            Packet packet = new Packet(self, message.frame());
            for (Peer peer : to) {
                network.send(packet, peer);
            }
        };
    }

    /** Sends to each of these peers. */
    void send(Verified<? extends Message> message, List<Peer> to);

    /** Whether it gets each proposal of its replica whole, in place of a stripe, so that it can lie about the content. */
    default boolean takesWholeProposals() {
        return false;
    }

    /** How long a valid message waits before {@link #received} gets it; empty if the replica ignores it. */
    default OptionalLong delayNanos(Verified<? extends Message> message, Peer from) {
        return OptionalLong.of(0);
    }

    /** A valid message arrived, which a faulty replica may use. Returns what its protocol gets instead. */
    default List<Verified<? extends Message>> received(Verified<? extends Message> message) {
        return List.of(message);
    }
}
