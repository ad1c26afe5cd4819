package dev.quorate.simulator.node.service;

import dev.quorate.core.ClientId;
import dev.quorate.core.KeyRange;
import dev.quorate.core.Limit;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.PredictingService;
import dev.quorate.core.ReadResult;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SnapshotPart;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.StateMap;
import dev.quorate.core.StateView;
import dev.quorate.core.map.ServiceMap;
import dev.quorate.core.message.Result;
import dev.quorate.core.timer.TimerSource;
import dev.quorate.core.wrapper.ServiceWrapper;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.kernel.Randomness;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Runs one of the simulator's services as a {@link MapService}. The wrappers around it keep their state in fields. Each operation
 * also changes the map's {@link Ballast}, and a failed {@code cas} is refused after that, so that its writes are rolled back.
 */
public class ServiceOnMap extends MapService {
    private static final Bytes REGISTERS = Bytes.wrap(new byte[] {'r'});

    /** The only range that clients may not always watch: see {@link #isOpen}. */
    public static final KeyRange GUARDED = KeyRange.withPrefix(Bytes.wrap(new byte[] {Ballast.PREFIX}));

    private static final Bytes STRAY = Bytes.wrap(new byte[] {'s'});
    private static final byte[] FAILED = "false".getBytes(StandardCharsets.US_ASCII);

    private final ReplicatedService wrapped;
    private final Ballast ballast;

    /** The map of the call that is under way. */
    private StateMap current;

    /** That of the state. {@link #freezeFields} writes it before a writer says so. */
    private int version;

    /**
     * How a run uses the map.
     *
     * @param holdsRegisters whether the innermost service has its state in the map. Otherwise the map is empty at times
     * @param ballastKeys how many other keys there are; no result depends on them, unless budgets are tight
     * @param largestValueBytes the length of the longest of their values
     */
    public record Shape(boolean holdsRegisters, int ballastKeys, int largestValueBytes) {
        /** A shape that gives this shape's results, at less cost. */
        public Shape withoutBallast() {
            return new Shape(holdsRegisters, 0, 0);
        }

        /** A key or a range that a client may want to watch. */
        public KeyRange randomRange(Randomness random) {
            int number = random.below(ballastKeys + 1);
            return switch (random.below(5)) {
                case 0 -> KeyRange.key(REGISTERS);
                case 1 -> KeyRange.key(Ballast.key(number));
                case 2 -> new KeyRange(Ballast.key(number), Optional.empty());
                case 3 -> GUARDED;
                default -> new KeyRange(Ballast.key(number), Optional.of(Ballast.key(number + random.between(1, 20))));
            };
        }
    }

    private ServiceOnMap(Shape shape, ReplicatedService innermost, UnaryOperator<ReplicatedService> wrappers) {
        this.wrapped = wrappers.apply(shape.holdsRegisters() ? new InMap(innermost) : innermost);
        this.ballast = new Ballast(shape.ballastKeys(), shape.largestValueBytes());
    }

    /** Wraps a service. {@code predicts} says whether the outermost wrapper is a {@link PredictingService}. */
    public static MapService of(
            Shape shape, ReplicatedService innermost, UnaryOperator<ReplicatedService> wrappers, boolean predicts) {
        return predicts ? new Predicting(shape, innermost, wrappers) : new ServiceOnMap(shape, innermost, wrappers);
    }

    /** The outermost wrapper. */
    public ReplicatedService wrapped() {
        return wrapped;
    }

    /** Whether a result is the refusal of a call that has exceeded its budget. */
    public static boolean isOverBudget(Result result) {
        return result.outcome() == Result.Outcome.REFUSED
                && new String(result.value().unsafeArray(), StandardCharsets.US_ASCII).contains("raise maxCall");
    }

    /** Halts the replica if a refused call has changed the map, or a call has deleted more entries than it may read. */
    @Override
    public byte[] execute(Operation operation) throws Exception {
        long entries = state().size();
        long bytes = state().bytes();
        try {
            byte[] result = super.execute(operation);
            int reads = operation.rules().limits().get(Limit.MAX_CALL_READS);
            if (reads > 0 && entries - state().size() > reads) {
                throw new AssertionError("a call has read more than its budget allows");
            }
            return result;
        } catch (OperationRefusedException e) {
            if (state().size() != entries || state().bytes() != bytes) {
                throw new AssertionError("a refused call has changed the map", e);
            }
            throw e;
        }
    }

    @Override
    protected byte[] execute(Operation operation, StateMap state) throws Exception {
        current = state;
        ballast.change(operation, state);
        if (wrapped instanceof ErraticService erratic && erratic.isCorrupt()) {
            state.put(
                    STRAY, operation.bytes().last(Math.min(1, operation.bytes().length())));
        }
        byte[] result = wrapped.execute(operation);
        if (Arrays.equals(result, FAILED)) {
            throw new OperationRefusedException(result);
        }
        // The library asks this only of a call that writes, and no result may depend on the ballast.
        ServiceMap.requireFit(result, operation.rules());
        return result;
    }

