package dev.quorate.simulator.observation;

import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Message;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Notice;

/**
 * Decides which of the invariants of every run count as judged: those for which a correct member has taken a step
 * that could break them. A run without a view change, for example, says nothing about NEW-VIEWs.
 */
public record Occasions(Judgements judgements) {
    public void observe(Observation observation) {
        if (observation instanceof Observation.Applied applied) {
            onEffect(applied.effect());
        } else if (observation instanceof Observation.Executed batch
                && !batch.requests().isEmpty()) {
            judgements.judged(Invariant.AGREEMENT, Invariant.VALIDITY, Invariant.EXACTLY_ONCE, Invariant.AGREED_VALUES);
            judgements.judged(Invariant.COMMIT_QUORUM, Invariant.ONE_BATCH_IN_A_VIEW, Invariant.EXECUTES_IN_ORDER);
            judgements.judged(
                    Invariant.SOUND_BATCHES, Invariant.NO_FORGERY, Invariant.HOLDS_THE_BATCH, Invariant.WINDOW);
        } else if (observation instanceof Observation.Completed) {
            judgements.judged(Invariant.REPLY_QUORUM, Invariant.ACKNOWLEDGED_SURVIVES);
        } else if (observation instanceof Observation.Began began) {
            onBegan(began);
        }
    }

    private void onBegan(Observation.Began began) {
        judgements.judged(
                Invariant.NO_HALT, Invariant.SURVIVES_INPUT, Invariant.BOUNDED_MEMORY, Invariant.BOUNDED_WORK);
        if (began.memory().hasLostStore()) {
            judgements.judged(Invariant.SILENT_UNTIL_REJOINED);
            judgements.exempt(Exemption.LOST_STORE);
        } else if (!began.memory().first()) {
            judgements.judged(Invariant.RESTARTS, Invariant.MEMORY);
        }
        if (began.config().usig().isPresent() && !began.memory().records().isEmpty()) {
            judgements.judged(Invariant.READABLE_STREAMS);
        }
    }

    private void onEffect(Effect effect) {
        if (effect instanceof Effect.Broadcast sent) {
            onSent(sent.message().message());
        } else if (effect instanceof Effect.Report report) {
            onNotice(report.notice());
        } else if (effect instanceof Effect.EndEpoch) {
            judgements.judged(Invariant.EPOCHS);
        } else if (effect instanceof Effect.Read) {
            judgements.judged(Invariant.FRESH_READS);
        }
    }

    private void onSent(Message message) {
        judgements.judged(
                Invariant.MAKES_VALID, Invariant.SOUND_EVIDENCE, Invariant.KEEPS_ITS_WORD, Invariant.DURABLE_FIRST);
        switch (message.type()) {
            case PREPARE -> judgements.judged(Invariant.VOTES_FOR_THE_PROPOSAL, Invariant.ACCEPTABLE_VALUES);
            case COMMIT -> judgements.judged(Invariant.PREPARED_BEFORE_COMMIT);
            case VIEW_CHANGE -> judgements.judged(Invariant.COMPLETE_VIEW_CHANGE);
            case NEW_VIEW -> judgements.judged(Invariant.SOUND_NEW_VIEW);
            case MIN_COMMIT ->
                judgements.judged(
                        Invariant.ONE_STREAM,
                        Invariant.ONE_VOTE,
                        Invariant.NO_LOWER_COUNTER,
                        Invariant.ACCEPTABLE_VALUES);
            case MIN_VIEW_CHANGE -> judgements.judged(Invariant.SENDERS_VIEW);
            case MIN_ACCEPT -> judgements.judged(Invariant.ONE_BEGINNING);
            default -> {}
        }
        if (message instanceof Checkpoint own && !own.streams().isEmpty()) {
            judgements.judged(Invariant.STARTS);
        }
    }

    private void onNotice(Notice notice) {
        if (notice instanceof Notice.CheckpointStable) {
            judgements.judged(Invariant.STABLE_QUORUM, Invariant.COUNTS_CHECKPOINTS, Invariant.BELOW_THE_CHECKPOINT);
            judgements.judged(Invariant.CHECKPOINT_ROOTS, Invariant.DIVERGED);
        } else if (notice instanceof Notice.RequestExpired expired
                && expired.kind().isCall()) {
            judgements.judged(Invariant.REQUESTS_EXPIRE);
        } else if (notice instanceof Notice.ViewEntered) {
            judgements.judged(Invariant.LEAVES_WITH_SUPPORT, Invariant.VIEWS_RISE, Invariant.COMMITTED_STAYS);
        } else if (notice instanceof Notice.StateTransferFinished) {
            judgements.judged(Invariant.PROVEN_STATE);
        } else if (notice instanceof Notice.Diverged || notice instanceof Notice.StateDamaged) {
            judgements.judged(Invariant.SILENT_WHILE_DIVERGED);
            judgements.exempt(Exemption.REPAIR);
        }
    }
}
