package dev.quorate.simulator.byzantine;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.Complaint;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Reservation;
import dev.quorate.core.runtime.ClientCore;
import dev.quorate.core.runtime.Handovers;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.wire.MessageValidator;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.OperationGenerator;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.network.Packet;
import dev.quorate.simulator.network.SimNetwork;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Places;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * A faulty client: says different things to different replicas under one number, signs wrongly, jumps in its numbers and
 * sessions, floods, sends what is no message at all, and conspires with faulty replicas: it makes requests for them that some
 * replicas believe and others do not.
 */
public final class ByzantineClient implements SimNetwork.Node {
    private final World world;
    private final Peer self;
    private final ClientId id;
    private final OperationGenerator generator;
    private final Randomness random;
    private Sealer sealer;
    private final Sealer wrongKey;
    private final Sealer forger;
    private final HalfBelieved halfBelieved;
    private final Loot loot;
    private final ClientId victim;
    private final long maxPauseNanos;
    private long session = 1;
    private long number = 1;
    private long highestSession;
    private boolean isStopped;
    /** Of the view that a correct replica has entered last. */
    private int primary;

    private final Map<ClientStrategy, Spells> strategies = new EnumMap<>(ClientStrategy.class);
    /** The request that it keeps asking for; null at first. */
    private Verified<Request> repeated;

    // Of the epoch that it knows; null without a strategy.
    private ClusterConfig config;
    private MessageValidator validator;

    /**
     * A faulty client.
     *
     * @param sealer with its own key
     * @param wrongKey in its own name, but with a key that is not its own
     * @param forger with its own key, but in the name of {@code victim}
     * @param halfBelieved makes its requests for faulty replicas
     * @param loot where these find them
     * @param victim another client
     * @param maxPauseNanos the longest pause between two things that it does
     */
    public ByzantineClient(
            World world,
            ClientId id,
            OperationGenerator generator,
            Sealer sealer,
            Sealer wrongKey,
            Sealer forger,
            HalfBelieved halfBelieved,
            Loot loot,
            ClientId victim,
            long maxPauseNanos) {
        this.world = world;
        this.id = id;
        this.self = new Peer.OfClient(id);
        this.generator = generator;
        this.sealer = sealer;
        this.wrongKey = wrongKey;
        this.forger = forger;
        this.halfBelieved = halfBelieved;
        this.loot = loot;
        this.victim = victim;
        this.maxPauseNanos = maxPauseNanos;
        this.random = world.seed().stream("byzantine client", id.value());
    }

    /** From now on it follows a strategy most of the time. */
    public void adoptStrategy() {
        adopt(random.pick(List.copyOf(EnumSet.range(ClientStrategy.LEAVES_GAPS, ClientStrategy.KEEPS_ASKING))));
    }

    /** From now on it follows this strategy most of the time. */
    public void adopt(ClientStrategy lasting) {
        adopt(lasting, Spells.ALWAYS);
    }

    /** From now on it has primaries replaced, and may also flood and force snapshots. */
    public void playForTime() {
        world.onNotice((replica, notice) -> {
            if (notice instanceof Notice.ViewEntered entered) {
                primary = entered.primary().value();
            }
        });
        List<ClientStrategy> drawn = new ArrayList<>(random.some(
                List.of(ClientStrategy.COMPARES, ClientStrategy.FLOODS_BACKUPS, ClientStrategy.FORCES_SNAPSHOTS), 0.4));
        if (!drawn.contains(ClientStrategy.COMPARES)
                || Complaint.trialPeriod(world.members().config()).isZero()
                || random.chance(0.4)) {
            drawn.add(ClientStrategy.COMPLAINS);
        }
        drawn.forEach(lasting ->
                adopt(lasting, Spells.draw(random, world.members().config().limits())));
    }

    private void adopt(ClientStrategy lasting, Spells spells) {
        strategies.put(lasting, spells);
        world.coverage().count("byzantine client: " + lasting);
        enter(world.members().config());
    }

