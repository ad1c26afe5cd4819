package dev.quorate.simulator.explore;

import static dev.quorate.core.message.MessageType.BATCH_BODY;
import static dev.quorate.core.message.MessageType.CHECKPOINT;
import static dev.quorate.core.message.MessageType.COMMIT;
import static dev.quorate.core.message.MessageType.FETCH_BATCH;
import static dev.quorate.core.message.MessageType.FETCH_STATE;
import static dev.quorate.core.message.MessageType.HANDOVER;
import static dev.quorate.core.message.MessageType.MIN_ACCEPT;
import static dev.quorate.core.message.MessageType.MIN_BEGIN;
import static dev.quorate.core.message.MessageType.MIN_COMMIT;
import static dev.quorate.core.message.MessageType.MIN_NEW_VIEW;
import static dev.quorate.core.message.MessageType.MIN_PAST;
import static dev.quorate.core.message.MessageType.MIN_PREPARE;
import static dev.quorate.core.message.MessageType.MIN_VIEW_CHANGE;
import static dev.quorate.core.message.MessageType.NEW_VIEW;
import static dev.quorate.core.message.MessageType.PREPARE;
import static dev.quorate.core.message.MessageType.PRE_PREPARE;
import static dev.quorate.core.message.MessageType.READ;
import static dev.quorate.core.message.MessageType.READ_REPLY;
import static dev.quorate.core.message.MessageType.REPLY;
import static dev.quorate.core.message.MessageType.REQUEST;
import static dev.quorate.core.message.MessageType.REQ_VIEW_CHANGE;
import static dev.quorate.core.message.MessageType.STABLE;
import static dev.quorate.core.message.MessageType.STATE_PART;
import static dev.quorate.core.message.MessageType.VIEW_CHANGE;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SignedChange;
import dev.quorate.core.View;
import dev.quorate.core.message.MessageType;
import dev.quorate.simulator.crypto.SimulatedSignatures;
import dev.quorate.simulator.node.Members;
import dev.quorate.simulator.node.service.ServiceOnMap;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/** Writes the rounds of a small world, in terms that both protocols share. */
final class Script {
    /** Short timeouts, so that progress takes few steps; and clients that never give up. */
    private static final Limits LIMITS = Limits.defaults()
            .with(Limit.CHECKPOINT_INTERVAL, 2)
            .with(Limit.WINDOW, 4)
            .with(Limit.IDLE_STATUS_INTERVAL, 200)
            .with(Limit.VIEW_TIMEOUT, 400)
            .with(Limit.CLIENT_RETRY, 100)
            .with(Limit.CLIENT_TIMEOUT, Limit.CLIENT_TIMEOUT.max());

    private static final MessageType[] STREAMS = {MIN_PREPARE, MIN_COMMIT, MIN_VIEW_CHANGE, MIN_NEW_VIEW, MIN_PAST};

    private static final int TICKS_BEFORE_TRANSFER = 5;
    /** The manifest and the chunks, and both again from another replica if the liar was asked. */
    private static final int TRANSFER_ROUNDS = 4;

    /** A root, two or more leaves, and values that are nodes of their own. */
    private static final ServiceOnMap.Shape MAP = new ServiceOnMap.Shape(true, 12, 2_000);

    private static final int MAP_LEVELS = 3;

    private final Members members;
    private final boolean isPbft;
    private final int n;
    private final List<Round> rounds = new ArrayList<>();
    /** The last round in which a message of a type was due for a party. */
    private final Map<List<Object>, Integer> lastDue = new HashMap<>();

    private View view = View.ZERO;
    private List<SequenceNumber> positions = List.of(new SequenceNumber(1));
    private boolean inNextEpoch;
    private boolean calm;
    private int away;
    private int ticks;
    private int crashes;
    private boolean hasMap;

    Script(Protocol protocol, boolean fastReads) {
        isPbft = protocol == Protocol.PBFT;
        n = isPbft ? 4 : 3;
        members = Members.create(Cast.SEED, protocol, SimulatedSignatures.NAME, n, Cast.CLIENTS, LIMITS, fastReads);
    }

