package dev.quorate.simulator.check.local;

import dev.quorate.core.Limit;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.message.ProposedValues;
import dev.quorate.core.message.Request;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Digest;
import dev.quorate.simulator.observation.Invariant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A replica votes only for a batch that it holds, with genuine requests, a plausible time and a prediction that it accepts (P2). */
final class BatchInvariants extends LocalInvariant {
    /** The batches whose prediction the service has refused, or has not judged yet. */
    private final Set<Digest> unapproved = new HashSet<>();
    /** The replica judges a time once, and may vote later. So the latest time that its clock has shown counts. */
    private long latestMillis;

    private boolean clockWentBack;

    @Override
    void began(Event.Recovered memory) {
        unapproved.clear();
        latestMillis = 0;
        clockWentBack = false;
    }

    @Override
    void handles(Event event) {
        clockWentBack |= run.clockMillis < latestMillis;
        latestMillis = Math.max(latestMillis, run.clockMillis);
        if (event instanceof Event.Judged judged && judged.accepted()) {
            unapproved.remove(judged.batch());
        }
    }

    @Override
    void applies(Effect effect) {
        if (effect instanceof Effect.Judge judge) {
            unapproved.add(judge.batch());
        }
    }

    @Override
    void sends(Verified<? extends Message> own, boolean isNew) {
        Message vote = own.message();
        Optional<Ballot> ballot = isNew ? Ballot.of(vote) : Optional.empty();
        if (ballot.isEmpty()) {
            return;
        }
        Optional<Knowledge.Held> held = run.knows.batch(ballot.get().digest());
        if (held.isEmpty()) {
            run.breaks(Invariant.HOLDS_THE_BATCH, "sends " + vote + " without having the batch");
            return;
        }
        for (Request request : held.get().batch().requests()) {
            if (run.facts.isForged(request)) {
                run.breaks(Invariant.NO_FORGERY, "sends " + vote + " for a batch with the forged " + request);
            }
        }
        if (vote instanceof Prepare || vote instanceof MinCommit) {
            flawOfValues(ballot.get(), held.get())
                    .filter(flaw -> !isSettled(ballot.get()))
                    .ifPresent(flaw -> run.breaks(Invariant.ACCEPTABLE_VALUES, "sends " + vote + ", but " + flaw));
        }
    }

    /** Whether the batch is committed, or had this replica's vote before a restart. */
    private boolean isSettled(Ballot ballot) {
        return run.knows.isRecovered(ballot) || run.knows.isCommitted(ballot.at(), ballot.digest());
    }

    private Optional<String> flawOfValues(Ballot ballot, Knowledge.Held held) {
        long skew = run.config.limits().get(Limit.MAX_CLOCK_SKEW);
        long time = held.batch().values().timeMillis();
        if (held.batch().values().equals(ProposedValues.NONE)) {
            return Optional.empty();
        } else if (time - latestMillis > skew) {
            return Optional.of("the batch's time is in the future");
        } else if (isProposedAgain(ballot)) {
            return Optional.empty();
        } else if (!clockWentBack && held.clockMillis() - time > skew) {
            return Optional.of("the batch's time was long past when it came");
        }
        return unapproved.contains(ballot.digest())
                ? Optional.of("its service has not accepted the prediction")
                : Optional.empty();
    }

    /** A vote of MinBFT may get its UI only after the replica has left the view. */
    private boolean isProposedAgain(Ballot ballot) {
        return run.epoch.beginnings.getOrDefault(ballot.view(), List.of()).stream()
                .anyMatch(
                        beginning -> Beginnings.demanded(beginning, ballot.at()).isPresent());
    }
}
