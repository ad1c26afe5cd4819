package dev.quorate.core.smr.policy.pacing;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.FetchCommitted;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.smr.execution.Execution;
import dev.quorate.core.smr.policy.link.Sources;
import dev.quorate.core.wire.Sealer;
import java.util.Map;
import java.util.TreeMap;

/**
 * Finds how far the services of a quorum have executed, because a client needs their replies too. A backup whose service has fallen a
 * status interval behind reports its progress to the primary, until it has caught up. Other backups send nothing.
 *
 * <p>Without this, the neighbour's calls fail in the row {@code service-faster-primary}. Bound: one entry for each peer.
 */
public final class SlowPeers {
    /** A report expires, since its sender may have stopped, or turned to another primary. */
    private static final int TICKS_OF_REPORT = 3;

    private record Report(SequenceNumber executed, long tick) {}

    private final ReplicaId self;
    private final Sources peers;
    private final Execution execution;
    private final Sealer sealer;
    private final Effects effects;
    private final Map<ReplicaId, Report> reports = new TreeMap<>();
    private SequenceNumber scheduledAtLastTick = SequenceNumber.ZERO;
    private boolean isBehind;
    private long tick;

    public SlowPeers(ReplicaId self, Sources peers, Execution execution, Sealer sealer, Effects effects) {
        this.self = self;
        this.peers = peers;
        this.execution = execution;
        this.sealer = sealer;
        this.effects = effects;
    }

    /** The last position that a quorum has executed, with this replica. Clients do without {@code f} peers, so liars cannot lower it. */
    SequenceNumber executed() {
        SequenceNumber own = execution.executed();
        if (reports.isEmpty()) {
            return own;
        }
        long absent = peers.all().stream()
                .filter(peer ->
                        !reports.containsKey(peer) && !peers.isConnected().test(peer))
                .count();
        return reports.values().stream()
                .map(Report::executed)
                .filter(own::isAfter)
                .sorted()
                .skip(Math.max(0, peers.weakQuorum() - 1 - absent))
                .findFirst()
                .orElse(own);
    }

    /** @param running see {@link FetchCommitted#reporting} */
    void onReport(ReplicaId peer, long running) {
        if (running == 0) {
            reports.remove(peer);
        } else {
            reports.put(peer, new Report(new SequenceNumber(running - 1), tick));
        }
    }

    void onTick() {
        tick++;
        reports.values().removeIf(report -> tick - report.tick() > TICKS_OF_REPORT);
        isBehind |= scheduledAtLastTick.isAfter(execution.executed());
        scheduledAtLastTick = execution.scheduled();
        reportIfBehind();
    }

    void reportIfBehind() {
        if (isBehind) {
            isBehind = execution.isServiceBusy();
            FetchCommitted report = FetchCommitted.reporting(
                    self, isBehind ? execution.executed().value() + 1 : 0);
            peers.all().stream()
                    .filter(peers.isPrimary())
                    .forEach(primary -> effects.add(new Effect.Send(primary, sealer.seal(report))));
        }
    }
}
