package dev.quorate.core.backup;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.BackupPart;
import dev.quorate.core.message.FetchBackup;
import dev.quorate.core.smr.policy.link.Fetches;
import dev.quorate.core.smr.policy.link.Sources;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Requests the parts of a backup's state through {@link Fetches}. All replicas are asked for the first part, so that silent ones get
 * no others. A replica that sends a wrong part is not asked again.
 *
 * <p>Bound: a replica owes at most {@value #MAX_PARTS} parts, and gets no more once it owes {@value #MAX_BYTES} bytes. Its queue for
 * this client has room for that.
 */
final class PartFetches {
    private static final int MAX_PARTS = 8;
    private static final int MAX_BYTES = 1 << 20;

    private record Missing(ReadAhead.Part part, FetchBackup request) {}

    private final BackupChannel channel;
    private final ClusterConfig config;
    private final SequenceNumber at;
    private final ReadAhead state;
    private final BackupProbes probes;
    private final Sources replicas;
    private final Fetches<Long> fetches;
    private final Set<ReplicaId> liars = new TreeSet<>();

    /** By the number of the request, which is the same for all replicas and repetitions. */
    private final Map<Long, Missing> missing = new TreeMap<>();

    private long lastTickMillis;

    PartFetches(BackupChannel channel, ClusterConfig config, SequenceNumber at, ReadAhead state) {
        this.channel = channel;
        this.config = config;
        this.at = at;
        this.state = state;
        probes = new BackupProbes(channel, config, at);
        replicas = Sources.ofClient(config, probes.inTransit());
        fetches = new Fetches<>(
                replicas,
                MAX_PARTS,
                MAX_BYTES,
                liars::contains,
                (replica, number) -> channel.send(config.epoch(), replica, missing.get(number).request));
        lastTickMillis = channel.nowMillis();
    }

    /** Sends the requests and probes that are due. */
    void ask() {
        if (channel.nowMillis() - lastTickMillis >= config.limits().get(Limit.STATUS_INTERVAL)) {
            lastTickMillis = channel.nowMillis();
            fetches.onTick();
            probes.send();
        }
        for (Optional<ReadAhead.Part> next = state.nextPart(); next.isPresent(); next = state.nextPart()) {
            want(next.get());
        }
        fetches.ask();
    }

    private void want(ReadAhead.Part part) {
        FetchBackup request =
                new FetchBackup(channel.nextId(), FetchBackup.Kind.STATE, at, part.imagePart(), part.nodes());
        long number = request.id().number();
        boolean isFirst = request.part() == 0 && request.nodes().isEmpty();
        missing.put(number, new Missing(part, request));
        fetches.want(number, isFirst ? Fetches.UNKNOWN_SIZE : part.bytes(), replicas.all());
        if (isFirst) {
            fetches.askSeveral(number, config.n());
        }
    }

    /** Returns whether the answer brought a part that was missing. */
    boolean onAnswer(BackupPart answer) throws IOException {
        ReplicaId replica = answer.replica();
        if (probes.onAnswer(answer) || liars.contains(replica)) {
            return false;
        }
        long number = answer.fetch().number();
        int bytes = answer.isBusy() ? 0 : answer.content().length();
        fetches.onAnswer(replica, number, bytes);
        if (bytes == 0 || !missing.containsKey(number)) {
            return false;
        } else if (state.accept(missing.get(number).part, answer.content())) {
            missing.remove(number);
            return fetches.remove(number);
        }
        liars.add(replica);
        fetches.takeBack(replica);
        channel.onWrongAnswer(replica);
        return false;
    }
}
