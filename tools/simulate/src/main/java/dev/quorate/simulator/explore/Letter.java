package dev.quorate.simulator.explore;

import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.wire.Verified;
import dev.quorate.simulator.byzantine.grammar.Subject;
import dev.quorate.simulator.network.Packet;

/**
 * A valid message on the channel of one sender.
 *
 * @param exact a hash of its sender and its bytes
 * @param print its {@linkplain Fingerprints fingerprint}
 */
record Letter(Packet packet, Verified<? extends Message> verified, Subject subject, long exact, long print) {
    static Letter of(Packet packet, Verified<? extends Message> verified) {
        return new Letter(
                packet,
                verified,
                Subject.of(verified.message()),
                Fingerprints.mix(Fingerprints.of(packet.frame()), packet.from().hashCode()),
                Fingerprints.of(verified));
    }

    MessageType type() {
        return verified.message().type();
    }
}
