package dev.quorate.core.wrapper;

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

    protected ServiceWrapper(ReplicatedService wrapped) {
        this.wrapped = Objects.requireNonNull(wrapped);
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
