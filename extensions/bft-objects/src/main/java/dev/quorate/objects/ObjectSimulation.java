package dev.quorate.objects;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.core.ReplicatedService;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.objects.call.Call;
import dev.quorate.objects.call.SampleCalls;
import dev.quorate.objects.call.Signature;
import dev.quorate.objects.codec.HostileRandom;
import dev.quorate.objects.hosting.HostedObject;
import dev.quorate.objects.hosting.HostedObjects;
import dev.quorate.objects.hosting.ObjectTimers;
import dev.quorate.objects.table.Declarations;
import dev.quorate.simulator.OperationGenerator;
import dev.quorate.simulator.Simulation;
import dev.quorate.simulator.check.ServiceWords;
import dev.quorate.simulator.determinism.ReplaySubject;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/**
 * Runs replicated objects in the simulator: whole clusters with crashes, partitions and Byzantine replicas, on virtual time.
 * Needs {@code bft-simulator} on the class path, with scope {@code test}. One line in a test:
 *
 * <pre>{@code
 * @Test
 * void survivesAnything() {
 *     ObjectSimulation.of(Accounts.class, Ledger::new).requireHolds(100);
 * }
 * }</pre>
 *
 * <p>Clients call all methods. Most arguments are drawn from a few values. The others are hostile: nulls, extreme numbers and
 * times, NaN, empty and long strings, and duplicates. A method must therefore bound a number before using it as a loop count or
 * an allocation size. Some calls come from older or altered interfaces, whose records lack components. Some have a
 * {@link CallKey}, and may be retried. Methods and timer handlers that never returned are logged at the end.
 *
 * <p>The simulation fails if replicas reach different states or results, if a client's result differs from the unreplicated
 * object's, if a {@link ReadOnly} method changes anything, if an assertion fails, or if a call ends differently in an object that
 * was just restored, or {@linkplain Simulation in another JVM}.
 */
public final class ObjectSimulation {
    /** One in so many calls may have hostile arguments. */
    private static final int HOSTILE_RARITY = 3;

    /** One in so many calls comes from another version of the interface. */
    private static final int ALTERED_RARITY = 6;

    /** One in so many calls that write has a key. */
    private static final int KEYED_RARITY = 6;

    private ObjectSimulation() {}

    /** Simulates an object that needs nothing but its state. */
    public static <T> Simulation of(Class<T> type, Supplier<? extends T> object) {
        return of(() -> ObjectService.of(type, object));
    }

    /** Simulates an object that needs the {@link Agreed} values. */
    public static <T> Simulation of(Class<T> type, Function<? super Agreed, ? extends T> object) {
        return of(() -> ObjectService.of(type, object));
    }

    /**
     * Simulates any service of objects: several of them, or one with predictions.
     *
     * <pre>{@code
     * ObjectSimulation.of(() -> ObjectService.of(Exchange.class, Market::new).predicting(Rate.class, ...))
     * }</pre>
     *
     * @param services creates a new service on each call, using {@link ObjectService}
     */
    public static Simulation of(Supplier<? extends ReplicatedService> services) {
        return of(services, Workload.of(Declarations.class));
    }

    /** Simulates a service under a workload, which can set the service up and make calls as specific clients. */
    public static <T> Simulation of(Supplier<? extends ReplicatedService> services, Workload<T> workload) {
        HostedObjects objects = objectService(services.get()).objects();
        return of(services, objects, workload, random -> {
            Random own = new Random(random.nextLong());
            if (workload.draw.isPresent()) {
                return noted(() -> workload.draw
                        .get()
                        .call(
                                id -> ObjectClient.of(workload.type, note(call -> SimulatedCalls.withClient(call, id))),
                                own));
            }
            Bytes call = Bytes.wrap(sample(new SampleCalls(objects.signatures()), own));
            return own.nextInt(KEYED_RARITY) == 0 && !isRead(objects, call) ? withKey(call) : call;
        });
    }

    /** The key follows from the call, so a client that draws the call again retries it. */
    private static Bytes withKey(Bytes call) {
        return noted(() -> new CallKey(Digest.sha256(call).toBytes().toHex())
                .on(note(same -> same))
                .invoke(call.toArray())
                .join());
    }

    private static boolean isRead(HostedObjects objects, Bytes operation) {
        return SimulatedCalls.callOf(objects, operation)
                .filter(call -> call.signature().isReadOnly())
                .isPresent();
    }

    private static byte[] sample(SampleCalls calls, Random random) {
        if (random.nextInt(ALTERED_RARITY) == 0) {
            return calls.altered(random);
        } else if (random.nextInt(HOSTILE_RARITY) == 0) {
            try {
                return calls.valid(new HostileRandom(random.nextLong()));
            } catch (RuntimeException e) {
                // No client could send it, as when a record's accessor fails on a null.
            }
        }
        return calls.valid(random);
    }

