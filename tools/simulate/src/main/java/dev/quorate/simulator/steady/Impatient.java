package dev.quorate.simulator.steady;

import dev.quorate.core.Trouble;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.runtime.ReplicaCore;
import dev.quorate.core.smr.Carryover;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.core.smr.ReplicaProtocol;
import dev.quorate.core.smr.Voting;
import java.util.List;
import java.util.Optional;

/** A protocol that forgets who has ended the last epochs. As the primary, it therefore orders its own REJOIN at once, again and again. */
record Impatient(ReplicaProtocol protocol) implements ReplicaProtocol {
    /** The same replica with this fault. */
    public static ReplicaCore of(ReplicaCore core) {
        return new ReplicaCore(
                core.id(), core.validator(), new Impatient(core.protocol()), core.service(), core.sealer());
    }

    @Override
    public List<Effect> handle(Event event) {
        return protocol.handle(event instanceof Event.Recovered memory ? withoutEnds(memory) : event);
    }

    private static Event withoutEnds(Event.Recovered memory) {
        Carryover last = memory.carryover();
        return memory.with(new Carryover(last.timing(), last.chunks()));
    }

    @Override
    public ProtocolStatus status() {
        return protocol.status();
    }

    @Override
    public boolean isSurplus(Prepare claimed) {
        return protocol.isSurplus(claimed);
    }

    @Override
    public Voting voting() {
        return protocol.voting();
    }

    @Override
    public Optional<Trouble> trouble() {
        return protocol.trouble();
    }

    @Override
    public boolean hasResultsToReplay() {
        return protocol.hasResultsToReplay();
    }
}
