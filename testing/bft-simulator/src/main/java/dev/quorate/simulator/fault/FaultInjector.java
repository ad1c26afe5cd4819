package dev.quorate.simulator.fault;

import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.journal.SimEvent;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.network.SimNetwork;
import dev.quorate.simulator.node.MapDamage;
import dev.quorate.simulator.node.SimReplica;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.node.service.ErraticPredictor;
import dev.quorate.simulator.node.service.ErraticService;
import dev.quorate.simulator.observation.Situation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** Makes faults happen when their time has come, and end. */
public final class FaultInjector {
    /** How long it takes until a broken connection is noticed. */
    private static final long DETECTION_NANOS = 100_000_000;

    /** The share of stops in which the replica is closed, and does not crash. */
    private static final double ORDERLY_STOPS = 0.25;

    /** By the fault's strength, from 1. */
    private static final List<ErraticService.Corruption> CORRUPTIONS =
            List.of(ErraticService.Corruption.SILENT, ErraticService.Corruption.VISIBLE);

    /** By the fault's strength, from 1. */
    private static final List<ErraticPredictor.Outlook> WRONG_OUTLOOKS = List.of(
            ErraticPredictor.Outlook.DIFFERENT,
            ErraticPredictor.Outlook.UNAVAILABLE,
            ErraticPredictor.Outlook.TOO_LONG);

    private final World world;
    private final List<Peer> everybody;
    private final Function<Peer, Optional<SimReplica>> replicaOf;
    private final BiConsumer<Peer, Duration> clocks;
    private final List<Fault> active = new ArrayList<>();
    /** Who will be started again when its turn comes. */
    private final List<Peer> waiting = new ArrayList<>();

    /** The flapping links that are broken just now. */
    private final Set<Fault> broken = new HashSet<>();

    private final Triggers triggers;

    private boolean healed;
    private long lastEndNanos;

    /**
     * An injector.
     *
     * @param replicaOf the replica to crash or pause; empty for one that is not to be disturbed
     * @param clocks sets somebody's clock, by how much it is ahead
     */
    public FaultInjector(
            World world,
            List<Peer> everybody,
            Function<Peer, Optional<SimReplica>> replicaOf,
            BiConsumer<Peer, Duration> clocks) {
        this.world = world;
        this.everybody = List.copyOf(everybody);
        this.replicaOf = replicaOf;
        this.clocks = clocks;
        this.triggers = new Triggers(world, this::strike);
    }

    /** Schedules a fault, or arms its trigger. */
    public void schedule(Fault fault) {
        if (fault.trigger().isPresent()) {
            triggers.arm(fault, fault.trigger().get());
            return;
        }
        world.scheduler().at(fault.atNanos(), () -> {
            if (!healed) {
                strike(fault);
            }
        });
    }

    /** Begins a fault now, even after the others have healed. */
    public void strike(Fault fault) {
        active.add(fault);
        world.note(fault.kind().counter(), fault, "begins");
        begin(fault);
        if (fault.heals()) {
            world.scheduler().after(fault.durationNanos(), () -> {
                if (active.remove(fault)) {
                    world.note(SimEvent.Happened.FAULT_END, fault, "ends");
                    end(fault);
                }
            });
        }
    }

    /** Ends the triggered faults, too; no fault begins any more. */
    public void disarm() {
        triggers.disarm();
        endAll(Fault::heals);
    }

    /** Mends the links that were to stay broken. */
    public void mendLinks() {
        endAll(fault -> fault.kind().isOfNetwork());
    }

    private void endAll(Predicate<Fault> which) {
        List<Fault> ending = active.stream().filter(which).toList();
        active.removeAll(ending);
        for (Fault fault : ending) {
            world.note(SimEvent.Happened.FAULT_END, fault, "heals");
            end(fault);
        }
    }

    /** Ends every fault that is not for ever. Only triggered ones still begin. */
    public void heal() {
        healed = true;
        lastEndNanos = world.now();
        endAll(Fault::heals);
        for (Peer member : waiting) {
            replicaOf.apply(member).ifPresent(replica -> restart(replica, true));
        }
        waiting.clear();
    }

