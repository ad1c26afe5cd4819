package dev.quorate.simulator.byzantine;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Answer;
import dev.quorate.core.message.AnswerPart;
import dev.quorate.core.message.BackupPart;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.BatchBody;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Commit;
import dev.quorate.core.message.Committed;
import dev.quorate.core.message.CrossCheck;
import dev.quorate.core.message.FetchBatch;
import dev.quorate.core.message.FetchCommitted;
import dev.quorate.core.message.FetchLog;
import dev.quorate.core.message.FetchState;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinAccept;
import dev.quorate.core.message.MinBegin;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinNewView;
import dev.quorate.core.message.MinPast;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinStarts;
import dev.quorate.core.message.MinStatus;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.message.NewView;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.message.ProofReply;
import dev.quorate.core.message.ReadReply;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.ReqCheckpoint;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.Results;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StatePart;
import dev.quorate.core.message.Status;
import dev.quorate.core.message.Stripe;
import dev.quorate.core.message.ViewChange;
import dev.quorate.core.message.WatchReply;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.simulator.kernel.Randomness;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** False values for the fields of a message. */
final class Mutations {
    private Mutations() {}

    /** The time in a proposal, so that another batch does not give itself away by it. */
    static long timeOf(Optional<Batch> proposed) {
        return proposed.map(batch -> batch.values().timeMillis()).orElse(0L);
    }

    /** A copy of a message in another replica's name. */
    static Message rename(Message message, ReplicaId sender) {
        if (message instanceof PrePrepare p) {
            return new PrePrepare(sender, p.view(), p.sequenceNumber(), p.digest(), p.batch());
        } else if (message instanceof Prepare p) {
            return new Prepare(sender, p.view(), p.sequenceNumber(), p.digest());
        } else if (message instanceof Commit c) {
            return new Commit(sender, c.view(), c.sequenceNumber(), c.digest());
        } else if (message instanceof Checkpoint c) {
            return new Checkpoint(sender, c.sequenceNumber(), c.root(), c.streams(), c.next());
        } else if (message instanceof Handover h) {
            return new Handover(sender, h.certificate(), h.configuration());
        } else if (message instanceof Status s) {
            return new Status(sender, s.view(), s.waiting(), s.stable(), s.executed());
        } else if (message instanceof Rejoin r) {
            return new Rejoin(sender, r.incarnation(), r.replaces(), r.nonce(), r.usig());
        } else if (message instanceof ReqCheckpoint r) {
            return new ReqCheckpoint(sender, r.sequenceNumber());
        } else if (message instanceof ReqViewChange r) {
            return new ReqViewChange(sender, r.view());
        } else if (message instanceof ViewChange v) {
            return new ViewChange(sender, v.view(), v.stable(), v.prepared());
        } else if (message instanceof NewView v) {
            return new NewView(sender, v.view(), v.viewChanges(), v.proposals());
        } else if (message instanceof Committed c) {
            return new Committed(sender, c.from(), c.digests());
        } else if (message instanceof FetchCommitted f) {
            return new FetchCommitted(sender, f.after());
        } else if (message instanceof FetchBatch f) {
            return new FetchBatch(sender, f.sequenceNumber(), f.digest());
        } else if (message instanceof BatchBody b) {
            return new BatchBody(sender, b.sequenceNumber(), b.batch());
        } else if (message instanceof FetchState f) {
            return new FetchState(sender, f.sequenceNumber(), f.part(), f.nodes());
        } else if (message instanceof StatePart p) {
            return new StatePart(sender, p.sequenceNumber(), p.part(), p.content(), p.nodes());
        } else if (message instanceof Reply r) {
            return new Reply(sender, r.view(), r.request(), r.answer());
        } else if (message instanceof ReadReply r) {
            return new ReadReply(sender, r.read(), r.stamp(), r.answer());
        } else if (message instanceof ProofReply p) {
            return new ProofReply(sender, p.fetch(), p.result());
        } else if (message instanceof WatchReply w) {
            return new WatchReply(sender, w.watch(), w.content());
        } else if (message instanceof AnswerPart p) {
            return new AnswerPart(sender, p.answer(), p.offset(), p.content());
        } else if (message instanceof BackupPart p) {
            return new BackupPart(sender, p.fetch(), p.isBusy(), p.content(), p.handovers());
        } else if (message instanceof Stable s) {
            return new Stable(sender, s.certificate());
        } else if (message instanceof MinPrepare p) {
            return new MinPrepare(sender, p.view(), p.sequenceNumber(), p.digest(), p.newView(), p.batch());
        } else if (message instanceof MinCommit c) {
            return new MinCommit(sender, c.prepare(), c.prepareUi());
        } else if (message instanceof MinViewChange v) {
            return new MinViewChange(sender, v.view());
        } else if (message instanceof MinNewView v) {
            return new MinNewView(sender, v.view(), v.low(), v.left());
        } else if (message instanceof MinAccept a) {
            return new MinAccept(sender, a.view(), a.beginning());
        } else if (message instanceof MinBegin b) {
            return new MinBegin(sender, b.beginning(), b.accepts());
        } else if (message instanceof MinStarts s) {
            return new MinStarts(sender, s.certificate());
        } else if (message instanceof MinPast p) {
            return new MinPast(sender, p.said());
        } else if (message instanceof MinStatus s) {
            return new MinStatus(sender, s.view(), s.waiting(), s.stable(), s.executed(), s.handled());
        } else if (message instanceof Results r) {
            return new Results(sender, r.sequenceNumber(), r.digest());
        } else if (message instanceof Stripe s) {
            return new Stripe(sender, s.view(), s.sequenceNumber(), s.proposalBytes(), s.index(), s.data());
        } else if (message instanceof FetchLog f) {
            return new FetchLog(sender, f.of(), f.from());
        } else if (message instanceof CrossCheck c) {
            return new CrossCheck(
                    sender,
                    c.declarations(),
                    c.first(),
                    c.batches(),
                    c.differing(),
                    c.calls(),
                    c.writes(),
                    c.unheard(),
                    c.clock());
        }
        throw new IllegalArgumentException("no rule for " + message.type());
    }

