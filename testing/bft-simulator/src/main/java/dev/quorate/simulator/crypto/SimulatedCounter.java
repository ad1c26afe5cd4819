package dev.quorate.simulator.crypto;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.usig.IssuedUi;
import dev.quorate.usig.KnownCounter;
import dev.quorate.usig.UniqueIdentifier;
import dev.quorate.usig.Usig;
import dev.quorate.usig.UsigBudget;
import dev.quorate.usig.UsigDurability;
import dev.quorate.usig.UsigIdentity;
import dev.quorate.usig.UsigStateException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A trusted counter as a device, which outlives the processes of its replica. A durable one keeps its counter, and gives
 * unconfirmed identifiers again. One that is the tail of the log goes back to what the log knows when it is opened. A volatile one
 * begins a new generation then.
 */
final class SimulatedCounter implements Usig {
    /** Makes what proves that a counter was given to a message. */
    interface Certifier {
        Bytes certificate(int replica, Digest message, long generation, long counter);
    }

    private final int replica;
    private final Certifier certifier;
    private final UsigDurability durability;
    private final Deque<IssuedUi> unconfirmed = new ArrayDeque<>();

    private final SimulatedBudget budget = new SimulatedBudget();
    private int maxUnconfirmed = Integer.MAX_VALUE;
    private Consumer<Digest> beforeCounting = message -> {};

    private long generation;
    private long last;
    private boolean wasOpened;
    private boolean wasAhead;
    private boolean mayBlock;

    SimulatedCounter(int replica, Certifier certifier, UsigDurability durability, long last) {
        this.replica = replica;
        this.certifier = certifier;
        this.durability = durability;
        this.last = last;
    }

    static UsigIdentity identity(int machine, long generation) {
        return new UsigIdentity(
                SimulatedUsigs.PROVIDER, generation, Bytes.wrap(new byte[] {(byte) machine}), Bytes.EMPTY);
    }

    /** Whether it can be named to the others: it has certified nothing, and opening it does not lose it. */
    boolean isUnused() {
        return last == 0 && !(wasOpened && durability == UsigDurability.VOLATILE);
    }

    /**
     * A replica's process opens it.
     *
     * @param known what the replica's log knows
     * @param limit how many identifiers may be unconfirmed
     * @param watcher is told each message before a durable counter moves for it
     */
    void open(Optional<KnownCounter> known, int limit, Consumer<Digest> watcher) throws UsigStateException {
        Optional<Long> inLog =
                known.filter(counter -> counter.epoch() == generation).map(KnownCounter::counter);
        switch (durability) {
            case DURABLE -> beforeCounting = watcher;
            case LOG -> {
                if (inLog.isEmpty() && last > 0) {
                    throw new UsigStateException(
                            UsigStateException.Reason.LOG_LOST, "the log knows nothing of generation " + generation);
                }
                last = inLog.orElse(0L);
                unconfirmed.clear();
            }
            case VOLATILE -> {
                if (wasOpened) {
                    renew(0);
                }
            }
        }
        wasAhead = last > inLog.orElse(0L);
        maxUnconfirmed = limit;
        wasOpened = true;
    }

    /** Whether it had certified more than the log knew when it was opened last. */
    boolean wasAhead() {
        return wasAhead;
    }

    /** What is left in service when this one begins a new generation: it goes on from where this one is. */
    SimulatedCounter former() {
        SimulatedCounter former = new SimulatedCounter(replica, certifier, durability, last);
        former.generation = generation;
        return former;
    }

    /** Begins a new generation, {@code least} or a higher one, with a counter of 0. */
    void renew(long least) {
        generation = Math.max(least, generation + 1);
        last = 0;
        wasOpened = false;
        unconfirmed.clear();
    }

    @Override
    public UsigIdentity identity() {
        return identity(replica, generation);
    }

    @Override
    public UsigDurability durability() {
        return durability;
    }

    /** Before the run begins: its replica has to wait for each UI, as for that of a device. */
    void block() {
        mayBlock = true;
    }

    @Override
    public boolean mayBlock() {
        return mayBlock;
    }

    SimulatedBudget simulatedBudget() {
        return budget;
    }

    @Override
    public Optional<UsigBudget> budget() {
        return budget.read();
    }

    @Override
    public long lastCounter() {
        return last;
    }

    @Override
    public UniqueIdentifier createUi(Digest message) {
        if (unconfirmed.size() >= maxUnconfirmed) {
            throw new IllegalStateException(maxUnconfirmed + " identifiers are unconfirmed, which is the limit");
        }
        beforeCounting.accept(message);
        last++;
        budget.spend();
        UniqueIdentifier ui =
                new UniqueIdentifier(generation, last, certifier.certificate(replica, message, generation, last));
        unconfirmed.add(new IssuedUi(message, ui));
        return ui;
    }

    @Override
    public List<IssuedUi> certificatesAfter(long counter) {
        if (counter < lastConfirmed() || counter > last) {
            throw new IllegalArgumentException(counter + " is not between " + lastConfirmed() + " and " + last);
        }
        return unconfirmed.stream()
                .filter(issued -> issued.ui().counter() > counter)
                .toList();
    }

    @Override
    public void confirm(long counter) {
        while (!unconfirmed.isEmpty() && unconfirmed.element().ui().counter() <= counter) {
            unconfirmed.remove();
        }
    }

    @Override
    public long lastConfirmed() {
        return last - unconfirmed.size();
    }

    @Override
    public int maxUnconfirmed() {
        return maxUnconfirmed;
    }

    @Override
    public void close() {
        // It lives as long as the run.
    }
}
