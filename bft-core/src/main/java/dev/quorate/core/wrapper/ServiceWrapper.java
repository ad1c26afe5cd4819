package dev.quorate.core.wrapper;

import dev.quorate.core.ClientId;
import dev.quorate.core.KeyRange;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.PredictingService;
import dev.quorate.core.ReadResult;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.StateView;
import dev.quorate.core.timer.TimerSource;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * A wrapper with replicated state of its own. Implement {@link #snapshot} and {@link #restore} for both states. All other calls
 * are forwarded, including those of methods that later releases add. A wrapped {@link PredictingService} still predicts.
 *
 * <p>The map of a wrapped {@link MapService} becomes part of the snapshot, so it stays on the heap and supports no watches. A {@link ForwardingService} avoids that.
 */
public abstract class ServiceWrapper implements ReplicatedService {
    private final ReplicatedService wrapped;

    private final boolean seesCalls;

    protected ServiceWrapper(ReplicatedService wrapped) {
        this.wrapped = Objects.requireNonNull(wrapped);
        this.seesCalls = overrides("execute") || overrides("read");
    }

    private boolean overrides(String method) {
        try {
            return getClass().getMethod(method, Operation.class).getDeclaringClass() != ServiceWrapper.class;
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException("every service has this method", e);
        }
    }

    /** Returns the outermost service of a type, among {@code service} and those inside its wrappers. */
    public static <T> Optional<T> find(ReplicatedService service, Class<T> type) {
        if (type.isInstance(service)) {
            return Optional.of(type.cast(service));
        }
        return service instanceof ServiceWrapper wrapper ? find(wrapper.wrapped, type) : Optional.empty();
    }

    /** Returns the wrapped service. */
    public final ReplicatedService wrapped() {
        return wrapped;
    }

    /**
     * Returns whether a client may see the entries of a range without calling a method: by a watch, in a page or a proof of a stored
     * collection, or in the journal. The wrapped service's own rules apply as well. This is asked from feature level 9.
     * The lookup of an idempotency key's outcome asks for the whole map, because it shows the wrapped service's unfiltered answer.
     *
     * <p>A wrapper that overrides {@link #execute} or {@link #read} must override this too, or it refuses everyone, since clients could
     * otherwise read around its filter. One that only logs or counts returns true. The answer must be deterministic, and may depend
     * only on the arguments, on the wrapper's own state and on the wrapped service's map.
     *
     * @throws OperationRefusedException to tell the client why not
     * @since 3.0
     */
    public boolean mayWatch(ClientId client, KeyRange range) throws OperationRefusedException {
        if (seesCalls) {
            // This text is a replicated result, so it must not change.
            throw new OperationRefusedException(
                    "The service's wrapper may filter calls, so it must decide who may watch, page and prove: override its mayWatch");
        }
        return true;
    }

    /** Returns empty, because the wrapped service's view would lack the wrapper's state. */
    @Override
    public Optional<StateView> freeze() throws IOException {
        return Optional.empty();
    }

    @Override
    public byte[] execute(Operation operation) throws Exception {
        return wrapped.execute(operation);
    }

    @Override
    public ReadResult read(Operation operation) throws Exception {
        return wrapped.read(operation);
    }

    @Override
    public byte[] answerRefused(Operation operation, OperationRefusedException refusal) throws Exception {
        return wrapped.answerRefused(operation, refusal);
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
    public void migrateToVersion(int version) throws Exception {
        wrapped.migrateToVersion(version);
    }

    @Override
    public Map<String, String> declarations(int version) {
        return wrapped.declarations(version);
    }

    @Override
    public String toString() {
        return wrapped.toString();
    }
}
