package dev.quorate.simulator.steady;

import static dev.quorate.simulator.steady.Testbed.MILLI;
import static dev.quorate.simulator.steady.Testbed.SECOND;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.message.StatePart;
import dev.quorate.core.wire.Envelope;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.crypto.SimulatedSignatures;
import dev.quorate.simulator.journal.SimEvent;
import dev.quorate.simulator.kernel.Seed;
import dev.quorate.simulator.network.LinkConditions;
import dev.quorate.simulator.network.Packet;
import dev.quorate.simulator.network.SimNetwork;
import dev.quorate.simulator.node.Ending;
import dev.quorate.simulator.node.Members;
import dev.quorate.simulator.node.SimReplica;
import dev.quorate.simulator.node.World;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;

/** A {@link Testbed} whose replicas each have one uplink and one downlink, and the steps of which cases are made. */
final class SiteRun {
    private static final int BYTES_PER_MILLI_OF_A_MBIT = 125;
    private static final int SEGMENT_BYTES = 1_448;
    /** What the headers of TCP and IP leave of a link. */
    private static final double PAYLOAD_SHARE = SEGMENT_BYTES / 1_500.0;

    private static final int LEVEL_POSITIONS = 4;
    private static final int SETTLING_SECONDS = 5;
    private static final long LONGEST_WAIT_NANOS = 120 * SECOND;

    private final Deployment deployment;
    private final Testbed testbed;
    private final World world;
    private final SimNetwork network;
    private final Map<Figure, Double> stated = new EnumMap<>(Figure.class);
    private int mbit;
    /** What a call of the usual size takes the service. */
    private long callNanos;

    private long failed;
    private long failuresCountFromNanos;

    // Since the measurement began.
    private final List<Caller.Call> served = new ArrayList<>();
    private final long[] servedByClient;
    private long beganNanos;
    private long lastResultNanos;
    private long gapNanos;
    private long frames;
    private long bytesOfReplicas;
    private long stateBytes;
    private long lastStatePartNanos;

    /** @param faults prepares the testbed before its start */
    SiteRun(Setting setting, Deployment deployment, Supplier<ReplicatedService> services, Consumer<Testbed> faults) {
        this(setting, deployment, services, faults, UnaryOperator.identity());
    }

    /** @param keys may replace the members' keys */
    SiteRun(
            Setting setting,
            Deployment deployment,
            Supplier<ReplicatedService> services,
            Consumer<Testbed> faults,
            UnaryOperator<Members> keys) {
        this.deployment = deployment;
        this.servedByClient = new long[deployment.clients()];
        Seed seed = new Seed(setting.seed());
        Members members = Members.create(
                seed,
                setting.protocol(),
                SimulatedSignatures.Padded.PADDED_NAME,
                deployment.replicas(),
                deployment.clients() + Testbed.FAULTY_CLIENTS,
                deployment.limits(setting.limits()),
                deployment.fastReads());
        Workload calls = Workload.of(1, 0)
                .withClients(deployment.clients(), 1)
                .withCalls(
                        deployment.fastReads() ? Workload.Calls.FAST_READS : Workload.Calls.WRITES,
                        deployment.requestBytes(),
                        deployment.resultBytes());
        testbed = new Testbed(seed, keys.apply(members), calls, services);
        world = testbed.world();
        network = world.network();
        network.intercept(this::count); // Replaces the testbed's own model of links.
        network.setConditions(new LinkConditions(deployment.delayMillis() * MILLI, 0, 0, 1, 0, 0, 0));
        network.boundQueues(members.config());
        world.journal().listen(this::countState);
        setMbit(deployment.mbit());
        faults.accept(testbed);
        testbed.start();
        for (Caller caller : testbed.callers()) {
            caller.onEnded(this::onEnded);
            for (int loop = 1; loop < deployment.depth(); loop++) {
                testbed.after(Testbed.WARM_NANOS, caller::callLater);
            }
        }
    }

    private boolean count(Packet packet, Peer to) {
        if (network.reach(packet.from(), to).isPresent()) {
            frames++;
            bytesOfReplicas +=
                    packet.from() instanceof Peer.OfReplica ? packet.frame().length() : 0;
        }
        return false;
    }

