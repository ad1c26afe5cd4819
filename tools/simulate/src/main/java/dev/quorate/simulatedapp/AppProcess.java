package dev.quorate.simulatedapp;

import dev.quorate.core.ClientId;
import dev.quorate.core.InvocationException;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.tools.Lease;
import dev.quorate.objects.tools.Toolbox;
import dev.quorate.objects.tools.host.Waiter;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.node.client.Guest;
import dev.quorate.simulator.node.client.SessionRun;
import dev.quorate.simulator.node.client.SimClient;
import dev.quorate.simulator.observation.Exemption;
import dev.quorate.simulator.observation.Invariant;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** One process of the application: its threads, its client and its Toolbox, all on virtual time. */
final class AppProcess implements Guest, Waiter {
    /** More than a thread can have calls open. */
    private static final int WORK_OF_THREAD = 10_000;

    final World world;
    final String name;
    final Randomness random;
    final VirtualClient client;
    final Toolbox tools;

    private final SimClient machine;
    private final Fibers fibers;
    private final long lastStartNanos;
    private final List<Warning> warnings = new ArrayList<>();
    private boolean hasEnded;

    /** @param lastStartNanos after this time its threads only finish what they have begun */
    AppProcess(World world, SimClient machine, int number, long lastStartNanos, Consumer<Bytes> reads) {
        this.world = world;
        this.machine = machine;
        this.lastStartNanos = lastStartNanos;
        name = "process " + number;
        random = world.seed().stream("application: process", number);
        fibers = new Fibers(world.scheduler(), this::onThrown);
        client = new VirtualClient(world, machine, fibers, reads);
        tools = Toolbox.of(client, name, this);
    }

    ClientId key() {
        return machine.id();
    }

    /** Runs the main thread. The process then closes its client, and ends. */
    void run(Fibers.Body main) {
        machine.admit(this);
        var _ = thread(() -> {
            thread(main).join();
            client.close();
            world.scheduler().after(0, this::kill);
        });
    }

    CompletableFuture<Void> thread(Fibers.Body body) {
        return fibers.start(body);
    }

    /** Runs threads, and waits for all of them. */
    void inParallel(List<Fibers.Body> bodies) {
        bodies.stream().map(this::thread).toList().forEach(CompletableFuture::join);
    }

    private void onThrown(Throwable thrown) {
        if (!(thrown instanceof InvocationException e && isExplained(e.reason()))) {
            violated(
                    Invariant.SURVIVES_INPUT,
                    "gets " + thrown + " at "
                            + Stream.of(thrown.getStackTrace()).limit(6).toList());
        }
    }

    /** Renewals fill the client's queue while a call with a split result waits for its timeout of an hour. */
    private boolean isExplained(InvocationException.Reason reason) {
        return (reason == InvocationException.Reason.CLOSED && client.isClosed())
                || (reason == InvocationException.Reason.OVERLOADED
                        && world.coverage().judgements().runsWith(Exemption.SPLIT_RESULT) > 0);
    }

    void violated(Invariant invariant, String what) {
        world.violated(invariant.violated(this + " " + what));
    }

    /** Ends at once, and tells nobody. */
    void kill() {
        hasEnded = true;
        session().close();
        machine.dismiss(this);
        fibers.kill();
    }

    /** Pauses for up to so long. Returns whether the thread is to begin something new then. */
    boolean goesOnAfter(Duration longest) throws InterruptedException {
        pauseUntil(Math.min(lastStartNanos, now() + random.between(1, longest.toNanos())));
        return now() < lastStartNanos && !client.isClosed();
    }

    /** Makes a call once. Empty if its outcome is unknown, or it was not sent. */
    <T> Optional<T> attempt(Callable<T> call) throws Exception {
        try {
            return Optional.of(call.call());
        } catch (InvocationException e) {
            if (e.reason().isExecuted()
                    || e.reason() == InvocationException.Reason.REFUSED
                    || e.reason() == InvocationException.Reason.CLOSED) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** Waits for a call, and fails as a blocking call does. */
    static <T> T resultOf(CompletableFuture<T> call) {
        try {
            return call.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof InvocationException failure ? failure : e;
        }
    }

    /** Repeats a call until it has a result. */
    <T> T insist(Callable<T> call) throws Exception {
        Optional<T> result = attempt(call);
        while (result.isEmpty()) {
            pauseUntil(deadline(Duration.ofMillis(random.between(50, 500))));
            result = attempt(call);
        }
        return result.get();
    }

    private record Warning(LeaseFailure failure, long fencing) {}

    /** Whether its Toolbox has logged this failure of a lease. */
    boolean hasWarned(LeaseFailure failure, Lease lease) {
        return warnings.contains(new Warning(failure, lease.fencing()));
    }

    @Override
    public SessionRun session() {
        return client.session();
    }

    @Override
    public int left() {
        return WORK_OF_THREAD * fibers.count() + client.openCalls();
    }

    @Override
    public long now() {
        return world.now();
    }

    @Override
    public boolean await(CompletableFuture<?> future, long deadline) {
        return fibers.await(future, deadline);
    }

    @Override
    public void later(long nanos, Runnable action) {
        world.scheduler().after(nanos, () -> {
            if (!hasEnded) {
                action.run();
            }
        });
    }

    @Override
    public UUID newTicket() {
        return new UUID(random.nextLong(), random.nextLong());
    }

    @Override
    public void warn(LeaseFailure failure, long fencing, String message) {
        warnings.add(new Warning(failure, fencing));
        world.note("Toolbox warns", this, "warns: " + message);
    }

    @Override
    public String toString() {
        return name + " of " + key();
    }
}
