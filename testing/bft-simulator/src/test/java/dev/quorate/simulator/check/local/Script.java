package dev.quorate.simulator.check.local;

import static dev.quorate.simulator.check.local.Messages.at;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.core.smr.ViewPatience;
import dev.quorate.core.smr.state.Bookkeeping;
import dev.quorate.core.smr.state.SessionTable;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.byzantine.Adversary;
import dev.quorate.simulator.crypto.SimulatedSignatures;
import dev.quorate.simulator.crypto.SimulatedUsigs;
import dev.quorate.simulator.kernel.Seed;
import dev.quorate.simulator.node.Members;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Violation;
import dev.quorate.usig.Usig;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * A history that a test writes step by step, for the smallest cluster that tolerates one fault. Replica 1 is correct and has
 * started. The others are not watched, and so may send anything, until the test starts them too.
 */
final class Script {
    static final int CHECKPOINT_INTERVAL = 2;
    static final int WINDOW = 4;
    static final ClientId CLIENT = new ClientId(0);

    private final Members members;
    private final List<Usig> usigs = new ArrayList<>();
    private final LocalInvariantsChecker checker = new LocalInvariantsChecker(Set.of(CLIENT));
    private final List<Violation> found = new ArrayList<>();
    private ClusterConfig config;
    private ReplicaId actor = new ReplicaId(1);

    Script(Protocol protocol) {
        this(protocol, false);
    }

    Script(Protocol protocol, boolean fastReads) {
        int n = protocol == Protocol.PBFT ? 4 : 3;
        Limits limits = Limits.defaults()
                .with(Limit.CHECKPOINT_INTERVAL, CHECKPOINT_INTERVAL)
                .with(Limit.WINDOW, WINDOW);
        members = Members.create(new Seed(1), protocol, SimulatedSignatures.NAME, n, 1, limits, fastReads);
        config = members.config();
        IntStream.range(0, n).forEach(id -> usigs.add(SimulatedUsigs.forged(id)));
        starts();
    }

    ClusterConfig config() {
        return config;
    }

    /** The history holds so far, and this step is the one that breaks the invariant. */
    void breaks(Invariant invariant, String explanation, Runnable step) {
        holds();
        step.run();
        assertThat(found).isNotEmpty();
        assertThat(found.get(0).invariant()).as(found.get(0).explanation()).isEqualTo(invariant.label());
        assertThat(found.get(0).explanation()).contains(explanation);
    }

    void holds() {
        assertThat(found).isEmpty();
    }

    /** All observations have the same time: only their order may matter. */
    Script shows(Observation observation) {
        checker.observe(observation).ifPresent(found::add);
        return this;
    }

    // --- messages

    <M extends ReplicaMessage> Verified<M> seal(M message) {
        int id = message.replica().value();
        return Adversary.sealer(config, id, members.replicas().get(id), usigs.get(id))
                .seal(message);
    }

    /** The same with a copy of the sender's USIG that has certified nothing. */
    <M extends ReplicaMessage> Verified<M> sealWithFirstCounter(M message) {
        int id = message.replica().value();
        return Adversary.sealer(config, id, members.replicas().get(id), SimulatedUsigs.forged(id))
                .seal(message);
    }

    /** A request in the name of the correct client, which has not sent it. */
    Verified<Request> forge(long number) {
        return forge(number, 0);
    }

    Verified<Request> forge(long number, long deadline) {
        Request request = new Request(new RequestId(CLIENT, 1, number), Bytes.wrap(new byte[] {(byte) number}));
        return Adversary.sealer(config, CLIENT.value(), members.clients().get(0), usigs.get(0))
                .seal(request.withDeadline(deadline));
    }

    /** A batch with a request that the client has sent. */
    Batch batch(long number, long timeMillis) {
        Verified<Request> request = forge(number);
        shows(new Observation.Submitted(
                0, request.message().id(), request.message().operation()));
        return Batches.of(List.of(request), timeMillis, Bytes.EMPTY, Bytes.EMPTY);
    }