    /**
     * Simulates a service with your own calls, one at a time, instead of random ones:
     *
     * <pre>{@code
     * ObjectSimulation.of(Accounts.class, () -> ObjectService.of(Accounts.class, Ledger::new),
     *         (accounts, random) -> accounts.deposit("ann", random.nextInt(3)))
     * }</pre>
     *
     * @param call makes one call, determined only by the random generator; code after that call does not run
     */
    public static <T> Simulation of(
            Class<T> type,
            Supplier<? extends ReplicatedService> services,
            BiConsumer<? super T, ? super RandomGenerator> call) {
        return of(
                services,
                objectService(services.get()).objects(),
                Workload.of(type),
                random -> noted(
                        () -> call.accept(ObjectClient.of(type, note(same -> same)), new Random(random.nextLong()))));
    }

    private static Simulation of(
            Supplier<? extends ReplicatedService> services,
            HostedObjects objects,
            Workload<?> workload,
            OperationGenerator operations) {
        Set<String> drawn = ConcurrentHashMap.newKeySet();
        OperationGenerator counted = random -> {
            Bytes operation = operations.next(random);
            objects.methodOf(operation).ifPresent(drawn::add);
            return operation;
        };
        Set<String> succeeded = ConcurrentHashMap.newKeySet();
        Supplier<ReplicatedService> simulated = () -> {
            ObjectService service = objectService(services.get());
            // A replica attaches its store. Comparing once is enough: in the unreplicated service that repeats all
            // calls.
            Object ownStore = service.serviceMap().store();
            RestoredTwin twin = new RestoredTwin(
                    service,
                    () -> objectService(services.get()),
                    () -> ownStore.equals(service.serviceMap().store()));
            service.simulate(new SimulatedCalls(service, twin, workload), succeeded);
            return service;
        };
        return Simulation.of(simulated, counted)
                .reads(operation -> isRead(objects, operation))
                .replayedAs(new Replayed(services, workload))
                .describedBy(new Calls(objects, workload.setUp.isPresent(), drawn, succeeded));
    }

    private static ObjectService objectService(ReplicatedService service) {
        if (service instanceof ObjectService objects) {
            return objects;
        }
        throw new IllegalArgumentException(
                "ObjectSimulation needs a service created by ObjectService; use Simulation for other services");
    }

    /** The service for child JVMs, which need not repeat the comparison with a restored one. */
    private record Replayed(Supplier<? extends ReplicatedService> services, Workload<?> workload)
            implements ReplaySubject {
        @Override
        public ObjectService create() {
            ObjectService service = objectService(services.get());
            RestoredTwin disabled = new RestoredTwin(service, this::create, () -> false);
            service.simulate(new SimulatedCalls(service, disabled, workload), new HashSet<>());
            return service;
        }

        @Override
        public Map<String, Bytes> fields(ReplicatedService service) throws IOException {
            return objectService(service).objects().presentBytes();
        }

        @Override
        public List<String> timerNames(ReplicatedService service) {
            return objectService(service)
                    .objects()
                    .all()
                    .flatMap(HostedObject::timerFields)
                    .map(ObjectTimers::nameOfField)
                    .toList();
        }
    }

    /** Reports calls as they are written. */
    private record Calls(HostedObjects objects, boolean hasSetUp, Set<String> drawn, Set<String> succeeded)
            implements ServiceWords {
        @Override
        public List<String> remarks() {
            return objects.signatures().stream()
                    .filter(method -> !method.isReadOnly() || drawn.contains(method.name()))
                    .map(Signature::name)
                    .distinct()
                    .filter(name -> !succeeded.contains(name))
                    .map(name -> "No call of " + name
                            + " has succeeded, so the code after its checks is untested. Draw calls that get past them")
                    .toList();
        }

        @Override
        public String operation(Bytes operation) {
            return SimulatedCalls.callOf(objects, operation).map(Call::toString).orElseGet(operation::toString);
        }

        @Override
        public String firstOperation(Bytes operation) {
            return (hasSetUp ? "the workload's setUp, or else in " : "") + operation(operation);
        }

        @Override
        public String result(Bytes operation, Bytes result) {
            try {
                return String.valueOf(SimulatedCalls.callOf(objects, operation)
                        .orElseThrow()
                        .signature()
                        .answer(result.toArray()));
            } catch (Exception e) {
                return e.toString(); // As the caller gets it.
            }
        }
    }

    /** Ends a call before it is made. */
    private static final class Noted extends RuntimeException {
        private static final long serialVersionUID = 1;
        private final transient Bytes operation;

        private Noted(byte[] operation) {
            super(null, null, false, false);
            this.operation = Bytes.wrap(operation);
        }
    }

    /** A client that sends nothing. */
    private static BftClient note(UnaryOperator<byte[]> rewrite) {
        return new SimulatedCalls.Direct(call -> {
            throw new Noted(rewrite.apply(call));
        });
    }

    private interface Caller {
        void call() throws Exception;
    }

    /** The first call that code makes through a {@link #note}. */
    private static Bytes noted(Caller caller) {
        try {
            caller.call();
        } catch (Noted e) {
            return e.operation;
        } catch (Exception e) {
            throw new IllegalArgumentException("the workload threw " + e + " before it made a call", e);
        }
        throw new IllegalArgumentException("the workload has called no method");
    }
}
