package dev.quorate.simulator.byzantine;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Commit;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Digest;
import java.util.ArrayList;
import java.util.List;

/** Agrees with everybody: prepares and commits to each replica whatever that replica prepares or commits. */
final class VoteForAll implements Behaviour {
    @Override
    public List<Outgoing> received(Verified<? extends Message> message, Adversary adversary) {
        return switch (message.message()) {
            case Prepare p ->
                vote(new Peer.OfReplica(p.replica()), p.view(), p.sequenceNumber(), p.digest(), adversary);
            case Commit c -> vote(new Peer.OfReplica(c.replica()), c.view(), c.sequenceNumber(), c.digest(), adversary);
            case PrePrepare p ->
                adversary.others().stream()
                        .flatMap(other -> vote(other, p.view(), p.sequenceNumber(), p.digest(), adversary).stream())
                        .toList();
            default -> List.of();
        };
    }

    private static List<Outgoing> vote(Peer to, View view, SequenceNumber at, Digest digest, Adversary adversary) {
        List<Outgoing> votes = new ArrayList<>();
        if (!view.primary(adversary.config().n()).equals(adversary.self())) {
            votes.add(Outgoing.of(to, adversary.seal(new Prepare(adversary.self(), view, at, digest))));
        }
        votes.add(Outgoing.of(to, adversary.seal(new Commit(adversary.self(), view, at, digest))));
        return votes;
    }
}