    Members members() {
        return members;
    }

    List<Round> rounds() {
        return List.copyOf(rounds);
    }

    int crashes() {
        return crashes;
    }

    Optional<ServiceOnMap.Shape> map() {
        return hasMap ? Optional.of(MAP) : Optional.empty();
    }

    // --- settings

    /** The service runs on a map. */
    Script onMap() {
        hasMap = true;
        return this;
    }

    /** In each history, one replica may crash once, at any point of a round that is disturbed. */
    Script withCrash() {
        crashes = 1;
        return this;
    }

    /** Rounds that only set the scene, and are never disturbed. */
    Script calmly(Consumer<Script> steps) {
        boolean before = calm;
        calm = true;
        steps.accept(this);
        calm = before;
        return this;
    }

    /** Rounds in which one replica gets no message. */
    Script without(int replica, Consumer<Script> steps) {
        away = 1 << replica;
        steps.accept(this);
        away = 0;
        return this;
    }

    /** The next rounds are about these positions. */
    Script at(long... numbers) {
        positions = LongStream.of(numbers).mapToObj(SequenceNumber::new).toList();
        return this;
    }

    // --- clients

    /** A client opens its session, and signs its first request. */
    Script open(int client, Input invocation) {
        return calmly(steps -> {
            act(client(client), invocation);
            deliver(replicas(), REQUEST).from = OptionalInt.of(n + client);
            deliver(client(client), REPLY);
        });
    }

    /** A client sends a change of a limit, signed by all replicas. */
    Script openForChange(int client) {
        ClusterConfig config = members.config();
        ClusterConfig next =
                ClusterChange.of(config).limit(Limit.PIPELINE_DEPTH, 4).next();
        return open(
                client,
                new Input.Change(
                        SignedChange.of(config, next, members.replicas()).encode()));
    }

    Script invoke(int client, Input invocation) {
        act(client(client), invocation);
        return this;
    }

    /** The primary gets what a client has signed. */
    Script request(int client) {
        Round round = deliver(1 << view.primary(n).value(), REQUEST);
        round.from = OptionalInt.of(n + client);
        round.since = 0;
        round.calm = true;
        return this;
    }

    Script reply(int client) {
        withLies(deliver(client(client), REPLY, HANDOVER), REPLY, HANDOVER);
        return this;
    }

    Script fastRead(int client, String operation) {
        invoke(client, new Input.FastRead(operation));
        deliver(replicas(), READ);
        withLies(deliver(client(client), READ_REPLY), READ_REPLY);
        return this;
    }

    // --- the normal case

    Script order() {
        return propose().vote();
    }

    Script propose() {
        if (isPbft) {
            withLies(deliver(replicas(), PRE_PREPARE), PRE_PREPARE);
        } else {
            withLies(deliver(replicas(), STREAMS), MIN_PREPARE).longestLie = 2;
        }
        return this;
    }

    Script vote() {
        if (isPbft) {
            withLies(deliver(replicas(), PREPARE), PREPARE);
            withLies(deliver(replicas(), COMMIT), COMMIT);
        } else {
            withLies(deliver(replicas(), STREAMS), MIN_COMMIT);
        }
        return this;
    }

    /** Everything that the last steps delivered is due again, for a replica that has restarted. */
    Script again(Consumer<Script> steps) {
        int first = rounds.size();
        steps.accept(this);
        rounds.subList(first, rounds.size()).forEach(round -> round.since = 0);
        return this;
    }

    /** All replicas lose their power and their unsynced records, and start again. */
    Script powerFailure() {
        act(replicas(), new Input.Restart());
        return this;
    }

    // --- view change

    Script changeView() {
        act(replicas(), new Input.LosePrimary());
        view = view.next();
        withLies(deliver(replicas(), REQ_VIEW_CHANGE), REQ_VIEW_CHANGE).calm = true;
        return beginView();
    }