    private void countState(SimEvent event) {
        if (event instanceof SimEvent.Delivered delivered
                && delivered.validation() instanceof Validation.Accepted accepted
                && accepted.message().message() instanceof StatePart) {
            stateBytes += delivered.frame().length();
            lastStatePartNanos = world.now();
        }
    }

    private void onEnded(Caller.Call call) {
        if (call.isOk()) {
            served.add(call);
            servedByClient[call.client().value()]++;
            gapNanos = Math.max(gapNanos, world.now() - lastResultNanos);
            lastResultNanos = world.now();
        } else if (world.now() - call.waitNanos() >= failuresCountFromNanos) {
            failed++;
        }
    }

    Testbed testbed() {
        return testbed;
    }

    void setMbit(int next) {
        for (SimReplica replica : testbed.replicas()) {
            network.widen(replica.peer(), mbit * BYTES_PER_MILLI_OF_A_MBIT);
            network.narrow(replica.peer(), next * BYTES_PER_MILLI_OF_A_MBIT);
        }
        mbit = next;
    }

    void narrowClient(int id, int thinMbit) {
        network.narrow(new Peer.OfClient(new ClientId(id)), thinMbit * BYTES_PER_MILLI_OF_A_MBIT);
    }

    void setFrameMillis(int millis) {
        testbed.replicas().forEach(replica -> network.setFrameNanos(replica.peer(), millis * MILLI));
    }

    /** Calls of another size than the deployment's stay free. */
    void setCallMillis(int millis) {
        callNanos = millis * MILLI;
        world.workTimes().setCalls(call -> call.bytes().length() == deployment.requestBytes() ? callNanos : 0);
    }

    /** Applies to the replicas whose keys are external. */
    void setSignatureMillis(int millis) {
        testbed.replicas().forEach(replica -> world.workTimes().setSignatures(replica.id(), millis * MILLI));
    }

    /** Under packet loss, TCP Reno carries only so much on each connection, however wide the link is (Mathis et al. 1997). */
    void losePackets(double share) {
        double bytesPerMilli = SEGMENT_BYTES * Math.sqrt(1.5 / share) / (2 * deployment.delayMillis());
        testbed.replicas().forEach(replica -> network.limitConnections(replica.peer(), (int) bytesPerMilli));
    }

    /** All other clients stop. */
    void keepClients(int count) {
        testbed.callers().stream().skip(count).forEach(Caller::stop);
    }

    void kill(int id) {
        SimReplica replica = testbed.replicas().get(id);
        replica.crash(Ending.KILLED);
        for (Peer other : testbed.othersThan(replica.peer())) {
            network.sever(replica.peer(), other);
            network.sever(other, replica.peer());
            testbed.after(deployment.delayMillis() * MILLI, () -> network.disconnect(replica.peer(), other));
        }
    }

    /** From now on, so many of the last replicas corrupt their stripes and their signed votes, which still load the links. */
    void corruptLast(int replicas) {
        network.intercept((packet, to) -> {
            count(packet, to);
            boolean lies = packet.from() instanceof Peer.OfReplica from
                    && from.id().value() >= deployment.replicas() - replicas
                    && Envelope.unverified(packet.frame()).orElseThrow().type().isTransferable();
            if (lies) {
                byte[] frame = packet.frame().toArray();
                frame[frame.length / 2]++;
                network.transmit(new Packet(packet.from(), Bytes.wrap(frame)), to);
            }
            return lies;
        });
    }

    void restart(int id) {
        SimReplica replica = testbed.replicas().get(id);
        replica.restart(true);
        for (Peer other : testbed.othersThan(replica.peer())) {
            network.mend(replica.peer(), other);
            network.mend(other, replica.peer());
            network.reach(replica.peer(), other).ifPresent(node -> network.reconnect(replica.peer(), other));
        }
    }

    void pass(int seconds) {
        testbed.runUntil(world.now() + seconds * SECOND, () -> false);
    }

    private boolean await(BooleanSupplier condition) {
        testbed.runUntil(world.now() + LONGEST_WAIT_NANOS, condition);
        return condition.getAsBoolean();
    }

    /** Waits until so many positions after the first checkpoint are executed, or before it if negative. */
    void awaitCheckpoint(int offset) {
        int position = testbed.config().limits().get(Limit.CHECKPOINT_INTERVAL) + offset;
        await(() -> testbed.witness().executed() >= position);
    }

    void awaitResults(int count) {
        await(() -> served.size() >= count);
    }

