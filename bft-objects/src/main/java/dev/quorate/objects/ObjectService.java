package dev.quorate.objects;

import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.ReadResult;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.codec.UnfitException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Replicates plain Java objects. Write an interface and a class that implements it:
 *
 * <pre>{@code
 * public interface Accounts {
 *     long deposit(String account, long cents);
 *
 *     void withdraw(String account, long cents) throws OverdrawnException;
 *
 *     @ReadOnly
 *     long balance(String account);
 * }
 *
 * Replica.builder()
 *         .cluster(cluster)
 *         .identity(identity)
 *         .service(ObjectService.of(Accounts.class, Ledger::new))
 *         .start();
 *
 * Accounts accounts = ObjectClient.of(Accounts.class, BftClient.connect(cluster, identity));
 * accounts.deposit("ann", 100);
 * }</pre>
 *
 * <p>The object's state is what its fields hold, except {@code transient} ones. One thread at a time calls it, so it
 * needs no locks. What its methods take, return and throw, and what its fields hold, has to be of types that can be
 * written identically on every machine: numbers, text, time, {@code byte[]}, enums, records, and collections, maps and
 * {@code Optional} of these. Other types are refused when the service is made.
 *
 * <p>Clients' arguments are bounded by {@code maxOperationBytes} and read strictly by their declared types, through the constructors
 * of records.
 */
public final class ObjectService implements ReplicatedService {
    private final CurrentCall call = new CurrentCall();
    /** By the names of their interfaces. */
    private final Map<String, HostedObject> objects = new TreeMap<>();

    private final Map<Long, Target> targets = new TreeMap<>();
    /** When anything may have changed last. */
    private SequenceNumber lastChanged = SequenceNumber.ZERO;

    private boolean isSimulated;

    private record Target(HostedObject object, Signature signature) {}

    private ObjectService() {}

    /**
     * Replicates an object that needs nothing but its state.
     *
     * @param type the interface that clients call
     * @param object makes one in its initial state: once now, and again for each state that is restored
     * @throws UnfitException if it cannot be replicated; the message names each offending method and field
     */
    public static <T> ObjectService of(Class<T> type, Supplier<? extends T> object) {
        return new ObjectService().and(type, object);
    }

    /** The same for an object that needs the agreed time, random numbers, or its caller: see {@link Agreed}. */
    public static <T> ObjectService of(Class<T> type, Function<? super Agreed, ? extends T> object) {
        return new ObjectService().and(type, object);
    }

    /**
     * Replicates another object alongside the existing ones. Call only before the service starts.
     *
     * <pre>{@code
     * ObjectService.of(Accounts.class, Ledger::new).and(Rates.class, RateTable::new)
     * }</pre>
     */
    public <T> ObjectService and(Class<T> type, Supplier<? extends T> object) {
        HostedObject hosted = new HostedObject(type, object);
        if (objects.putIfAbsent(hosted.name(), hosted) != null) {
            throw new UnfitException("two interfaces are named " + hosted.name() + ": rename one");
        }
        for (Signature signature : hosted.signatures()) {
            targets.put(signature.id(), new Target(hosted, signature));
        }
        return this;
    }

    /** The same for an object that needs the {@link Agreed} values. */
    public <T> ObjectService and(Class<T> type, Function<? super Agreed, ? extends T> object) {
        Supplier<T> objects = () -> object.apply(call);
        return and(type, objects);
    }

    /**
     * Gives the objects an external value through {@link Agreed#prediction}: an exchange rate, a measurement. The
     * primary predicts it once for a batch of calls, and the other replicas accept or refuse it.
     *
     * <pre>{@code
     * ObjectService.of(Exchange.class, Market::new)
     *         .predicting(Rate.class, rates::latest, rate -> rate.isCloseTo(rates.latest()))
     * }</pre>
     *
     * @param type of what is predicted: a record, say
     * @param predict called at the primary; has to return at once
     * @param accepts called at the others; has to allow for clock skew and network delay
     */
    public <P> ReplicatedService predicting(
            Class<P> type, Supplier<? extends P> predict, Predicate<? super P> accepts) {
        return new PredictingObjects<>(this, type, predict, accepts);
    }

    @Override
    public byte[] execute(Operation operation) throws Exception {
        Target target = target(operation.bytes());
        if (!target.signature().isReadOnly()) {
            lastChanged = operation.sequenceNumber();
        }
        return call(target, operation, true);
    }

    @Override
    public ReadResult read(Operation operation) throws Exception {
        Target target = target(operation.bytes());
        if (!target.signature().isReadOnly()) {
            throw new UnsupportedOperationException(target.signature() + " is not @ReadOnly");
        }
        return ReadResult.of(call(target, operation, false), lastChanged);
    }

    private byte[] call(Target target, Operation operation, boolean isOrdered) throws Exception {
        call.begin(operation, isOrdered);
        try {
            return target.object().call(target.signature(), operation, isSimulated);
        } finally {
            call.end();
        }
    }

    /** From now on a {@link ReadOnly} method that changes the state is an error, which stops the replica. */
    void simulate() {
        isSimulated = true;
    }

    /** A call of any method, as a client of a simulation makes it. */
    byte[] sample(RandomGenerator random) {
        List<Target> all = List.copyOf(targets.values());
        Signature signature = all.get(random.nextInt(all.size())).signature();
        return signature.call(signature.sample(random));
    }

    /** The method that an operation calls; empty if there is none. */
    Optional<Signature> signature(Bytes operation) {
        return Optional.ofNullable(targets.get(Signature.idOf(operation))).map(Target::signature);
    }

    private Target target(Bytes operation) throws OperationRefusedException {
        Target target = targets.get(Signature.idOf(operation));
        if (target == null) {
            throw new OperationRefusedException("The replicas have no such method. They have "
                    + String.join(", ", objects.keySet()) + ", perhaps in another version than this client");
        }
        return target;
    }

    @Override
    public void snapshot(SnapshotWriter out) throws IOException {
        out.writeLong(lastChanged.value());
        out.writeInt(objects.size());
        for (Map.Entry<String, HostedObject> object : objects.entrySet()) {
            out.writeString(object.getKey());
            object.getValue().write(out);
        }
    }

    @Override
    public void restore(SnapshotReader in) throws IOException {
        lastChanged = new SequenceNumber(in.readLong());
        for (int left = in.readInt(); left > 0; left--) {
            String name = in.readString();
            HostedObject object = objects.get(name);
            if (object == null) {
                throw new IOException(
                        "the stored state has an object " + name + ", which this service lacks: add it again");
            }
            object.read(in);
        }
    }

    /** The objects' own string representations. */
    @Override
    public String toString() {
        return objects.toString();
    }
}