    @Override
    protected ReadResult read(Operation operation, StateMap state) throws Exception {
        current = state;
        return wrapped.read(operation);
    }

    @Override
    public Map<String, String> declarations(int serviceVersion) {
        return wrapped.declarations(serviceVersion);
    }

    @Override
    public Optional<TimerSource> timerSource() {
        return wrapped.timerSource();
    }

    @Override
    public Optional<String> methodOf(Operation operation) {
        return wrapped.methodOf(operation);
    }

    @Override
    public Optional<String> describeKey(Bytes key) {
        return wrapped.describeKey(key);
    }

    @Override
    public int oldestServiceVersion() {
        return wrapped.oldestServiceVersion();
    }

    @Override
    public int newestServiceVersion() {
        return wrapped.newestServiceVersion();
    }

    @Override
    protected void migrateToVersion(int next, StateMap state) throws Exception {
        current = state;
        ballast.migrate(state);
        wrapped.migrateToVersion(next);
        version = next;
    }

    @Override
    protected boolean mayWatch(ClientId client, KeyRange range, StateMap state) {
        return !range.equals(GUARDED) || isOpen(state);
    }

    /** Whether clients may watch {@link #GUARDED} in this state, which changes every few batches. */
    public static boolean isOpen(StateMap state) {
        return state.bytes() % 3 != 1;
    }

    @Override
    protected boolean mayWatchReadsFields() {
        return false;
    }

    /** Records the snapshot, so that the parts of a {@link LargeState} stay parts. */
    @Override
    protected StateView freezeFields() throws IOException {
        List<StateView> pieces = new ArrayList<>();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        wrapped.snapshot(new SnapshotWriter(bytes, version) {
            @Override
            public void writePart(SnapshotPart part) {
                byte[] before = bytes.toByteArray();
                bytes.reset();
                pieces.add(to -> to.write(before));
                pieces.add(to -> to.writePart(part));
            }
        });
        pieces.add(bytes::writeTo);
        return out -> {
            for (StateView piece : pieces) {
                piece.write(out);
            }
        };
    }

    @Override
    protected void restoreFields(SnapshotReader in) throws IOException {
        version = in.serviceVersion();
        wrapped.restore(in);
    }

    private static Bytes snapshotOf(ReplicatedService service, int version) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (SnapshotWriter out = new SnapshotWriter(bytes, version)) {
            service.snapshot(out);
        }
        return Bytes.wrap(bytes.toByteArray());
    }

    /** Keeps the whole state of a small service in one entry of the map. */
    private final class InMap extends ServiceWrapper {
        /** Null until the first call. */
        private Bytes initial;

        private InMap(ReplicatedService service) {
            super(service);
        }

        @Override
        public byte[] execute(Operation operation) throws Exception {
            Bytes before = load(operation.serviceVersion());
            byte[] result = super.execute(operation);
            Bytes after = snapshotOf(super.wrapped(), operation.serviceVersion());
            if (!after.equals(before)) {
                current.put(REGISTERS, after);
            }
            return result;
        }

        @Override
        public ReadResult read(Operation operation) throws Exception {
            load(operation.serviceVersion());
            return super.read(operation);
        }

        @Override
        public void migrateToVersion(int next) throws Exception {
            load(next - 1);
            super.migrateToVersion(next);
            current.put(REGISTERS, snapshotOf(super.wrapped(), next));
        }

        private Bytes load(int inVersion) throws IOException {
            initial = initial == null ? snapshotOf(super.wrapped(), inVersion) : initial;
            Bytes state = current.get(REGISTERS).orElse(initial);
            super.wrapped().restore(new SnapshotReader(new ByteArrayInputStream(state.unsafeArray()), inVersion));
            return state;
        }

        @Override
        public void snapshot(SnapshotWriter out) {
            // All of it is in the map.
        }

        @Override
        public void restore(SnapshotReader in) {
            // All of it is in the map.
        }
    }

    private static final class Predicting extends ServiceOnMap implements PredictingService {
        private Predicting(Shape shape, ReplicatedService innermost, UnaryOperator<ReplicatedService> wrappers) {
            super(shape, innermost, wrappers);
        }

        @Override
        public byte[] predict(List<Operation> operations) throws Exception {
            return ((PredictingService) wrapped()).predict(operations);
        }

        @Override
        public boolean accepts(List<Operation> operations, byte[] prediction) throws Exception {
            return ((PredictingService) wrapped()).accepts(operations, prediction);
        }
    }
}
