package dev.quorate.simulator.check.local;

import dev.quorate.core.message.Batch;
import dev.quorate.core.message.BatchBody;
import dev.quorate.core.message.Message;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.policy.stripe.Striper;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Observation;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Follows one correct replica: keeps its {@link ReplicaRun} up to date, and shows its invariants what it does. */
final class ReplicaMonitor {
    final RestartInvariants restarts = new RestartInvariants();

    private final Facts facts;
    private final BiConsumer<Invariant, String> breaches;
    private final CountingInvariants counting = new CountingInvariants();
    /** Causes come before their consequences, because only the first breach is reported. */
    private final List<LocalInvariant> invariants = List.of(
            new EvidenceInvariants(),
            new EpochInvariants(),
            new ViewInvariants(),
            new CheckpointInvariants(),
            new CheckpointCountInvariants(),
            new PbftInvariants(),
            counting,
            new StreamInvariants(counting),
            new BeginningInvariants(),
            new ReplayInvariants(),
            new BatchInvariants(),
            new ExecutionInvariants(),
            new AgreedValuesInvariants(),
            new ExpiryInvariants(),
            restarts);

    private ReplicaRun run;
    /** The frame of its own that was learned last in this run. Most are stored and then sent at once. */
    private Bytes lastOwn = Bytes.EMPTY;

    ReplicaMonitor(Facts facts, BiConsumer<Invariant, String> breaches) {
        this.facts = facts;
        this.breaches = breaches;
    }

    void began(Observation.Began began) {
        Event.Recovered memory = began.memory();
        boolean continues = run != null
                && !memory.hasLostStore()
                && run.config.epoch().equals(began.config().epoch());
        run = new ReplicaRun(began, continues, facts, breaches);
        lastOwn = Bytes.EMPTY;
        for (LocalInvariant invariant : invariants) {
            invariant.run = run;
            invariant.began(memory);
        }
        for (Verified<? extends Message> record : memory.records()) {
            List<Statement> statements = Statement.allIn(record);
            make(record, statements);
            learn(record, statements);
        }
    }

    void handled(Event event) {
        if (event instanceof Event.Received received) {
            List<Statement> statements = Statement.allIn(received.message());
            for (LocalInvariant invariant : invariants) {
                invariant.receives(received.message(), statements);
            }
            learn(received.message(), statements);
            return;
        }
        if (event instanceof Event.ClockRead clock) {
            run.clockMillis = clock.wallClockMillis();
        } else if (event instanceof Event.Drained drained) {
            run.clockMillis = drained.wallClockMillis();
        } else if (event instanceof Event.Started) {
            run.knows.endRecovery();
        }
        for (LocalInvariant invariant : invariants) {
            invariant.handles(event);
        }
    }

    void stored(Verified<? extends Message> record) {
        if (run.isOwn(record.message())) {
            learnOwn(record);
        }
        for (LocalInvariant invariant : invariants) {
            invariant.stores(record);
        }
    }

    void applied(Effect effect) {
        if (effect instanceof Effect.EndEpoch end) {
            // The driver sends it to whoever is behind. A replica that is a quorum shows its last CHECKPOINT only
            // there.
            make(
                    end.handover(),
                    run.quorums.q() == 1 ? Statement.allIn(end.handover()) : List.of(Statement.of(end.handover())));
        }
        switch (effect) {
            case Effect.Broadcast broadcast -> sends(broadcast.message(), true);
            case Effect.Send send -> sends(send.message(), false);
            case Effect.Report report -> reports(report.notice());
            default -> {
                for (LocalInvariant invariant : invariants) {
                    invariant.applies(effect);
                }
            }
        }
    }

    private void sends(Verified<? extends Message> message, boolean isNew) {
        if (run.isOwn(message.message())) {
            learnOwn(message);
            for (LocalInvariant invariant : invariants) {
                invariant.sends(message, isNew);
            }
        }
    }

    private void reports(Notice notice) {
        for (LocalInvariant invariant : invariants) {
            invariant.reports(notice);
        }
        if (notice instanceof Notice.ViewLeft left) {
            run.view = left.target();
            run.beginning = Optional.empty();
        } else if (notice instanceof Notice.ViewEntered entered) {
            run.view = entered.view();
        } else if (notice instanceof Notice.CheckpointStable stable
                && stable.sequenceNumber().isAfter(run.stable)) {
            run.stable = stable.sequenceNumber();
        } else if (notice instanceof Notice.Diverged || notice instanceof Notice.StateDamaged) {
            run.hasDiverged = true;
        }
    }

    /** What a replica quotes of others is no evidence for itself: it must have received that. */
    private void learnOwn(Verified<? extends Message> own) {
        if (own.frame().equals(lastOwn)) {
            return;
        }
        lastOwn = own.frame();
        List<Statement> statements = Statement.allIn(own);
        statements.removeIf(statement -> !statement.author().equals(run.self));
        make(own, statements);
        // The driver codes a proposal, so its stripes are in no effect.
        make(
                own,
                Striper.unsignedStripesOf(own, run.config).stream()
                        .map(stripe -> new Statement(stripe, 0))
                        .toList());
        if (!(own.message() instanceof BatchBody)) {
            learn(own, statements);
        }
    }

    private void make(Verified<? extends Message> message, List<Statement> statements) {
        for (Statement statement : statements) {
            if (statement.author().equals(run.self)) {
                facts.made(statement, message.envelope().membershipEpoch());
            }
        }
    }

    private void learn(Verified<? extends Message> message, List<Statement> statements) {
        Optional<Batch> batch = Statement.batchIn(message.message());
        if (batch.isPresent()) {
            run.knows.add(batch.get(), run.clockMillis);
        }
        for (Statement statement : statements) {
            run.knows.add(statement.message());
            for (LocalInvariant invariant : invariants) {
                invariant.learns(statement);
            }
        }
    }
}
