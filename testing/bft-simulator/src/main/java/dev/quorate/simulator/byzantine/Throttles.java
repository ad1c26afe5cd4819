package dev.quorate.simulator.byzantine;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Complaint;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinStatus;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Reservation;
import dev.quorate.core.message.Status;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Verified;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Strategies of a faulty replica that passes itself off as a correct one on thin links. */
public final class Throttles {
    private static final OptionalLong AT_ONCE = OptionalLong.of(0);
    private static final double SECOND = 1e9;

    private Throttles() {}

    /** Takes up requests at a fixed rate of their bytes. */
    public static final class Pace implements Behaviour {
        private final double bytesPerSecond;
        /** Looked up only, never iterated over. */
        private final Map<RequestId, Long> turns = new HashMap<>();

        private long lastTurnNanos;

        public Pace(double bytesPerSecond) {
            this.bytesPerSecond = bytesPerSecond;
        }

        @Override
        public OptionalLong delayNanos(Verified<? extends Message> message, Peer from, Adversary adversary) {
            if (!(message.message() instanceof Request request)
                    || request.id().isQuestion()
                    || !adversary.isPrimary()) {
                return AT_ONCE;
            }
            long now = adversary.nowNanos();
            if (!turns.containsKey(request.id())) {
                lastTurnNanos = Math.max(lastTurnNanos, now) + (long) (SECOND * request.weight() / bytesPerSecond);
                turns.put(request.id(), lastTurnNanos);
            }
            return OptionalLong.of(Math.max(0, turns.get(request.id()) - now));
        }
    }

    /** Hears reservations only at a fixed rate of their bytes. */
    public static final class Ration implements Behaviour {
        private static final long BURST_NANOS = 3_000_000_000L;

        private final double bytesPerSecond;
        private long nextNanos = -BURST_NANOS;

        public Ration(double bytesPerSecond) {
            this.bytesPerSecond = bytesPerSecond;
        }

        @Override
        public OptionalLong delayNanos(Verified<? extends Message> message, Peer from, Adversary adversary) {
            Optional<Reservation> wish =
                    message.message() instanceof Request request && request.id().isQuestion() && adversary.isPrimary()
                            ? Reservation.in(request)
                            : Optional.empty();
            if (wish.isEmpty()) {
                return AT_ONCE;
            } else if (adversary.nowNanos() < nextNanos) {
                return OptionalLong.empty();
            }
            nextNanos = Math.max(nextNanos, adversary.nowNanos() - BURST_NANOS)
                    + (long) (SECOND * wish.get().bytes() / bytesPerSecond);
            return AT_ONCE;
        }
    }

    /** Holds the requests of the first so many clients for a fixed time. */
    public record Hold(int clients, long nanos) implements Behaviour {
        @Override
        public OptionalLong delayNanos(Verified<? extends Message> message, Peer from, Adversary adversary) {
            boolean holds = message.message() instanceof Request request
                    && !request.id().isQuestion()
                    && request.client().value() < clients
                    && adversary.isPrimary();
            return holds ? OptionalLong.of(nanos) : AT_ONCE;
        }
    }

    /** Claims to have fallen behind, so that the primary pauses for it. */
    public static final class FeignLag implements Behaviour {
        private static final int POSITIONS_BEHIND = 32;

        @Override
        public List<Outgoing> send(Outgoing original, Adversary adversary) {
            return original.as(Status.class)
                    .<Message>map(own ->
                            new Status(own.replica(), own.view(), own.waiting(), own.stable(), behind(own.executed())))
                    .or(() -> original.as(MinStatus.class)
                            .map(own -> new MinStatus(
                                    own.replica(),
                                    own.view(),
                                    own.waiting(),
                                    own.stable(),
                                    behind(own.executed()),
                                    own.handled())))
                    .map(lie -> List.of(original.saying(adversary.seal(lie))))
                    .orElse(List.of(original));
        }

        private static SequenceNumber behind(SequenceNumber executed) {
            return new SequenceNumber(Math.max(0, executed.value() - POSITIONS_BEHIND));
        }
    }

    /** Sends clients nothing. Like a crash, that costs three MinBFT replicas one more message delay in each call. */
    public static final class Mute implements Behaviour {
        @Override
        public List<Outgoing> send(Outgoing original, Adversary adversary) {
            return original.to() instanceof Peer.OfClient ? List.of() : List.of(original);
        }
    }

    /** Gives up each of its views at once. */
    public static final class Resign implements Behaviour {
        @Override
        public List<Outgoing> idle(Adversary adversary) {
            return adversary
                    .status()
                    .filter(status -> adversary.isPrimary())
                    .map(status ->
                            new ReqViewChange(adversary.self(), status.view().next()))
                    .map(wish -> adversary.toOthers(adversary.seal(wish)))
                    .orElse(List.of());
        }
    }

    /** Hears no complaint about itself. As a backup, it supports complaints as usual. */
    public static final class IgnoreComplaints implements Behaviour {
        @Override
        public OptionalLong delayNanos(Verified<? extends Message> message, Peer from, Adversary adversary) {
            return message.message() instanceof Complaint && adversary.isPrimary() ? OptionalLong.empty() : AT_ONCE;
        }
    }
}
