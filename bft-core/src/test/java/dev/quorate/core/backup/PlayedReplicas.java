package dev.quorate.core.backup;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Epoch;
import dev.quorate.core.InvocationException;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.BackupPart;
import dev.quorate.core.message.FetchBackup;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Stable;
import dev.quorate.core.wire.Envelope;
import dev.quorate.crypto.Bytes;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Replicas that serve one state in virtual time. A correct one answers after {@value #DELAY_MILLIS} ms. */
final class PlayedReplicas implements BackupChannel {
    static final int DELAY_MILLIS = 5;

    /** How a replica departs from the correct answer. */
    @FunctionalInterface
    interface Behavior {
        void answer(FetchBackup fetch, BackupPart correct);
    }

    private record InFlight(long atMillis, long order, BackupPart answer) {}

    final Map<Integer, Behavior> behaviors = new TreeMap<>();
    final Set<Integer> caught = new TreeSet<>();
    final List<Integer> released = new ArrayList<>();

    /** The length of all correct answers so far. */
    long askedBytes;

    long losesEndsUntilMillis;
    long closesAtMillis = Long.MAX_VALUE;

    private final SignedState state;
    private final PriorityQueue<InFlight> inFlight =
            new PriorityQueue<>(Comparator.comparingLong(InFlight::atMillis).thenComparingLong(InFlight::order));
    private long nowMillis;
    private long lastNumber;
    private long sent;

    PlayedReplicas(SignedState state) {
        this.state = state;
    }

    void deliver(BackupPart answer, long afterMillis) {
        inFlight.add(new InFlight(nowMillis + afterMillis, sent++, answer));
    }

    @Override
    public ClusterConfig cluster() {
        return state.config();
    }

    @Override
    public SequenceNumber order(ClusterConfig config) {
        return state.at();
    }

    @Override
    public RequestId nextId() {
        return new RequestId(new ClientId(0), 1, ++lastNumber);
    }

    @Override
    public void send(Epoch epoch, ReplicaId to, FetchBackup fetch) {
        if (fetch.kind() == FetchBackup.Kind.END) {
            if (nowMillis >= losesEndsUntilMillis) {
                released.add(to.value());
                deliver(new BackupPart(to, fetch.id(), Bytes.EMPTY), DELAY_MILLIS);
            }
        } else if (epoch.equals(cluster().epoch())) {
            BackupPart correct = correctAnswer(to, fetch);
            askedBytes += correct.content().length();
            behaviors
                    .getOrDefault(to.value(), (asked, answer) -> deliver(answer, DELAY_MILLIS))
                    .answer(fetch, correct);
        }
    }

    private BackupPart correctAnswer(ReplicaId of, FetchBackup fetch) {
        if (fetch.kind() == FetchBackup.Kind.HEAD) {
            Bytes stable = Envelope.unsignedFrame(cluster(), new Stable(of, state.certificate()));
            return new BackupPart(of, fetch.id(), false, stable, state.cluster().handovers());
        } else if (fetch.nodes().isEmpty()) {
            return new BackupPart(of, fetch.id(), state.image().part(fetch.part()));
        }
        ByteArrayOutputStream nodes = new ByteArrayOutputStream();
        fetch.nodes().forEach(id -> nodes.writeBytes(state.node(id).unsafeArray()));
        return new BackupPart(of, fetch.id(), Bytes.wrap(nodes.toByteArray()));
    }

    @Override
    public Optional<BackupPart> receive(long timeoutMillis) {
        if (nowMillis >= closesAtMillis) {
            throw new InvocationException(InvocationException.Reason.CLOSED, "the client is closed");
        }
        if (inFlight.isEmpty() || inFlight.peek().atMillis() > nowMillis + timeoutMillis) {
            nowMillis += timeoutMillis;
            return Optional.empty();
        }
        nowMillis = inFlight.peek().atMillis();
        return Optional.of(inFlight.remove().answer());
    }

    @Override
    public void onWrongAnswer(ReplicaId replica) {
        caught.add(replica.value());
    }

    @Override
    public long nowMillis() {
        return nowMillis;
    }
}
