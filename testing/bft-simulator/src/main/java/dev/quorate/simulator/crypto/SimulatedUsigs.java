package dev.quorate.simulator.crypto;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.runtime.ReplicaUsig;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.usig.KnownCounter;
import dev.quorate.usig.UniqueIdentifier;
import dev.quorate.usig.Usig;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigDurability;
import dev.quorate.usig.UsigIdentity;
import dev.quorate.usig.UsigProvider;
import dev.quorate.usig.UsigStateException;
import dev.quorate.usig.UsigVerifier;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The trusted counters of a simulated cluster: one for each replica. Some survive whatever happens to their replica, some are
 * the tail of its log, and where that is said they are lost whenever it stops. As cheap as {@link SimulatedSignatures}, and as
 * worthless outside of a simulation.
 */
public final class SimulatedUsigs {
    /** The name of this kind in configurations. */
    public static final String PROVIDER = "simulated";

    private static final byte[] SECRET = "known to the counters alone".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] WRONG_SECRET = "what a forger makes up".getBytes(StandardCharsets.US_ASCII);

    /** A device may allow as few as one. */
    private static final List<Integer> MAX_UNCONFIRMED = List.of(1, 4, 1024, 1024);

    private final List<SimulatedCounter> usigs = new ArrayList<>();
    /** Of each replica those that it had before, in the order of their epochs. */
    private final List<List<Usig>> former = new ArrayList<>();

    private final List<Integer> maxUnconfirmed = new ArrayList<>();

    /** The number of the epoch that each machine has entered last, and the highest number of one with counters. */
    private final Map<ReplicaId, Long> entered = new TreeMap<>();

    private long lastWithCounters = -1;

    private final Map<ReplicaId, Long> uiNanos = new TreeMap<>();

    /** The machines whose counters are stalled, each with the answers that wait. */
    private final Map<ReplicaId, List<Runnable>> stalled = new TreeMap<>();

    /** The counters of {@code n} replicas, each of a kind that is drawn. */
    public SimulatedUsigs(int n, Randomness random) {
        for (int i = 0; i < n; i++) {
            former.add(new ArrayList<>());
            usigs.add(counter(i, SECRET, random.chance(0.5) ? UsigDurability.LOG : UsigDurability.DURABLE, 0));
        }
        for (int i = 0; i < n; i++) {
            maxUnconfirmed.add(random.pick(MAX_UNCONFIRMED));
        }
    }

    /**
     * The provider through which the lifecycle on a machine finds its counter. Copies of a replica share that.
     *
     * @param watcher is told each message before a durable counter moves for it
     */
    public UsigProvider providerAt(ReplicaId machine, Consumer<Digest> watcher) {
        return new Provider(machine, watcher);
    }

    private final class Provider implements UsigProvider {
        private final ReplicaId machine;
        private final Consumer<Digest> watcher;

        private Provider(ReplicaId machine, Consumer<Digest> watcher) {
            this.machine = machine;
            this.watcher = watcher;
        }

        @Override
        public String name() {
            return PROVIDER;
        }

        @Override
        public UsigIdentity init(UsigContext context, long generation) throws UsigStateException {
            throw new UsigStateException(
                    UsigStateException.Reason.ALREADY_INITIALISED, "each machine of a run has its counter");
        }

        @Override
        public boolean mayFollow(UsigContext context, UsigIdentity before, UsigIdentity now) {
            return true;
        }

        @Override
        public UsigIdentity renew(UsigContext context, long generation) {
            if (generation <= of(machine).identity().epoch()) {
                throw new IllegalArgumentException("generation " + generation + " has begun already");
            }
            return SimulatedUsigs.this.renew(machine, generation);
        }

        @Override
        public Usig open(UsigContext context, Optional<KnownCounter> known) throws UsigStateException {
            SimulatedCounter own = usigs.get(machine.value());
            own.open(known, maxUnconfirmed.get(machine.value()), watcher);
            return own;
        }

        @Override
        public UsigVerifier verifier(UsigContext context, UsigIdentity identity) {
            if (identity.key().length() != 1) {
                throw new IllegalArgumentException("the key of a simulated counter is one byte");
            }
            return (message, ui) -> verifies(identity, message, ui);
        }
    }

    private static boolean verifies(UsigIdentity identity, Digest message, UniqueIdentifier ui) {
        return ui.epoch() == identity.epoch()
                && ui.certificate()
                        .equals(certificate(SECRET, identity.key().at(0), message, ui.epoch(), ui.counter()));
    }

    /** The counters of a configuration, for a replica that a test plays without a lifecycle. */
    public ReplicaUsig of(ReplicaId machine, ClusterConfig config) {
        return new ReplicaUsig(
                of(machine),
                (replica, message, ui) -> verifies(config.usig().orElseThrow().identity(replica), message, ui));
    }

    /** The counter of the replica on a machine. */
    public Usig of(ReplicaId machine) {
        return usigs.get(machine.value());
    }

    /** Whether a machine's counter had certified more than its log knew when it was opened last. */
    public boolean wasAhead(ReplicaId machine) {
        return usigs.get(machine.value()).wasAhead();
    }

    /** The replica on a machine has entered an epoch. */
    public void entered(ReplicaId machine, ClusterConfig config) {
        entered.put(machine, config.epoch().number());
        if (config.usig().isPresent()) {
            lastWithCounters = Math.max(lastWithCounters, config.epoch().number());
        }
    }

    /** Whether a replica has not left the last epoch with counters yet. It may still use its own, which must not be replaced. */
    public boolean isInUse(ReplicaId machine) {
        return entered.getOrDefault(machine, Long.MAX_VALUE) <= lastWithCounters;
    }

    /** The counter of a replica that has no use for one now, as it will be when it has: never used. */
    public UsigIdentity unused(ReplicaId machine) {
        SimulatedCounter own = usigs.get(machine.value());
        if (!own.isUnused()) {
            own.renew(0);
        }
        return own.identity();
    }

    /** Whose counters a new cluster begins with. */
    public static UsigIdentity identity(int machine) {
        return SimulatedCounter.identity(machine, 0);
    }

    /** From now on, before the run begins, that replica's counter is of this kind. */
    public void set(ReplicaId replica, UsigDurability durability) {
        usigs.set(replica.value(), counter(replica.value(), SECRET, durability, 0));
    }

    /** Before the run begins: a faulty replica uses its counter beside its protocol, so the counter must not depend on its log. */
    public void share(ReplicaId replica) {
        set(replica, UsigDurability.DURABLE);
        maxUnconfirmed.set(replica.value(), Integer.MAX_VALUE);
    }

    /** Before the run begins, and after its kind is chosen: that replica's counter is a device that may be slow. */
    public void block(ReplicaId replica) {
        usigs.get(replica.value()).block();
    }

    /** From now on, that machine's counter takes about so long for a UI, if it {@linkplain #block may be slow}. */
    public void setUiMillis(ReplicaId machine, long millis) {
        uiNanos.put(machine, TimeUnit.MILLISECONDS.toNanos(millis));
    }

    /** From now on, that machine's counter gives no answer, if it {@linkplain #block may be slow}. */
    public void stall(ReplicaId machine) {
        if (of(machine).mayBlock()) {
            stalled.putIfAbsent(machine, new ArrayList<>());
        }
    }

    /** The budget of that machine's counter. */
    public SimulatedBudget budget(ReplicaId machine) {
        return usigs.get(machine.value()).simulatedBudget();
    }

    /** That machine's counter answers again. */
    public void resume(ReplicaId machine) {
        Optional.ofNullable(stalled.remove(machine)).orElse(List.of()).forEach(Runnable::run);
    }

    /** Gives an answer of that machine's counter: at once, or when its stall ends. */
    public void answer(ReplicaId machine, Runnable answer) {
        if (stalled.containsKey(machine)) {
            stalled.get(machine).add(answer);
        } else {
            answer.run();
        }
    }

    /** How long that machine's counter takes for a UI, on average. */
    public long uiNanos(ReplicaId machine) {
        return of(machine).mayBlock() ? uiNanos.getOrDefault(machine, 0L) : 0;
    }

    /** A replica that has forgotten what it said begins a new epoch, {@code least} or a higher one. */
    public UsigIdentity renew(ReplicaId replica, long least) {
        SimulatedCounter own = usigs.get(replica.value());
        former.get(replica.value()).add(own.former());
        own.renew(least);
        return own.identity();
    }

    /**
     * What a faulty replica keeps, besides its counter, when that begins a new epoch: those of the epochs before, which
     * go on from where they were; the oldest first.
     */
    public List<Usig> formerOf(ReplicaId replica) {
        return Collections.unmodifiableList(former.get(replica.value()));
    }

    /** A copy of that replica's counter, which goes on by itself from where it is: nothing that a USIG may allow. */
    public Usig cloneOf(ReplicaId replica) {
        SimulatedCounter original = usigs.get(replica.value());
        return counter(replica.value(), SECRET, original.durability(), original.lastCounter());
    }

    /** That replica's first counter as it would be after {@code last} messages, for a search that tries several next ones. */
    public static Usig after(int replica, long last) {
        return counter(replica, SECRET, UsigDurability.DURABLE, last);
    }

    /** A counter that pretends to be that replica's: nobody believes it. */
    public static Usig forged(int replica) {
        return counter(replica, WRONG_SECRET, UsigDurability.LOG, 0);
    }

    private static SimulatedCounter counter(int replica, byte[] secret, UsigDurability durability, long last) {
        return new SimulatedCounter(
                replica,
                (of, message, epoch, counter) -> certificate(secret, of, message, epoch, counter),
                durability,
                last);
    }

    private static Bytes certificate(byte[] secret, int replica, Digest message, long epoch, long counter) {
        byte[] numbers = ByteBuffer.allocate(Integer.BYTES + 2 * Long.BYTES)
                .putInt(replica)
                .putLong(epoch)
                .putLong(counter)
                .array();
        return Digest.sha256(secret, numbers, message.toArray()).toBytes();
    }
}
