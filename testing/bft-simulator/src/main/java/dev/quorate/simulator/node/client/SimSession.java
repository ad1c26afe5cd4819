package dev.quorate.simulator.node.client;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.message.FetchBackup;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.observation.Invariant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** One session of a workload: has so many operations executed, a few at a time. */
final class SimSession implements SessionRun.Listener {
    private final World world;
    private final SimClient client;
    private final int pipeline;
    private final SessionRun driver;
    private final SortedSet<Long> outstanding = new TreeSet<>();
    private final Set<Long> backupTickets = new TreeSet<>();
    /** Local reads come on top of its operations, and it does not wait for them. */
    private final Set<Long> localTickets = new TreeSet<>();

    private final int abandonedAfter;
    private final boolean readsIndependently;
    private int remaining;
    private int completed;
    private boolean ended;

    SimSession(World world, SimClient client, long session, int operations, int pipeline, Randomness random) {
        this.world = world;
        this.client = client;
        this.pipeline = pipeline;
        this.remaining = operations;
        this.driver = new SessionRun(world, client.id(), session, this);
        this.abandonedAfter = client.abandons() ? random.between(0, operations - 1) : Integer.MAX_VALUE;
        this.readsIndependently = random.chance(0.25);
    }

    SessionRun driver() {
        return driver;
    }

    boolean isDone() {
        return ended || (remaining == 0 && outstanding.isEmpty());
    }

    int left() {
        return ended ? 0 : remaining + outstanding.size();
    }

    int outstanding() {
        return outstanding.size();
    }

    void start() {
        Runnable firstCalls = () -> {
            for (int i = 0; i < pipeline; i++) {
                invokeNext();
            }
        };
        if (client.isAttentive()) {
            driver.together(firstCalls);
        } else {
            firstCalls.run();
        }
    }

    /** Makes its next call now, if several are under way. */
    void invokeIfBusy() {
        if (outstanding.size() > 1) {
            invokeNext();
        }
    }

    private void invokeNext() {
        if (ended || remaining == 0) {
            return;
        }
        remaining--;
        long ticket = client.nextTicket();
        outstanding.add(ticket);
        if (client.asksForCheckpointNext()) {
            driver.requestCheckpoint(ticket);
            return;
        } else if (client.asksForBackupNext()) {
            askForBackup(ticket);
            return;
        }
        Bytes operation = client.nextOperation();
        if (client.reads(operation)) {
            driver.read(new ClientEvent.Read(ticket, operation, readsIndependently));
        } else {
            // By the operation's bytes, so that a call with a key is always repeated in the same way.
            boolean wantsReceipt = client.asksForReceipts() && operation.hashCode() % 3 != 0;
            driver.invoke(ticket, operation, wantsReceipt ? Request.Kind.RECEIPT : Request.Kind.OPERATION);
        }
    }

    /** The client lacks the right, so replicas have to refuse the request and ignore the fetch. */
    private void askForBackup(long ticket) {
        backupTickets.add(ticket);
        FetchBackup fetch = new FetchBackup(
                new RequestId(client.id(), driver.session(), ticket),
                FetchBackup.Kind.HEAD,
                SequenceNumber.ZERO,
                0,
                List.of());
        driver.config().replicas().forEach(replica -> driver.fetchBackup(replica.id(), fetch));
        driver.orderBackup(ticket, driver.config().fingerprint().toBytes());
    }

    @Override
    public void ended(long ticket, Optional<Result> result) {
        if (localTickets.remove(ticket)) {
            return;
        } else if (backupTickets.remove(ticket)
                && result.filter(answer -> answer.outcome() == Result.Outcome.OK)
                        .isPresent()) {
            world.violated(Invariant.TRUE_BACKUPS.violated(
                    "The replicas grant a backup to " + client.id() + ", which may not back up."));
        }
        outstanding.remove(ticket);
        completed++;
        if (completed > abandonedAfter) {
            abandon();
        } else if (remaining > 0) {
            world.scheduler().after(client.thinkNanos(), this::invokeNext);
            client.nextLocalRead(driver.config())
                    .ifPresent(read -> world.scheduler().after(0, () -> readLocally(read)));
        } else if (outstanding.isEmpty()) {
            end();
        }
    }

    /** Makes a local read at each replica, if its client makes any. */
    void readEverywhere() {
        driver.config()
                .replicas()
                .forEach(replica -> client.localReadAt(replica).ifPresent(this::readLocally));
    }

    private void readLocally(ClientEvent.ReadLocally read) {
        localTickets.add(read.ticket());
        driver.readLocally(read);
    }

    private void abandon() {
        world.coverage().count("client abandons a session");
        driver.abandon(outstanding);
        outstanding.clear();
        end();
    }

    private void end() {
        if (!ended) {
            ended = true;
            driver.close();
            client.ended(this);
        }
    }
}
