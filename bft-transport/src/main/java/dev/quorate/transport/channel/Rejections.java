package dev.quorate.transport.channel;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.runtime.ReplicaNames;
import dev.quorate.core.service.LogText;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.transport.thread.LogThrottle;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Counts rejected messages and connections by reason, and logs them. All log lines that peers can trigger are
 * rate-limited, so that they cannot fill a disk. Thread-safe.
 */
public final class Rejections {
    private static final Logger LOG = LoggerFactory.getLogger(Rejections.class);

    private static final Set<RejectionReason> SURPLUS = Set.of(
            RejectionReason.DUPLICATE,
            RejectionReason.QUOTA_EXCEEDED,
            RejectionReason.WRONG_EPOCH,
            RejectionReason.WRONG_VIEW,
            RejectionReason.OUT_OF_WINDOW,
            RejectionReason.UNEXPECTED);

    /** Lines of one kind; {@code replica} is empty for those that clients cause. */
    private record Kind(String message, Optional<Peer> replica) {}

    private volatile String owner;

    private volatile Function<ReplicaId, String> names = ReplicaId::toString;

    private final Map<RejectionReason, LongAdder> counts;
    private final Map<RejectionReason, LogThrottle> throttles;
    private final Map<Kind, LogThrottle> otherThrottles = new ConcurrentHashMap<>();
    private final LongAdder surplus = new LongAdder();

    /** @param owner this member's name in the log */
    public Rejections(String owner) {
        this.owner = owner;
        EnumMap<RejectionReason, LongAdder> adders = new EnumMap<>(RejectionReason.class);
        EnumMap<RejectionReason, LogThrottle> limits = new EnumMap<>(RejectionReason.class);
        for (RejectionReason reason : RejectionReason.values()) {
            adders.put(reason, new LongAdder());
            limits.put(reason, new LogThrottle());
        }
        counts = Collections.unmodifiableMap(adders);
        throttles = Collections.unmodifiableMap(limits);
    }

    /** From now on, ids refer to this configuration. {@code self} is the owner's id in it. */
    public void enter(ClusterConfig config, Peer self) {
        names = id -> ReplicaNames.of(config, id);
        owner = named(self).toString();
    }

    /** Replaces an argument of a log line by its name, if it stands for a replica. */
    Object named(Object argument) {
        if (argument instanceof Connection connection) {
            return connection.describe(named(connection.peer()));
        } else if (argument instanceof Peer.OfReplica replica) {
            return names.apply(replica.id());
        }
        return argument instanceof ReplicaId id ? names.apply(id) : argument;
    }

    /**
     * Runs the validation of a peer's frame, and counts a rejection. Any exception becomes a rejection, so that a peer
     * cannot crash the receiver.
     */
    public Validation validate(Supplier<Validation> validator, Peer from) {
        Validation validation;
        try {
            validation = validator.get();
        } catch (Throwable e) {
            log(
                    LOG.atError().setCause(LogText.of(e)),
                    from,
                    "dropped a message from {}, whose validation failed unexpectedly",
                    from);
            validation = new Validation.Rejected(RejectionReason.MALFORMED, "validation failed");
        }
        if (validation instanceof Validation.Rejected refusal) {
            rejected(refusal.reason(), from, refusal.detail());
        }
        return validation;
    }

    /**
     * Records a dropped message or a refused connection.
     *
     * @param from the sender: a peer or an address
     * @param detail a human-readable explanation of bounded length, without sender-controlled text
     */
    public void rejected(RejectionReason reason, Object from, String detail) {
        if (reason == RejectionReason.WRONG_EPOCH) {
            unfitting(reason, detail + " of " + from); // Members change epochs at different times.
            return;
        }
        counts.get(reason).increment();
        throttles
                .get(reason)
                .log(left ->
                        LOG.warn("{} rejects something from {}: {} ({}){}", owner, named(from), detail, reason, left));
    }

    /**
     * Counts a valid message that does not fit the current state. That is normal after losses, so it is logged only at
     * debug level.
     */
    public void unfitting(RejectionReason reason, Object message) {
        counts.get(reason).increment();
        if (SURPLUS.contains(reason)) {
            surplus.increment();
        }
        LOG.debug("{} ignores {}: {}", owner, message, reason);
    }

    /**
     * Logs another event that peers can trigger. Each message has one rate limit per replica, and one for all clients
     * together.
     *
     * @param line a builder with the level and, optionally, an exception
     * @param cause the peer that triggered the event
     * @param message a constant format string, which follows the owner's name
     */
    public void log(LoggingEventBuilder line, Peer cause, String message, Object... arguments) {
        Optional<Peer> replica = Optional.of(cause).filter(Peer.OfReplica.class::isInstance);
        otherThrottles
                .computeIfAbsent(new Kind(message, replica), kind -> new LogThrottle())
                .log(left -> line.log(
                        owner + " " + message + left,
                        Stream.of(arguments).map(this::named).toArray()));
    }

    /** The number of harmless rejections: messages that were duplicates, too early, too late or over a quota. */
    public long surplus() {
        return surplus.sum();
    }

    public long total() {
        return counts.values().stream().mapToLong(LongAdder::sum).sum();
    }

    /** The count of every reason, 0 included. */
    public Map<RejectionReason, Long> counts() {
        EnumMap<RejectionReason, Long> now = new EnumMap<>(RejectionReason.class);
        counts.forEach((reason, adder) -> now.put(reason, adder.sum()));
        return now;
    }
}
