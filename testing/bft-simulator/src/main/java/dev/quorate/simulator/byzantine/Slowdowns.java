package dev.quorate.simulator.byzantine;

import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.FetchCommitted;
import dev.quorate.core.message.FetchLog;
import dev.quorate.core.message.FetchState;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.ReqCheckpoint;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Status;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Verified;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** Strategies of a faulty replica that stops nothing, and makes things slow. */
public final class Slowdowns {
    private static final OptionalLong AT_ONCE = OptionalLong.of(0);

    private Slowdowns() {}

    /** Reads nothing that a client sends. As the primary, it orders only what backups forward. */
    public static final class Deaf implements Behaviour {
        @Override
        public OptionalLong delayNanos(Verified<? extends Message> message, Peer from, Adversary adversary) {
            return from instanceof Peer.OfClient ? OptionalLong.empty() : AT_ONCE;
        }
    }

    /**
     * As the primary, takes up each request late.
     *
     * @param share the delay, as a share of the time that the limit sets
     */
    public record DelayRequests(Limit limit, double share) implements Behaviour {
        @Override
        public OptionalLong delayNanos(Verified<? extends Message> message, Peer from, Adversary adversary) {
            return message.message() instanceof Request && adversary.isPrimary()
                    ? OptionalLong.of(nanos(adversary, limit, share))
                    : AT_ONCE;
        }
    }

    /** As the primary, takes up the requests of client 0 one by one, each just before a view timeout is over. */
    public static final class Trickle implements Behaviour {
        private static final double SHARE_OF_TIMEOUT = 0.7;

        /** The requests that wait, each with the time of its turn. */
        private final Map<RequestId, Long> turns = new LinkedHashMap<>();

        private long lastTurnNanos;

        @Override
        public OptionalLong delayNanos(Verified<? extends Message> message, Peer from, Adversary adversary) {
            if (!(message.message() instanceof Request request)
                    || request.client().value() != 0) {
                return AT_ONCE;
            }
            long now = adversary.nowNanos();
            if (!adversary.isPrimary()) {
                turns.clear();
                lastTurnNanos = now;
                return AT_ONCE;
            }
            turns.values().removeIf(turn -> turn < now);
            if (turns.containsKey(request.id())) {
                return OptionalLong.empty();
            }
            lastTurnNanos = Math.max(lastTurnNanos, now) + nanos(adversary, Limit.VIEW_TIMEOUT, SHARE_OF_TIMEOUT);
            turns.put(request.id(), lastTurnNanos);
            return OptionalLong.of(lastTurnNanos - now);
        }
    }

    /**
     * Stays connected, but sends nothing from some time on.
     *
     * @param timeouts after how many view timeouts of the run
     */
    record FallSilent(int timeouts) implements Behaviour {
        @Override
        public List<Outgoing> send(Outgoing original, Adversary adversary) {
            return adversary.nowNanos() < nanos(adversary, Limit.VIEW_TIMEOUT, timeouts)
                    ? List.of(original)
                    : List.of();
        }
    }

    /** Keeps asking all others for votes, states, checkpoints and, as a backup, for the next view. */
    public static final class KeepAsking implements Behaviour {
        @Override
        public List<Outgoing> idle(Adversary adversary) {
            return adversary.status().stream()
                    .flatMap(status -> questions(status, adversary).stream())
                    .map(question -> adversary.seal(question))
                    .flatMap(question -> adversary.toOthers(question).stream())
                    .toList();
        }

        private static List<Message> questions(ProtocolStatus now, Adversary adversary) {
            ReplicaId self = adversary.self();
            List<Message> all = new ArrayList<>(List.of(
                    new FetchCommitted(self, now.stable()),
                    new FetchState(self, now.stable(), 0),
                    new ReqCheckpoint(self, now.executed().next()),
                    adversary.config().protocol() == Protocol.PBFT
                            ? new Status(self, now.view(), false, SequenceNumber.ZERO, now.stable())
                            : new FetchLog(self, now.primary(), now.stable().value() + 1)));
            if (!adversary.isPrimary()) {
                all.add(new ReqViewChange(self, now.view().next()));
            }
            return all;
        }
    }

    private static long nanos(Adversary adversary, Limit limit, double share) {
        return (long) (share * adversary.config().limits().period(limit).toNanos());
    }
}