    private Script beginView() {
        int primary = 1 << view.primary(n).value();
        if (isPbft) {
            withLies(deliver(primary, VIEW_CHANGE), VIEW_CHANGE);
            deliver(replicas() & ~primary, VIEW_CHANGE).calm = true;
            calmly(Script::fetchBatches);
            withLies(deliver(replicas(), NEW_VIEW), NEW_VIEW);
            calmly(Script::fetchBatches);
        } else {
            withLies(deliver(replicas(), STREAMS), MIN_VIEW_CHANGE).since = 0;
            withLies(deliver(replicas(), STREAMS), MIN_NEW_VIEW).since = 0;
            withLies(deliver(replicas(), MIN_ACCEPT), MIN_ACCEPT, MIN_BEGIN);
        }
        return this;
    }

    private void fetchBatches() {
        deliver(replicas(), FETCH_BATCH);
        withLies(deliver(replicas(), BATCH_BODY), BATCH_BODY);
    }

    // --- checkpoints and catching up

    Script checkpoint() {
        withLies(deliver(replicas(), CHECKPOINT), CHECKPOINT, STABLE, HANDOVER);
        return this;
    }

    /** A replica that is behind gives up waiting for batches, and fetches the state part by part. */
    Script fetchState(int behind) {
        for (int i = 0; i < TICKS_BEFORE_TRANSFER; i++) {
            tick();
        }
        for (int i = 0; i < TRANSFER_ROUNDS + (hasMap ? MAP_LEVELS : 0); i++) {
            calmly(steps -> exchange(replicas() & ~(1 << behind), FETCH_STATE)).exchange(1 << behind, STATE_PART);
        }
        return this;
    }

    /** Replicas find out that what they lack is not just late: by probes, or by the view timeout if the liar answers none. */
    Script awaitProbes() {
        for (int i = 0; i < LIMITS.get(Limit.VIEW_TIMEOUT) / LIMITS.get(Limit.STATUS_INTERVAL); i++) {
            tick();
        }
        deliver(replicas(), MessageType.FETCH_COMMITTED);
        deliver(replicas(), MessageType.COMMITTED);
        return tick();
    }

    Script tick() {
        act(client(Cast.CLIENTS) - 1, new Input.Tick(++ticks));
        return this;
    }

    /** Messages of these types are due for some replicas, and the liar offers its own. */
    Script exchange(int receivers, MessageType... types) {
        withLies(deliver(receivers, types), types);
        return this;
    }

    /** The liar offers messages of one type to all replicas. Nothing else is due, and by itself it sends none. */
    Script offer(MessageType type) {
        Round round = withLies(deliver(replicas(), type), type);
        round.since = round.index - 1;
        round.playsAlong = false;
        return this;
    }

    // --- epochs

    Script loseStore(int replica) {
        act(1 << replica, new Input.LoseStore());
        return this;
    }

    /** Replicas that have entered the next epoch begin its first view. */
    Script beginEpoch(View first) {
        withLies(deliver(replicas(), HANDOVER), HANDOVER);
        inNextEpoch = true;
        view = first;
        return calmly(Script::beginView);
    }

    // --- rounds

    int replicas() {
        return (1 << n) - 1;
    }

    private int client(int number) {
        return 1 << (n + number);
    }

    private void act(int parties, Input action) {
        Round round = add(parties);
        round.action = Optional.of(action);
        round.calm = true;
    }

    private Round deliver(int parties, MessageType... types) {
        Round round = add(parties);
        round.types = EnumSet.copyOf(List.of(types));
        round.since = round.index;
        for (int party = 0; party < n + Cast.CLIENTS; party++) {
            for (MessageType type : round.includes(party) ? round.types : Set.<MessageType>of()) {
                Integer last = lastDue.put(List.of(party, type), round.index);
                round.since = Math.min(round.since, last == null ? 0 : last);
            }
        }
        round.parties &= ~away;
        return round;
    }

    private static Round withLies(Round round, MessageType... lies) {
        round.lies = List.of(lies);
        return round;
    }

    private Round add(int parties) {
        Round round = new Round(rounds.size());
        round.parties = parties;
        round.view = view;
        round.positions = positions;
        round.inNextEpoch = inNextEpoch;
        round.calm = calm;
        rounds.add(round);
        return round;
    }
}