    /** Since when the faults have healed, and only those that last for ever have been active; now if that is not so. */
    public long calmSinceNanos() {
        return healed && active.stream().noneMatch(Fault::heals) ? lastEndNanos : world.now();
    }

    private void begin(Fault fault) {
        SimNetwork network = world.network();
        switch (fault.kind()) {
            case PARTITION -> {
                bothWays(fault, network::cut);
                noticeLater(fault);
            }
            case HOLD -> bothWays(fault, network::hold);
            case MUTE -> outwards(fault, network::cut);
            case DEAFEN -> outwards(fault, (from, to) -> network.cut(to, from));
            case SLOW_LINKS -> bothWays(fault, (from, to) -> network.slow(from, to, fault.strength()));
            case LOSSY_LINKS -> bothWays(fault, (from, to) -> network.lossy(from, to, fault.strength() / 100.0));
            case NARROW_LINKS, THIN_LINKS -> fault.group().forEach(member -> network.narrow(member, fault.strength()));
            case SLOW_MACHINE ->
                fault.group().forEach(member -> network.setFrameNanos(member, fault.strength() * 1_000L));
            case FLAPPING_LINKS -> flap(fault, world.seed().stream("flapping links", fault.index()));
            case ONE_WAY_LINK -> within(fault, network::cut);
            case PAUSE -> replicas(fault, SimReplica::pause);
            case WRONG_CLOCK -> setClocks(fault, Duration.ofHours(fault.strength()));
            case TIME_JUMP ->
                world.advanceWallClocks(Duration.ofSeconds(fault.strength()).toNanos());
            case CRASH, CRASH_WITHOUT_DISK -> {
                boolean isOrderly =
                        world.seed().stream("orderly stop", fault.index()).chance(ORDERLY_STOPS);
                replicas(fault, isOrderly ? SimReplica::close : SimReplica::crash);
                noticeLater(fault);
            }
            case SLOW_DISK -> replicas(fault, replica -> replica.disk().faults().setSlowness(fault.strength()));
            case FAILING_DISK ->
                replicas(fault, replica -> replica.disk().faults().failSyncsAfter(fault.strength()));
            case FULL_DISK ->
                replicas(
                        fault,
                        replica -> replica.disk()
                                .faults()
                                .setCapacity(replica.disk().used() + fault.strength()));
            case TORN_WRITE -> replicas(fault, replica -> replica.disk().crashAfter(fault.strength()));
            case CORRUPT_DISK -> {
                replicas(fault, SimReplica::crash);
                replicas(fault, SimReplica::corrupt);
                noticeLater(fault);
            }
            case MISDIRECTED_WRITE -> replicas(fault, SimReplica::misdirectNextWrite);
            case POWER_FAILURE -> {
                replicas(fault, SimReplica::losePower);
                noticeLater(fault);
            }
            case HUNG_SERVICE -> replicas(fault, SimReplica::hangService);
            case SLOW_USIG -> replicas(fault, replica -> world.usigs().setUiMillis(replica.id(), fault.strength()));
            case SLOW_SIGNER ->
                replicas(
                        fault, replica -> world.workTimes().setSignatures(replica.id(), fault.strength() * 1_000_000L));
            case FAILING_SIGNER ->
                replicas(
                        fault,
                        replica -> world.workTimes().failSigner(replica.id(), world.now() + fault.durationNanos()));
            case STALLED_USIG -> replicas(fault, replica -> world.usigs().stall(replica.id()));
            case SHORT_BUDGET ->
                replicas(fault, replica -> world.usigs().budget(replica.id()).limit(fault.strength(), world::now));
            case OTHER_DECLARATIONS -> replicas(fault, replica -> restartWithSetting(replica, fault.strength()));
            case DIVERGENCE ->
                replicas(fault, replica -> replica.health().corrupt(CORRUPTIONS.get(fault.strength() - 1)));
            case WRONG_PREDICTIONS -> setOutlook(fault, WRONG_OUTLOOKS.get(fault.strength() - 1));
            case DAMAGED_MAP ->
                replicas(fault, replica -> replica.map().damage(MapDamage.ofStrength(fault.strength())));
        }
    }