    /** Measures how long a replica needs to execute what the others have now. */
    void awaitCatchUp(int id) {
        long position = testbed.witness().executed();
        awaitPosition(id, () -> position);
    }

    /** Measures how long a replica needs to come within a few positions of the others, which go on. */
    void awaitLevel(int id) {
        awaitPosition(id, () -> testbed.witness().executed() - LEVEL_POSITIONS);
    }

    private void awaitPosition(int id, LongSupplier position) {
        awaitCatchUp(() -> testbed.replicas().get(id).executed() >= position.getAsLong());
    }

    void awaitCatchUp(BooleanSupplier hasCaughtUp) {
        long since = world.now();
        if (await(hasCaughtUp)) {
            state(Figure.CATCH_UP, (double) (world.now() - since) / MILLI);
        }
    }

    /** Lets one replica's links be thinner for a while. */
    void throttle(int id, int thinMbit, int seconds) {
        Peer peer = testbed.replicas().get(id).peer();
        network.narrow(peer, thinMbit * BYTES_PER_MILLI_OF_A_MBIT);
        pass(seconds);
        network.widen(peer, thinMbit * BYTES_PER_MILLI_OF_A_MBIT);
    }

    /** Counts the copies of a fetched state, including those that are still in queues. */
    void measureCopiesOfState(int neededBytes) {
        await(() -> world.now() > lastStatePartNanos + 2 * SECOND);
        state(Figure.COPIES, stateBytes < neededBytes ? Double.NaN : (double) stateBytes / neededBytes);
    }

    /** Earlier calls count only if they have failed. */
    void beginMeasurement() {
        served.clear();
        Arrays.fill(servedByClient, 0);
        beganNanos = world.now();
        lastResultNanos = beganNanos;
        gapNanos = 0;
        frames = 0;
        bytesOfReplicas = 0;
    }

    /** Only calls that begin from now on count as failed. */
    void forgetFailures() {
        failuresCountFromNanos = world.now();
        failed = 0;
    }

    void settle() {
        pass(SETTLING_SECONDS);
        beginMeasurement();
    }

    /** Records a figure that only the script knows. */
    void state(Figure figure, double value) {
        stated.put(figure, value);
    }

    Measurement measurement() {
        double seconds = (double) (world.now() - beganNanos) / SECOND;
        double proposed = served.stream().mapToDouble(Caller.Call::bytes).sum() * (deployment.replicas() - 1);
        double replied = (double) served.size() * deployment.resultBytes();
        double uplink = seconds * 1_000 * mbit * BYTES_PER_MILLI_OF_A_MBIT * PAYLOAD_SHARE;
        Map<Figure, Double> figures = testbed.totals();
        figures.put(Figure.MBIT, (double) deployment.mbit());
        figures.put(Figure.DELAY, (double) deployment.delayMillis());
        figures.put(Figure.SECONDS, seconds);
        figures.put(Figure.RATE, served.size() / seconds);
        long slowCalls = served.stream()
                .filter(call -> call.bytes() == deployment.requestBytes())
                .count();
        double ofService = slowCalls * callNanos / (seconds * SECOND);
        figures.put(Figure.SHARE, Math.max(ofService, (proposed + replied / deployment.replicas()) / uplink));
        figures.put(Figure.WAIT, medianMillis());
        figures.put(Figure.GAP, (double) Math.max(gapNanos, world.now() - lastResultNanos) / MILLI);
        figures.put(Figure.FAILED, (double) failed);
        figures.put(Figure.MESSAGES, (double) frames / served.size());
        figures.put(Figure.COPIES, bytesOfReplicas / (proposed + replied));
        figures.putAll(stated);
        return new Measurement(
                (deployment.clients() * deployment.depth()) + " x " + deployment.requestBytes() + " B",
                figures,
                LongStream.of(servedByClient).mapToObj(calls -> calls / seconds).toList());
    }

    /** Of the calls that are as large as those of the first client. */
    private double medianMillis() {
        int bytes = testbed.callers().get(0).requestBytes();
        long[] waits = served.stream()
                .filter(call -> call.bytes() == bytes)
                .mapToLong(Caller.Call::waitNanos)
                .sorted()
                .toArray();
        return waits.length == 0 ? Double.NaN : (double) waits[waits.length / 2] / MILLI;
    }
}
