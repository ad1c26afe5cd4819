package dev.quorate.simulator.byzantine;

import dev.quorate.core.message.Message;
import dev.quorate.core.message.Request;
import dev.quorate.core.wire.Verified;
import java.util.ArrayList;
import java.util.List;

/** Keeps some requests from its own protocol, and much later releases them to the other replicas. */
final class HoldRequests implements Behaviour {
    private static final int MOST_HELD = 64;

    private final List<Verified<? extends Message>> held = new ArrayList<>();

    @Override
    public List<Verified<? extends Message>> hear(Verified<? extends Message> message, Adversary adversary) {
        boolean holds = message.message() instanceof Request request
                && !request.id().isQuestion()
                && held.size() < MOST_HELD
                && adversary.random().chance(0.3);
        if (holds) {
            held.add(message);
        }
        return holds ? List.of() : List.of(message);
    }

    @Override
    public List<Outgoing> idle(Adversary adversary) {
        return held.isEmpty() || adversary.random().chance(0.7) ? List.of() : adversary.toOthers(held.remove(0));
    }
}