    /** After some time both ends notice that they do not hear from each other; where that is so still. */
    private void noticeLater(Fault fault) {
        world.scheduler().after(DETECTION_NANOS, () -> {
            if (active.contains(fault)) {
                outwards(fault, (member, other) -> {
                    if (fault.kind() == Fault.Kind.PARTITION || isDown(member)) {
                        world.network().disconnect(member, other);
                    }
                });
            }
        });
    }

    /** The end of another fault may have brought it back. Twins never go down, so no restart would reconnect them. */
    private boolean isDown(Peer member) {
        return replicaOf.apply(member).filter(replica -> !replica.isUp()).isPresent();
    }

    private void end(Fault fault) {
        lastEndNanos = world.now();
        SimNetwork network = world.network();
        switch (fault.kind()) {
            case PARTITION ->
                mend(fault, (one, other) -> {
                    network.mend(one, other);
                    network.mend(other, one);
                });
            case HOLD -> bothWays(fault, network::release);
            case MUTE -> mend(fault, network::mend);
            case DEAFEN -> mend(fault, (one, other) -> network.mend(other, one));
            case SLOW_LINKS -> bothWays(fault, (from, to) -> network.slow(from, to, 1));
            case LOSSY_LINKS -> bothWays(fault, (from, to) -> network.lossy(from, to, 0));
            case NARROW_LINKS, THIN_LINKS -> fault.group().forEach(member -> network.widen(member, fault.strength()));
            case SLOW_MACHINE -> fault.group().forEach(member -> network.setFrameNanos(member, 0));
            case FLAPPING_LINKS -> {
                if (broken.remove(fault)) {
                    within(fault, this::join);
                }
            }
            case ONE_WAY_LINK ->
                within(fault, (one, other) -> {
                    network.mend(one, other);
                    network.reconnect(one, other);
                });
            case PAUSE -> replicas(fault, replica -> replica.resume(fault.strength() * 1_000L));
            case WRONG_CLOCK -> setClocks(fault, Duration.ZERO);
            case TIME_JUMP -> {}
            case CRASH -> restartInTurn(fault);
            case POWER_FAILURE -> replicas(fault, replica -> powerOn(replica, fault.strength()));
            case CORRUPT_DISK -> replicas(fault, replica -> restart(replica, true));
            case HUNG_SERVICE -> replicas(fault, SimReplica::resumeService);
            case SLOW_USIG -> replicas(fault, replica -> world.usigs().setUiMillis(replica.id(), 0));
            case SLOW_SIGNER -> replicas(fault, replica -> world.workTimes().setSignatures(replica.id(), 0));
            case FAILING_SIGNER -> replicas(fault, replica -> world.workTimes().failSigner(replica.id(), 0));
            case STALLED_USIG -> replicas(fault, replica -> world.usigs().resume(replica.id()));
            case SHORT_BUDGET ->
                replicas(fault, replica -> world.usigs().budget(replica.id()).raise());
            case OTHER_DECLARATIONS -> replicas(fault, replica -> restartWithSetting(replica, 0));
            case DIVERGENCE, DAMAGED_MAP -> {} // The replica has to repair itself.
            case WRONG_PREDICTIONS -> setOutlook(fault, ErraticPredictor.Outlook.RIGHT);
            case CRASH_WITHOUT_DISK -> replicas(fault, replica -> restart(replica, false));
            case SLOW_DISK -> replicas(fault, replica -> replica.disk().faults().setSlowness(1));
            case FAILING_DISK ->
                replicas(fault, replica -> {
                    replica.disk().faults().failSyncsAfter(Long.MAX_VALUE);
                    restart(replica, true);
                });
            case FULL_DISK ->
                replicas(fault, replica -> {
                    replica.disk().faults().setCapacity(Long.MAX_VALUE);
                    restart(replica, true);
                });
            case TORN_WRITE ->
                replicas(fault, replica -> {
                    replica.disk().crashNever();
                    restart(replica, true);
                });
            case MISDIRECTED_WRITE ->
                replicas(fault, replica -> {
                    replica.crash();
                    restart(replica, true);
                });
        }
    }

