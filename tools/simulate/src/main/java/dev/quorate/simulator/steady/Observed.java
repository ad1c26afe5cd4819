package dev.quorate.simulator.steady;

import dev.quorate.core.message.Message;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Verified;
import dev.quorate.simulator.byzantine.Adversary;
import dev.quorate.simulator.byzantine.Behaviour;
import dev.quorate.simulator.byzantine.Outgoing;
import java.util.List;
import java.util.OptionalLong;

/** Reports each time that a behaviour departs from the protocol. An attack that never does so proves nothing. */
record Observed(Behaviour behaviour, Runnable onAct) implements Behaviour {
    @Override
    public List<Outgoing> send(Outgoing original, Adversary adversary) {
        return compare(behaviour.send(original, adversary), List.of(original));
    }

    @Override
    public OptionalLong delayNanos(Verified<? extends Message> message, Peer from, Adversary adversary) {
        return compare(behaviour.delayNanos(message, from, adversary), OptionalLong.of(0));
    }

    @Override
    public List<Outgoing> received(Verified<? extends Message> message, Adversary adversary) {
        return compare(behaviour.received(message, adversary), List.of());
    }

    @Override
    public List<Verified<? extends Message>> hear(Verified<? extends Message> message, Adversary adversary) {
        return compare(behaviour.hear(message, adversary), List.of(message));
    }

    @Override
    public List<Outgoing> idle(Adversary adversary) {
        return compare(behaviour.idle(adversary), List.of());
    }

    private <T> T compare(T done, T correct) {
        if (!done.equals(correct)) {
            onAct.run();
        }
        return done;
    }
}