    /** Begins, and goes on until it is stopped. */
    public void start() {
        world.scheduler().after(random.between(maxPauseNanos / 2, maxPauseNanos), () -> {
            if (!isStopped) {
                act();
                start();
            }
        });
    }

    public void stop() {
        isStopped = true;
    }

    private void follow(ClientStrategy lasting) {
        switch (lasting) {
            case LEAVES_GAPS -> {
                session++;
                number = 2;
                toAll(request(number++));
            }
            case OPENS_SESSIONS -> openSession();
            case ASKS_SOME -> {
                Bytes frame = request(number++).frame();
                IntStream.range(0, world.members().config().n())
                        .filter(replica -> random.chance(0.5))
                        .forEach(replica -> send(frame, replica));
            }
            case RESERVES -> reserve();
            case COMPLAINS -> toAll(sealer.seal(new Complaint(id, Limit.CLIENT_TIMEOUT.max(), 0)));
            case COMPARES -> compare();
            case FLOODS_BACKUPS -> floodBackups();
            case FORCES_SNAPSHOTS -> forceSnapshot();
            case KEEPS_ASKING -> {
                repeated = repeated == null ? request(number++) : repeated;
                toAll(repeated);
            }
        }
    }

    /** With an earlier figure or without one. */
    private void compare() {
        long millis = random.skewed(1, Limit.CLIENT_TIMEOUT.max());
        toAll(sealer.seal(new Complaint(id, millis, 0, millis, random.chance(0.5) ? 0 : random.skewed(1, millis))));
    }

    /** Request 2 of sessions that never begin. */
    private void floodBackups() {
        for (int i = 2 * config.limits().get(Limit.REQUESTS_PER_SESSION); i >= 0; i--) {
            session++;
            Bytes frame = request(2).frame();
            IntStream.range(0, world.members().config().n())
                    .filter(replica -> replica != primary)
                    .forEach(replica -> send(frame, replica));
        }
        number = 3;
    }

    /** An operation comes first, or the last checkpoint would do. The session is new, so that no other request has that number. */
    private void forceSnapshot() {
        highestSession = Math.max(highestSession, session) + 1;
        session = highestSession;
        toAll(request(1));
        RequestId second = new RequestId(id, session, 2);
        world.changes().add(second);
        world.show(new Observation.SubmittedToReplicas(world.now(), second));
        toAll(sealer.seal(new Request(second, Bytes.EMPTY, Request.Kind.CHECKPOINT)));
        number = 3;
    }

    private void act() {
        if (!strategies.isEmpty() && random.chance(0.9)) {
            strategies.forEach((lasting, spells) -> {
                if (spells.isOn(world.now())) {
                    follow(lasting);
                }
            });
            return;
        }
        switch (random.below(10)) {
            case 0, 1 -> differentPayloads();
            case 2 -> toAll(request(number++));
            case 3 -> jump();
            case 4 -> openSession();
            case 5 -> flood();
            case 6 -> toAll(forge());
            case 7 -> conspire();
            case 8 -> reserve();
            default -> garbage();
        }
    }

    /** L2: one number, another operation for each replica. */
    private void differentPayloads() {
        world.coverage().count("byzantine client: one number, different operations");
        for (int i = 0; i < world.members().config().n(); i++) {
            send(request(number).frame(), i);
        }
        if (random.chance(0.7)) {
            number++;
        }
    }

    /** L3: far ahead, or back. */
    private void jump() {
        world.coverage().count("byzantine client: jumps");
        toAll(request(random.chance(0.5) ? random.skewed(1, Long.MAX_VALUE) : Math.max(1, number - random.below(4))));
    }

    private void openSession() {
        world.coverage().count("byzantine client: opens sessions");
        highestSession = Math.max(highestSession, session);
        session = random.chance(0.1) ? random.skewed(1, Long.MAX_VALUE - 10) : session + 1;
        number = 1;
        toAll(request(number++));
        if (session > highestSession
                && world.seed().stream("byzantine client closes", session).chance(0.3)) {
            closeAndGoOn();
        }
    }

