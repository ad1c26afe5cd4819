package dev.quorate.core.backup;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.BackupPart;
import dev.quorate.core.message.FetchBackup;
import dev.quorate.core.smr.policy.link.InTransit;
import dev.quorate.core.smr.state.StateImage;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The {@linkplain InTransit probes} of a backup: requests for a part that no state has. They also renew the replica's hold. */
final class BackupProbes {
    /** Answers to older probes are ignored. */
    private static final int REMEMBERED = 1024;

    private final BackupChannel channel;
    private final ClusterConfig config;
    private final SequenceNumber at;
    private final InTransit inTransit;

    /** The tick of each round of probes, by the number of its request. */
    private final NavigableMap<Long, Long> rounds = new TreeMap<>();

    private long tick;

    BackupProbes(BackupChannel channel, ClusterConfig config, SequenceNumber at) {
        this.channel = channel;
        this.config = config;
        this.at = at;
        this.inTransit = new InTransit(() -> tick, REMEMBERED);
    }

    InTransit inTransit() {
        return inTransit;
    }

    /** Sends the probes that are needed. Called once in a status interval. */
    void send() {
        FetchBackup probe =
                new FetchBackup(channel.nextId(), FetchBackup.Kind.STATE, at, StateImage.NO_PART, List.of());
        inTransit.probe((replica, name) -> {
            rounds.put(probe.id().number(), name);
            channel.send(config.epoch(), replica, probe);
        });
        tick++;
        if (rounds.size() > REMEMBERED) {
            rounds.pollFirstEntry();
        }
    }

    /** Returns whether this answers a probe. */
    boolean onAnswer(BackupPart answer) {
        Long name = rounds.get(answer.fetch().number());
        if (name != null) {
            inTransit.onAnswer(answer.replica(), name);
        }
        return name != null;
    }
}
