package dev.quorate.simulator.check.local;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.smr.state.Bookkeeping;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.wire.Peer;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.node.SimReplica;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Places;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** What the correct replicas and clients of a run have done, taken together. No single replica knows all of this. */
final class Facts {
    private final Set<ClientId> correctClients;
    private final Map<RequestId, Bytes> submitted = new HashMap<>();
    private final Set<ReplicaId> correctMachines = new HashSet<>();
    private final Set<ReplicaId> sharedKeys = new HashSet<>();
    private final Map<Long, EpochFacts> epochs = new HashMap<>();
    /** For each machine's stream, the highest place that a correct replica's CHECKPOINT has named, in any epoch. */
    private final Map<ReplicaId, Long> highestStarts = new HashMap<>();
    /** The agreed time at each position that a correct replica has executed. */
    private final NavigableMap<SequenceNumber, Long> times = new TreeMap<>(Map.of(SequenceNumber.ZERO, 0L));

    /** The last agreed time at which each request of a correct client may run. Looked up only. */
    private final Map<RequestId, Long> lastRuns = new HashMap<>();

    Facts(Set<ClientId> correctClients) {
        this.correctClients = Set.copyOf(correctClients);
    }

    EpochFacts of(long epoch) {
        return epochs.computeIfAbsent(epoch, code -> new EpochFacts());
    }

    void addCorrect(ReplicaId machine) {
        correctMachines.add(machine);
    }

    void shareKey(ReplicaId machine) {
        sharedKeys.add(machine);
    }

    boolean hasSharedKey(ReplicaId machine) {
        return sharedKeys.contains(machine);
    }

    void submitted(RequestId request, Bytes operation) {
        submitted.put(request, operation);
    }

    /** Whether a request is in the name of a correct client that has not sent it. Only those for the service are recorded. */
    boolean isForged(Request request) {
        Bytes operation = submitted.get(request.id());
        if (operation != null) {
            return !request.isForService() || !operation.equals(request.operation());
        }
        return correctClients.contains(request.client())
                && request.isForService()
                && !request.id().isQuestion();
    }

    /** The first statement in a message that is in the name of a correct replica that has not made it. */
    Optional<Statement> forgedIn(List<Statement> statements, long epoch, List<ReplicaId> machines) {
        for (Statement statement : statements) {
            int author = statement.author().value();
            if (isRecorded(statement)
                    && author < machines.size()
                    && correctMachines.contains(machines.get(author))
                    && !of(epoch).madeLike(statement).contains(statement)
                    && !hasSharedKey(machines.get(author))) {
                return Optional.of(statement);
            }
        }
        return Optional.empty();
    }

    /** A correct replica has stored or sent a statement of its own. */
    void made(Statement statement, long epoch) {
        if (isRecorded(statement)) {
            of(epoch).madeLike(statement).add(statement);
        }
    }

    /** Only messages that count as somebody's vote are recorded. A PAST is not the message that its sender made. */
    private static boolean isRecorded(Statement statement) {
        MessageType type = statement.message().type();
        return switch (type) {
            case COMMIT, COMMITTED, REQ_VIEW_CHANGE -> true;
            case MIN_PAST -> false;
            default -> type.proof() != MessageType.Proof.CHANNEL;
        };
    }

    /** After a restore or a recovery, the agreed time of an epoch's first state may come from a batch that no replica has executed. */
    void began(Observation.Began began) {
        SequenceNumber begin = began.config().epoch().begin();
        StateImage first = began.memory().states().get(begin);
        if (first != null && times.getOrDefault(begin, 0L) == 0) {
            times.put(begin, Bookkeeping.headOf(first).timeMillis());
        }
    }

    /** The agreed time at a position whose batch proposes this one. Some correct replica has executed the position before it. */
    long agreedMillis(SequenceNumber at, long proposedMillis) {
        long time = Math.max(times.lowerEntry(at).getValue(), proposedMillis);
        times.put(at, time);
        return time;
    }

    /** A correct client sends a request with this lifetime, perhaps again. A script's client knows the time of the start. */
    void sent(RequestId request, long lifetimeMillis) {
        lastRuns.computeIfAbsent(
                request,
                first -> Math.max(
                                SimReplica.WALL_CLOCK_AT_START,
                                times.lastEntry().getValue())
                        + lifetimeMillis);
    }

    long lastRunMillis(RequestId request) {
        return lastRuns.getOrDefault(request, Long.MAX_VALUE);
    }

    void named(ReplicaId machine, long start) {
        highestStarts.merge(machine, start, Math::max);
    }

    /** No stream of this machine may start after this place. */
    long highestStart(ReplicaId machine) {
        return highestStarts.getOrDefault(machine, 0L);
    }

    /** The machine of each replica of a configuration, by id. */
    static List<ReplicaId> machinesOf(ClusterConfig config) {
        return new Places(config)
                .all().stream().map(peer -> ((Peer.OfReplica) peer).id()).toList();
    }
}
