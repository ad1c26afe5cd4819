package dev.quorate.simulator.situation;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.AnswerPart;
import dev.quorate.core.message.Committed;
import dev.quorate.core.message.FetchAnswer;
import dev.quorate.core.message.FetchState;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Reservation;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.Stripe;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.policy.link.CongestionWindow;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.observation.Situation;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Detects the situations of one replica's flow control. Its hash maps are looked up only. */
final class FlowSituations {
    /** A message that went to one peer, and how many probes that peer had answered by then. */
    private record Sent(Bytes frame, int answers) {}

    private record Channel(ReplicaId peer, MessageType type) {}

    private final Standing replica;
    /** The number of the event with which each reservation arrived last. */
    private final Map<RequestId, Long> reservations = new HashMap<>();

    private final Map<ReplicaId, Integer> answers = new HashMap<>();
    private final Map<Channel, Sent> lastSent = new HashMap<>();
    private final NavigableMap<SequenceNumber, Integer> proposedBytes = new TreeMap<>();
    private long events;
    private boolean isAskedForState;

    FlowSituations(Standing replica) {
        this.replica = replica;
    }

    void handled(Event event) {
        events++;
        isAskedForState =
                event instanceof Event.Received asked && asked.message().message() instanceof FetchState;
        if (event instanceof Event.Received received) {
            Message message = received.message().message();
            if (message instanceof Committed answer && answer.probe().isPresent()) {
                answers.merge(answer.replica(), 1, Integer::sum);
            } else if (message instanceof FetchAnswer fetch) {
                replica.reaches(Situation.SLOT_AWAITED, fetch.millisLeft() > 0);
            } else if (message instanceof Request question
                    && question.id().isQuestion()
                    && Reservation.in(question).isPresent()) {
                reservations.put(question.id(), events);
            }
        }
    }

    void applied(Effect effect) {
        replica.reaches(
                Situation.STATE_OFFERED,
                isAskedForState
                        && effect instanceof Effect.Send offer
                        && offer.message().message() instanceof Stable);
        if (effect instanceof Effect.SendToClient send && send.sent().message() instanceof AnswerPart part) {
            replica.reaches(Situation.ANSWER_IN_PARTS, !part.content().isEmpty());
        } else if (effect instanceof Effect.SendToClient send && send.reply().message() instanceof Reply reply) {
            Long arrived = reservations.remove(reply.request());
            replica.reaches(Situation.RESERVATION_HELD, arrived != null && arrived < events);
        } else if (effect instanceof Effect.Send send
                && send.message().message().type().isTransferable()) {
            Sent now = new Sent(send.message().frame(), answers.getOrDefault(send.to(), 0));
            Sent last =
                    lastSent.put(new Channel(send.to(), send.message().message().type()), now);
            replica.reaches(
                    Situation.REPEAT_AFTER_PROBE,
                    last != null
                            && last.answers() < now.answers()
                            && last.frame().equals(now.frame()));
        } else if (effect instanceof Effect.Broadcast all && all.message().message() instanceof PrePrepare proposal) {
            proposed(proposal.sequenceNumber(), all.message().frame());
        } else if (effect instanceof Effect.Broadcast all && all.message().message() instanceof MinPrepare proposal) {
            proposed(proposal.sequenceNumber(), all.message().frame());
        } else if (effect instanceof Effect.Report report && report.notice() instanceof Notice.BatchScheduled batch) {
            proposedBytes.headMap(batch.sequenceNumber(), true).clear();
        }
    }

    private void proposed(SequenceNumber at, Bytes frame) {
        proposedBytes.tailMap(at, true).clear();
        proposedBytes.put(at, frame.length());
        replica.reaches(
                Situation.STRIPED_BESIDE_WHOLE,
                proposedBytes.values().stream()
                                .map(bytes -> Stripe.isUsedFor(bytes, replica.config))
                                .distinct()
                                .count()
                        > 1);
        long open =
                proposedBytes.values().stream().mapToLong(Integer::longValue).sum();
        replica.reaches(
                Situation.PROPOSALS_FILL_WINDOW, proposedBytes.size() > 1 && open >= CongestionWindow.MIN_BYTES);
    }
}
