package dev.quorate.simulator.check.local;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Committed;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.Read;
import dev.quorate.core.message.ReadReply;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.Results;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Digest;
import dev.quorate.simulator.observation.Invariant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A replica commits, executes and reports only what it has a proof for, and shows clients nothing that it could take back. */
final class ExecutionInvariants extends LocalInvariant {
    /** The last position that the service was given, or that of the state that it was given. */
    private SequenceNumber scheduled = SequenceNumber.ZERO;

    private SequenceNumber executed = SequenceNumber.ZERO;
    /** The positions below this one that were not executed yet are void, because a committed marker was. */
    private SequenceNumber afterVoid = SequenceNumber.ZERO;

    /** The highest position whose results it has sent to a client, in any run since it had its store. */
    private SequenceNumber acknowledged = SequenceNumber.ZERO;
    /** The positions with a RESULTS record. */
    private final Set<SequenceNumber> recorded = new HashSet<>();
    /** The results whose effects are being applied; empty during other events. */
    private Optional<Event.Executed> results = Optional.empty();

    private boolean hasReachedEnd;

    @Override
    void began(Event.Recovered memory) {
        scheduled = SequenceNumber.ZERO;
        executed = SequenceNumber.ZERO;
        afterVoid = SequenceNumber.ZERO;
        acknowledged = memory.hasLostStore() ? SequenceNumber.ZERO : acknowledged;
        recorded.clear();
        results = Optional.empty();
        hasReachedEnd = false;
    }

    @Override
    void handles(Event event) {
        results = Optional.empty();
        if (event instanceof Event.Executed done) {
            results = Optional.of(done);
            executed = done.sequenceNumber();
        } else if (event instanceof Event.StateInstalled installed) {
            executed = installed.sequenceNumber();
        }
    }

    @Override
    void receives(Verified<? extends Message> message, List<Statement> statements) {
        results = Optional.empty();
    }

    @Override
    void learns(Statement statement) {
        if (statement.message() instanceof Results record && !record.isOfWrites()) {
            recorded.add(record.sequenceNumber());
        }
    }

    @Override
    void reports(Notice notice) {
        if (notice instanceof Notice.Committed committed) {
            commits(committed.sequenceNumber(), committed.digest(), "commits ");
        } else if (notice instanceof Notice.BatchScheduled batch) {
            schedules(batch);
        }
    }

    private void commits(SequenceNumber at, Digest digest, String verb) {
        for (Knowledge.Decision decision : run.knows.decisions(at)) {
            if (decision.digest().equals(digest)) {
                decision.view().ifPresent(view -> run.commits(new Ballot(view, at, digest)));
                return;
            }
        }
        String what = verb + digest + " at " + at + " without the matching votes of " + run.quorums.q() + " replicas";
        for (CertifiedStream.Entry vote : run.knows.handledVotes(at)) {
            if (vote.ballot.orElseThrow().digest().equals(digest)) {
                vote.flaw()
                        .ifPresent(flaw -> run.breaks(
                                flaw.invariant(), what + ". " + vote.statement + " does not count: " + flaw.reason()));
            }
        }
        run.breaks(Invariant.COMMIT_QUORUM, what);
    }

    private void schedules(Notice.BatchScheduled batch) {
        SequenceNumber at = batch.sequenceNumber();
        if (!at.equals(scheduled.next())) {
            run.breaks(Invariant.EXECUTES_IN_ORDER, "executes " + at + " after " + scheduled);
        } else if (run.isAboveWindow(at)) {
            run.breaks(Invariant.WINDOW, "executes " + at + " while its stable checkpoint is " + run.stable);
        }
        scheduled = at;
        run.scheduledBatch = afterVoid.isAfter(at) ? Optional.empty() : run.knows.committedBatch(at);
        if (afterVoid.isAfter(at)) {
            if (!batch.requests().isEmpty()) {
                run.breaks(Invariant.EXECUTES_IN_ORDER, "executes " + batch.requests() + " at the void position " + at);
            }
            return;
        }
        run.scheduledBatch
                .filter(committed -> contains(committed, batch.requests()))
                .ifPresentOrElse(
                        committed -> afterVoid = run.knows.after(at, committed.digest()),
                        () -> run.breaks(
                                Invariant.COMMIT_QUORUM,
                                "executes " + batch.requests() + " at " + at + ", where no such batch is committed"));
    }

    /** Whether the batch has these requests in this order. It may have others, which are skipped. */
    private static boolean contains(Batch batch, List<RequestId> requests) {
        int found = 0;
        for (Request request : batch.requests()) {
            if (found < requests.size() && request.id().equals(requests.get(found))) {
                found++;
            }
        }
        return found == requests.size();
    }

    @Override
    void sends(Verified<? extends Message> own, boolean isNew) {
        if (own.message() instanceof Committed report) {
            SequenceNumber at = report.from();
            for (Digest digest : report.digests()) {
                commits(at, digest, "tells a peer that it has committed ");
                at = run.knows.after(at, digest);
            }
        } else if (own.message() instanceof Checkpoint checkpoint && isNew) {
            hasReachedEnd |= checkpoint.next().isPresent();
        }
    }

    @Override
    void applies(Effect effect) {
        if (effect instanceof Effect.InstallState install) {
            if (scheduled.isAfter(install.sequenceNumber()) && !run.hasDiverged) {
                run.breaks(
                        Invariant.EXECUTES_IN_ORDER,
                        "goes back from " + scheduled + " to the state at " + install.sequenceNumber());
            }
            scheduled = install.sequenceNumber();
            afterVoid = scheduled;
        } else if (effect instanceof Effect.Execute batch
                && !batch.operations().isEmpty()
                && run.knows.decisions(batch.sequenceNumber()).isEmpty()) {
            // An own COMMIT is evidence only once it has left, and it leaves only after its sync.
            run.breaks(
                    Invariant.DURABLE_FIRST,
                    "executes " + batch.sequenceNumber() + " before a quorum's votes are durable");
        } else if (answersRead(effect)) {
            reads();
        } else if (effect instanceof Effect.SendToClient && results.isPresent()) {
            acknowledges(results.get());
        }
    }

    /** Whether an effect gives a client the result of a fast read, and does not refuse it. */
    static boolean answersRead(Effect effect) {
        return effect instanceof Effect.SendToClient send
                && send.reply().message() instanceof ReadReply reply
                && !Read.isLocal(reply.read())
                && reply.answer()
                        .whole()
                        .filter(result -> result.outcome() != Result.Outcome.OK)
                        .isEmpty();
    }

    private void reads() {
        if (acknowledged.isAfter(executed)) {
            run.breaks(
                    Invariant.FRESH_READS, "answers a read at " + executed + ", but has acknowledged " + acknowledged);
        } else if (run.config.epoch().begin().isAfter(executed)) {
            run.breaks(Invariant.FRESH_READS, "answers a read without the state with which its epoch begins");
        } else if (hasReachedEnd) {
            run.breaks(Invariant.FRESH_READS, "answers a read after the end of its epoch");
        }
    }

    private void acknowledges(Event.Executed done) {
        SequenceNumber at = done.sequenceNumber();
        acknowledged = at.isAfter(acknowledged) ? at : acknowledged;
        if (!done.results().isEmpty() && at.isAfter(run.stable) && !run.hasDiverged && !recorded.contains(at)) {
            run.breaks(Invariant.DURABLE_FIRST, "sends a result of " + at + " before it has stored its RESULTS");
        }
    }
}
