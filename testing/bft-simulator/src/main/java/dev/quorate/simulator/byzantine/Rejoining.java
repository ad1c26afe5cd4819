package dev.quorate.simulator.byzantine;

import dev.quorate.core.View;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinStatus;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.Status;
import dev.quorate.core.runtime.Handovers;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.usig.UsigIdentity;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Asks to rejoin in one epoch after another, although it has lost nothing. That resets timers, and changes the primary. */
final class Rejoining implements Behaviour {
    private final boolean alsoAsPrimary;

    /** Of the epoch that the replica is in; null at first. */
    private Adversary current;

    private boolean isPrimary;
    /** A REJOIN that its own protocol has not got yet. */
    private Optional<Verified<Rejoin>> unheard = Optional.empty();

    /** @param alsoAsPrimary false if it rejoins only to become the primary */
    Rejoining(boolean alsoAsPrimary) {
        this.alsoAsPrimary = alsoAsPrimary;
    }

    @Override
    public List<Outgoing> send(Outgoing original, Adversary adversary) {
        original.as(Status.class).ifPresent(status -> enter(status.view(), adversary));
        original.as(MinStatus.class).ifPresent(status -> enter(status.view(), adversary));
        original.as(Handover.class).ifPresent(end -> adversary.renewUsigFor(Handovers.next(adversary.config(), end)));
        return List.of(original);
    }

    private void enter(View view, Adversary adversary) {
        isPrimary = view.primary(adversary.config().n()).equals(adversary.self());
    }

    @Override
    public List<Verified<? extends Message>> hear(Verified<? extends Message> message, Adversary adversary) {
        if (!adversary.equals(current)) {
            current = adversary;
            unheard = Optional.empty();
            enter(adversary.config().epoch().firstView(adversary.config().n()), adversary);
        }
        List<Verified<? extends Message>> all = new ArrayList<>(List.of(message));
        unheard.ifPresent(all::add);
        unheard = Optional.empty();
        return all;
    }

    @Override
    public List<Outgoing> idle(Adversary adversary) {
        // Its own protocol gets the REJOIN unvalidated, so the id has to be a member's, also after one has left.
        boolean isMember = adversary.config().hasReplica(adversary.self().value());
        if (!adversary.equals(current) || !isMember || (isPrimary && !alsoAsPrimary)) {
            return List.of();
        }
        Verified<Rejoin> rejoin = adversary.seal(rejoin(adversary));
        unheard = Optional.of(rejoin);
        return adversary.toOthers(rejoin);
    }

    /** In MinBFT it names the next generation of its USIG, but goes on with this one until the epoch has ended. */
    private static Rejoin rejoin(Adversary adversary) {
        Optional<UsigIdentity> usig = adversary.nextUsig();
        return new Rejoin(
                adversary.self(),
                usig.map(UsigIdentity::epoch).orElse(1L),
                0,
                Bytes.wrap(new byte[Rejoin.NONCE_BYTES]),
                usig.map(UsigIdentity::encode).orElse(Bytes.EMPTY));
    }
}
