package dev.quorate.objects;

import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The calls of an {@link ObjectSimulation}, for a service whose methods need roles or certain entries. Immutable.
 *
 * <pre>{@code
 * Workload.of(Auctions.class)
 *         .setUp(as -> as.client(0).open("tin"))
 *         .calls((as, random) -> as.client(1 + random.nextInt(2)).bid("tin", random.nextInt(9)))
 * }</pre>
 */
public final class Workload<T> {
    /** Supplies a proxy for each client. */
    public interface Callers<T> {
        /** Returns a proxy whose calls the service attributes to the given client, even if the run has fewer clients. */
        T client(int id);
    }

    /** Makes any number of calls, which return their results. It runs at each replica, so it must be deterministic. */
    @FunctionalInterface
    public interface SetUp<T> {
        void run(Callers<T> as) throws Exception;
    }

    /** Makes one call, determined only by the random generator. Code after that call does not run. */
    @FunctionalInterface
    public interface Draw<T> {
        void call(Callers<T> as, RandomGenerator random) throws Exception;
    }

    final Class<T> type;
    final List<String> names;
    final Optional<SetUp<T>> setUp;
    final Optional<Draw<T>> draw;

    private Workload(Class<T> type, List<String> names, Optional<SetUp<T>> setUp, Optional<Draw<T>> draw) {
        this.type = type;
        this.names = names;
        this.setUp = setUp;
        this.draw = draw;
    }

    /** Creates a workload in which any client calls any method at random. */
    public static <T> Workload<T> of(Class<T> type) {
        return new Workload<>(type, List.of(), Optional.empty(), Optional.empty());
    }

    /** Returns a copy in which {@link Agreed#clientName} gives these names to clients 0, 1 and so on. */
    public Workload<T> clientNames(String... inOrder) {
        return new Workload<>(type, List.of(inOrder), setUp, draw);
    }

    /** Returns a copy with calls that run once, before all others. If one throws, the simulation fails. */
    public Workload<T> setUp(SetUp<T> calls) {
        return new Workload<>(type, names, Optional.of(calls), draw);
    }

    /** Returns a copy that makes your calls instead of random ones. */
    public Workload<T> calls(Draw<T> call) {
        return new Workload<>(type, names, setUp, Optional.of(call));
    }
}
