package dev.quorate.core.backup;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.BackupPart;
import dev.quorate.core.message.FetchBackup;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Decides which replica is asked for which part of a backup's state.
 *
 * <ul>
 *   <li>A replica gets a new part when it has answered an old one. So a slow one gets few.
 *   <li>A replica that has nothing to do is asked for a part that others still owe. So a slow or silent one delays nothing.
 *   <li>A replica that cannot give a part now rests for a status interval. One that sends a wrong part is not asked again.
 *   <li>If a replica is silent for half of {@code clientTimeoutMillis}, what it owes counts as lost. It still holds the checkpoint
 *       then. On a slow link the answers may come after all, and are used.
 * </ul>
 *
 * <p>Bound: a replica owes at most {@value #MAX_PARTS} parts, and gets no more once it owes {@value #MAX_BYTES} bytes. Its queue for
 * this client has room for that.
 */
final class PartFetches {
    private static final int MAX_PARTS = 8;
    private static final int MAX_BYTES = 1 << 20;

    private static final class Source {
        private final ReplicaId id;

        /** By the number of the request. */
        private Map<Long, ReadAhead.Part> owed = new TreeMap<>();

        /** What it owed when it was last found silent. */
        private Map<Long, ReadAhead.Part> late = new TreeMap<>();

        private long silentSinceMillis;

        private long restsUntilMillis = Long.MIN_VALUE;
        private boolean hasLied;

        private Source(ReplicaId id) {
            this.id = id;
        }

        private void dropIfSilent(long sinceMillis) {
            if (!owed.isEmpty() && silentSinceMillis < sinceMillis) {
                late = owed;
                owed = new TreeMap<>();
            }
        }

        private boolean hasRoom(long nowMillis) {
            long bytes = owed.values().stream().mapToLong(ReadAhead.Part::bytes).sum();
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
        sources.forEach(source -> source.dropIfSilent(now - lostAfterMillis));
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
                .filter(wanted -> sources.stream().noneMatch(other -> other.owed.containsValue(wanted)))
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
        if (source.owed.isEmpty()) {
            source.silentSinceMillis = nowMillis;
        }
        source.owed.put(fetch.id().number(), part);
        channel.send(config.epoch(), source.id, fetch);
    }

    /** Returns whether the answer brought a part that was missing. */
    boolean onAnswer(BackupPart answer) throws IOException {
        Source source = sources.get(answer.replica().value());
        long number = answer.fetch().number();
        ReadAhead.Part part = source.owed.containsKey(number) ? source.owed.remove(number) : source.late.remove(number);
        if (part == null) {
            return false;
        }
        source.silentSinceMillis = channel.nowMillis();
        if (answer.isBusy() || answer.content().isEmpty()) {
            source.restsUntilMillis = channel.nowMillis() + config.limits().get(Limit.STATUS_INTERVAL);
            return false;
        } else if (!open.contains(part)) {
            return false;
        } else if (state.accept(part, answer.content())) {
            return open.remove(part);
        }
        source.hasLied = true;
        source.owed.clear();
        source.late.clear();
        channel.onWrongAnswer(source.id);
        return false;
    }
}