    /** Breaks the connections or lets them stand again, and does the opposite after a while. */
    private void flap(Fault fault, Randomness random) {
        if (!active.contains(fault)) {
            return;
        }
        if (broken.remove(fault)) {
            within(fault, this::join);
        } else {
            broken.add(fault);
            world.situations().reached(Situation.LINK_FLAPS);
            within(fault, this::part);
        }
        long next = random.skewed(1_000_000, fault.strength() * 1_000_000L);
        world.scheduler().after(next, () -> flap(fault, random));
    }

    /** Both ends notice at once, as they do when a connection is reset. */
    private void part(Peer one, Peer other) {
        world.network().cut(one, other);
        world.network().cut(other, one);
        world.network().disconnect(one, other);
    }

    private void join(Peer one, Peer other) {
        world.network().mend(one, other);
        world.network().mend(other, one);
        world.network().reconnect(one, other);
    }

    private void setOutlook(Fault fault, ErraticPredictor.Outlook outlook) {
        replicas(fault, replica -> replica.health().setOutlook(outlook));
    }

    /** A replica that is down finds the setting at its next start. */
    private void restartWithSetting(SimReplica replica, int setting) {
        replica.health().setSetting(setting);
        if (replica.isUp()) {
            replica.crash();
            restart(replica, true);
        }
    }

    private void setClocks(Fault fault, Duration ahead) {
        fault.group().forEach(whose -> clocks.accept(whose, ahead));
    }

    /** One after the other; all of them at once if everything heals. */
    private void restartInTurn(Fault fault) {
        long delay = healed ? 0 : fault.strength() * 1_000_000L;
        for (int i = 0; i < fault.group().size(); i++) {
            Peer member = fault.group().get(i);
            if (i == 0 || delay == 0) {
                replicaOf.apply(member).ifPresent(replica -> restart(replica, true));
            } else {
                waiting.add(member);
                world.scheduler().after(i * delay, () -> {
                    if (waiting.remove(member)) {
                        replicaOf.apply(member).ifPresent(replica -> restart(replica, true));
                    }
                });
            }
        }
    }

    /** Unless {@code failingOperation} is 0, the power fails once more at that disk operation of the start. */
    private void powerOn(SimReplica replica, int failingOperation) {
        if (failingOperation > 0 && !replica.isUp()) {
            replica.disk().crashAfter(failingOperation - 1);
            restart(replica, true);
            replica.disk().crashNever();
        }
        restart(replica, true);
    }

    private void restart(SimReplica replica, boolean withDisk) {
        if (!replica.isUp()) {
            world.note("replica restarts", replica.id(), withDisk ? "restarts" : "restarts without its disk");
            replica.restart(withDisk);
            for (Peer other : everybody) {
                if (!other.equals(replica.peer())) {
                    world.network().reconnect(replica.peer(), other);
                }
            }
        }
    }

    /** Mends links, and tells their ends: they may have noticed. */
    private void mend(Fault fault, BiConsumer<Peer, Peer> mend) {
        outwards(fault, (one, other) -> {
            mend.accept(one, other);
            world.network().reconnect(one, other);
        });
    }

    private void bothWays(Fault fault, BiConsumer<Peer, Peer> link) {
        outwards(fault, (one, other) -> {
            link.accept(one, other);
            link.accept(other, one);
        });
    }

    /** Each link from the first of the group to another one of it. */
    private void within(Fault fault, BiConsumer<Peer, Peer> link) {
        Peer first = fault.group().get(0);
        fault.group().stream().skip(1).forEach(other -> link.accept(first, other));
    }

    /** Each link from the group to the rest. */
    private void outwards(Fault fault, BiConsumer<Peer, Peer> link) {
        for (Peer member : fault.group()) {
            for (Peer other : everybody) {
                if (!fault.group().contains(other)) {
                    link.accept(member, other);
                }
            }
        }
    }

    private void replicas(Fault fault, Consumer<SimReplica> action) {
        for (Peer member : fault.group()) {
            replicaOf.apply(member).ifPresent(action);
        }
    }
}
