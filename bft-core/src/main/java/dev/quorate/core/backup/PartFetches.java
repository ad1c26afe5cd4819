package dev.quorate.core.backup;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.BackupPart;
import dev.quorate.core.message.FetchBackup;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides which replica is asked for which part of a backup's state.
 *
 * <ul>
 *   <li>A replica gets a new part when it has answered an old one. So a slow one gets few.
 *   <li>A replica that has nothing to do is asked for a part that others still owe. So a slow or silent one delays nothing.
 *   <li>A replica that cannot give a part now rests for a status interval. One that sends a wrong part is not asked again.
 *   <li>A request counts as lost after half of {@code clientTimeoutMillis}, while the replica still holds the checkpoint.
 * </ul>
 *
 * <p>Bound: a replica owes at most {@value #MAX_PARTS} parts, and gets no more once it owes {@value #MAX_BYTES} bytes. Its queue for
 * this client has room for that.
 */
final class PartFetches {
    private static final int MAX_PARTS = 8;
    private static final int MAX_BYTES = 1 << 20;

    private record Asked(ReadAhead.Part part, long atMillis) {}

    private static final class Source {
        private final ReplicaId id;

        /** By the number of the request. */
        private final Map<Long, Asked> owed = new LinkedHashMap<>();

        private long restsUntilMillis = Long.MIN_VALUE;
        private boolean hasLied;

        private Source(ReplicaId id) {
            this.id = id;
        }

        private boolean owes(ReadAhead.Part part) {
            return owed.values().stream().anyMatch(asked -> asked.part() == part);
        }

        private boolean hasRoom(long nowMillis) {
            long bytes = owed.values().stream()
                    .mapToLong(asked -> asked.part().bytes())
                    .sum();
            return !hasLied && nowMillis >= restsUntilMillis && owed.size() < MAX_PARTS && bytes < MAX_BYTES;
        }
    }

    private final BackupChannel channel;
    private final ClusterConfig config;
    private final SequenceNumber at;
    private final ReadAhead state;
    private final List<Source> sources = new ArrayList<>();

    /** The parts that were asked for and have not arrived, the oldest first. */
    private final List<ReadAhead.Part> open = new ArrayList<>();

    PartFetches(BackupChannel channel, ClusterConfig config, SequenceNumber at, ReadAhead state) {
        this.channel = channel;
        this.config = config;
        this.at = at;
        this.state = state;
        config.replicas().forEach(replica -> sources.add(new Source(replica.id())));
    }

    /** Gives each replica as many parts as it has room for, in turns. */
    void ask() {
        long now = channel.nowMillis();
        long lostAfterMillis = config.limits().get(Limit.CLIENT_TIMEOUT) / 2;
        sources.forEach(source -> source.owed.values().removeIf(asked -> now - asked.atMillis() > lostAfterMillis));
        boolean hasAsked = true;
        while (hasAsked) {
            hasAsked = false;
            for (Source source : sources) {
                Optional<ReadAhead.Part> part = source.hasRoom(now) ? partFor(source) : Optional.empty();
                part.ifPresent(wanted -> send(source, wanted, now));
                hasAsked |= part.isPresent();
            }
        }
    }

    private Optional<ReadAhead.Part> partFor(Source source) {
        Optional<ReadAhead.Part> part = open.stream()
                .filter(wanted -> sources.stream().noneMatch(other -> other.owes(wanted)))
                .findFirst();
        if (part.isEmpty()) {
            part = state.nextPart();
            part.ifPresent(open::add);
        }
        return part.isEmpty() && source.owed.isEmpty() ? open.stream().findFirst() : part;
    }

    private void send(Source source, ReadAhead.Part part, long nowMillis) {
        FetchBackup fetch =
                new FetchBackup(channel.nextId(), FetchBackup.Kind.STATE, at, part.imagePart(), part.nodes());
        source.owed.put(fetch.id().number(), new Asked(part, nowMillis));
        channel.send(config.epoch(), source.id, fetch);
    }

    /** Returns whether the answer brought a part that was missing. */
    boolean onAnswer(BackupPart answer) throws IOException {
        Source source = sources.get(answer.replica().value());
        Asked asked = source.owed.remove(answer.fetch().number());
        if (asked == null) {
            return false;
        } else if (answer.content().isEmpty()) {
            source.restsUntilMillis = channel.nowMillis() + config.limits().get(Limit.STATUS_INTERVAL);
            return false;
        } else if (!open.contains(asked.part())) {
            return false;
        } else if (state.accept(asked.part(), answer.content())) {
            return open.remove(asked.part());
        }
        source.hasLied = true;
        source.owed.clear();
        channel.onWrongAnswer(source.id);
        return false;
    }
}
