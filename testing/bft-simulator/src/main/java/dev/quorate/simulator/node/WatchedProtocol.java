package dev.quorate.simulator.node;

import dev.quorate.core.Trouble;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.core.smr.ReplicaProtocol;
import dev.quorate.core.smr.Voting;
import java.util.List;
import java.util.Optional;

/** A replica's protocol, whose events go through the {@link EpochRun} that the replica is in. */
record WatchedProtocol(ReplicaProtocol protocol, SimReplica replica) implements ReplicaProtocol {
    @Override
    public List<Effect> handle(Event event) {
        return replica.epoch().orElseThrow().handle(protocol, event);
    }

    @Override
    public ProtocolStatus status() {
        return protocol.status();
    }

    @Override
    public Voting voting() {
        return protocol.voting();
    }

    @Override
    public boolean isSurplus(Prepare claimed) {
        return protocol.isSurplus(claimed);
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