    static SequenceNumber near(SequenceNumber at, Randomness random) {
        return switch (random.below(6)) {
            case 0 -> new SequenceNumber(Long.MAX_VALUE - random.below(2));
            case 1 -> SequenceNumber.ZERO;
            case 2 -> new SequenceNumber(Math.max(0, at.value() - random.between(1, 20)));
            default ->
                new SequenceNumber(Math.addExact(Math.min(at.value(), Long.MAX_VALUE / 2), random.between(1, 20)));
        };
    }

    static View near(View view, Randomness random) {
        return switch (random.below(6)) {
            case 0 -> new View(Long.MAX_VALUE - random.below(2));
            case 1 -> View.ZERO;
            case 2 -> view;
            default -> new View(Math.min(view.number(), Long.MAX_VALUE / 2) + random.between(1, 8));
        };
    }

    static Digest digest(Randomness random) {
        byte[] bytes = new byte[Digest.LENGTH];
        random.nextBytes(bytes);
        return Digest.of(bytes);
    }

    /** A result that is not the right one, but might be. */
    static Result wrong(Answer right, Randomness random) {
        return wrong(right.whole().orElse(Result.ok(Bytes.EMPTY)), random);
    }

    /** A result that is not the right one, but might be. */
    static Result wrong(Result right, Randomness random) {
        if (random.chance(0.2)) {
            return Result.error(Result.Outcome.ofCode(1 + random.between(1, Result.Outcome.REFUSED.code() - 1)));
        }
        String[] plausible = {"0", "1", "2", "ok", "true", "false"};
        Result wrong =
                Result.ok(Bytes.wrap(plausible[random.below(plausible.length)].getBytes(StandardCharsets.US_ASCII)));
        return wrong.equals(right) ? Result.ok(Bytes.EMPTY) : wrong;
    }
}