    Batch batch(long number) {
        return batch(number, 0);
    }

    // --- starts

    /** The steps that follow are those of this replica. */
    Script as(int replica) {
        actor = new ReplicaId(replica);
        return this;
    }

    /** The starts and messages that follow belong to this epoch. */
    Script in(ClusterConfig next) {
        config = next;
        return this;
    }

    Script starts() {
        return begins(0, config.epoch().begin().value(), new Event.Recovered(new TreeMap<>(), List.of(), false, true));
    }

    /** Starts as the replica of a restored cluster does, with a state that has this agreed time. */
    Script startsAtTime(long millis) {
        Bookkeeping.Head head = new Bookkeeping.Head(millis, Optional.empty(), new TreeMap<>(), Bytes.EMPTY);
        StateImage state = new StateImage.Builder(
                        Bookkeeping.of(head, new SessionTable(config.limits())), Optional.empty())
                .build();
        return begins(0, 0, new Event.Recovered(new TreeMap<>(Map.of(at(0), state)), List.of(), false, true));
    }

    Script restarts(long view, long stable, Verified<?>... records) {
        return begins(view, stable, new Event.Recovered(new TreeMap<>(), List.of(records), false, false));
    }

    Script restartsWithoutItsStore() {
        return begins(0, 0, new Event.Recovered(new TreeMap<>(), List.of(), true, false));
    }

    private Script begins(long view, long stable, Event.Recovered memory) {
        ProtocolStatus status = new ProtocolStatus(
                new View(view),
                actor,
                at(0),
                at(0),
                at(stable),
                0,
                false,
                0,
                0,
                0,
                0,
                ViewPatience.NONE,
                Optional.empty());
        return shows(new Observation.Began(0, actor, actor, config, memory, status));
    }

    // --- steps

    Script gets(Event event) {
        return shows(new Observation.Handled(0, actor, event));
    }

    Script receives(Verified<?> message) {
        return gets(new Event.Received(message));
    }

    Script receives(ReplicaMessage... messages) {
        Arrays.stream(messages).forEach(message -> receives(seal(message)));
        return this;
    }

    Script stores(Verified<?> record) {
        return shows(new Observation.Stored(0, actor, record));
    }

    /** MinBFT: receives a message of a stream, and handles it. */
    <M extends ReplicaMessage> Verified<M> handles(M message) {
        Verified<M> sealed = seal(message);
        receives(sealed).stores(sealed);
        return sealed;
    }

    /** MinBFT: handles a message, and finds that it does not count. */
    <M extends ReplicaMessage> Verified<M> ignores(M message) {
        Verified<M> sealed = handles(message);
        reports(new Notice.Rejected(RejectionReason.CONFLICTING, sealed));
        return sealed;
    }

    /** Stores and broadcasts a message. */
    <M extends ReplicaMessage> Verified<M> sends(M message) {
        Verified<M> sealed = seal(message);
        stores(sealed).applies(new Effect.Broadcast(sealed));
        return sealed;
    }

    Script applies(Effect effect) {
        return shows(new Observation.Applied(0, actor, effect));
    }

    Script reports(Notice notice) {
        return applies(new Effect.Report(notice));
    }

    Script commits(long view, long at, Batch batch) {
        return reports(new Notice.Committed(new View(view), at(at), batch.digest()));
    }

    Script executes(long at, Batch batch) {
        return reports(new Notice.BatchScheduled(
                at(at), batch.requests().stream().map(Request::id).toList()));
    }

    /** Leaves for a view because replicas 0 and 2 ask for it. */
    Script leavesFor(long view) {
        receives(Messages.wish(0, view), Messages.wish(2, view));
        return reports(new Notice.ViewLeft(new View(view)));
    }

    Script enters(long view) {
        return reports(new Notice.ViewEntered(new View(view), new View(view).primary(config.n())));
    }
}