    /** What follows a CLOSE must not execute. Only in a new session: checkers tell a CLOSE from an operation by its number. */
    private void closeAndGoOn() {
        world.coverage().count("byzantine client: calls after a CLOSE");
        world.changes().add(new RequestId(id, session, number));
        toAll(request(number++));
        toAll(request(number++));
        session++;
        number = 1;
    }

    /** For requests that are old, pending or never sent, in more sessions than a client may have. */
    private void reserve() {
        world.coverage().count("byzantine client: reserves");
        for (int i = 0; i < 4; i++) {
            RequestId request = new RequestId(id, session, Math.max(1, number + random.between(-2, 2)));
            Reservation wish = new Reservation(request, (int) random.skewed(1, Integer.MAX_VALUE));
            toAll(sealer.seal(
                    new Request(new RequestId(id, random.between(1, 20), RequestId.QUESTION), wish.encode())));
        }
    }

    private void flood() {
        world.coverage().count("byzantine client: floods");
        int victim = random.below(world.members().config().n());
        for (int i = 0; i < 100; i++) {
            send(request(number + i).frame(), victim);
        }
    }

    /** Signed with the wrong key, in its own name or in another's. */
    private Verified<? extends Message> forge() {
        world.coverage().count("byzantine client: forges");
        return random.chance(0.5)
                ? wrongKey.seal(new Request(new RequestId(id, session, number), generator.next(random)))
                : forger.seal(new Request(new RequestId(victim, session, number), generator.next(random)));
    }

    /** Without a signature, and with right tags for some replicas only: a correct primary proposes none of these. */
    private void conspire() {
        world.coverage().count("byzantine client: conspires");
        Request request = content(number);
        loot.add(halfBelieved.seal(request, random));
        if (random.chance(0.5)) {
            number++;
        }
    }

    private void garbage() {
        world.coverage().count("byzantine client: garbage");
        byte[] bytes = request(number).frame().toArray();
        bytes[random.below(bytes.length)] ^= (byte) (1 << random.below(Byte.SIZE));
        send(Bytes.wrap(bytes), random.below(world.members().config().n()));
    }

    private Verified<Request> request(long withNumber) {
        return sealer.seal(content(withNumber));
    }

    private Request content(long withNumber) {
        RequestId request = new RequestId(id, session, withNumber);
        Request content = new Request(
                request,
                generator.next(random),
                world.changes().contains(request) ? Request.Kind.CLOSE : Request.Kind.OPERATION,
                (int) (withNumber % 3),
                withNumber % 7 == 3 ? 1 : 0);
        return withNumber % 2 == 0
                ? content.askingForWrites(world.members().config().versions())
                : content;
    }

    private void toAll(Verified<? extends Message> message) {
        for (int i = 0; i < world.members().config().n(); i++) {
            send(message.frame(), i);
        }
    }

    private void send(Bytes frame, int replica) {
        world.network().send(new Packet(self, frame), new Peer.OfReplica(new ReplicaId(replica)));
    }

    @Override
    public void receive(Packet packet, long sentAtNanos) {
        // It does not care for answers, but a strategy has to outlast epochs.
        if (!strategies.isEmpty()) {
            new Places(config)
                    .memberAt(packet.from())
                    .map(sender -> validator.validate(packet.frame(), sender))
                    .ifPresent(this::followHandover);
        }
    }

    private void followHandover(Validation validation) {
        if (validation instanceof Validation.Accepted accepted
                && accepted.message().message() instanceof Handover end) {
            enter(Handovers.next(config, end));
        }
    }

    /** It knows only its first key, and stays behind if that is replaced. */
    private void enter(ClusterConfig next) {
        if (next.clients().containsAll(world.members().config().clients())) {
            ClientCore core = ClientCore.create(next, world.members().clients().get(id.value()), session);
            config = next;
            validator = core.validator();
            sealer = core.sealer();
            repeated = repeated == null ? null : sealer.seal(repeated.message());
        }
    }
}
