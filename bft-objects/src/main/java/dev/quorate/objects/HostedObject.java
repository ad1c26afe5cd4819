package dev.quorate.objects;

import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.StateView;
import dev.quorate.objects.codec.Access;
import dev.quorate.objects.codec.Names;
import dev.quorate.objects.codec.UnfitException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;

/** One object of an {@link ObjectService}: calls its methods, and writes and restores its state. */
final class HostedObject {
    private final Class<?> type;
    private final Supplier<?> objects;
    private final List<Signature> signatures;
    private final StateFields fields;
    private final StoredFields stored;
    private final Tables tables;
    private Object object;

    /** @param objects makes one in its initial state */
    HostedObject(Class<?> type, Supplier<?> objects, Tables tables) {
        this.tables = tables;
        this.type = type;
        this.objects = objects;
        this.signatures = Signature.of(type);
        signatures.forEach(signature -> Access.open(signature.method()));
        this.object = create();
        this.fields = new StateFields(object);
        this.stored = new StoredFields(name(), object.getClass(), tables);
        stored.bind(object);
    }

    private Object create() {
        Object created = objects.get();
        if (!type.isInstance(created)) {
            throw new UnfitException("the object is null, or does not implement " + type.getSimpleName());
        }
        return created;
    }

    String name() {
        return Names.of(type);
    }

    List<Signature> signatures() {
        return signatures;
    }

    StateFields fields() {
        return fields;
    }

    /** Carries the reply to a call that threw a declared exception out of the map's transaction, which is then rolled back. */
    static final class Declared extends Exception {
        private static final long serialVersionUID = 1;
        final byte[] reply;

        private Declared(byte[] reply) {
            super(null, null, false, false);
            this.reply = reply;
        }
    }

    /**
     * Executes a call, and returns the bytes of its result.
     *
     * @param checksReads whether to look if a {@link ReadOnly} method changes the state, which takes its time
     */
    byte[] call(Call call, boolean checksReads) throws Exception {
        if (!checksReads || !call.signature().isReadOnly()) {
            return call(call);
        }
        byte[] before = state();
        byte[] result = call(call);
        if (!Arrays.equals(before, state())) {
            throw new AssertionError(call.signature() + " is @ReadOnly, and changes the state of the object");
        }
        return result;
    }

    private byte[] state() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        write(new SnapshotWriter(bytes));
        return bytes.toByteArray();
    }

    private byte[] call(Call call) throws Exception {
        try {
            byte[] reply = call.returned(result(call.signature().method().invoke(object, call.arguments())));
            tables.flush();
            return reply;
        } catch (InvocationTargetException e) {
            throw thrown(call, e.getCause());
        }
    }

    private static Object result(Object returned) throws InvocationTargetException {
        if (!(returned instanceof CompletableFuture<?> future)) {
            return returned;
        } else if (!future.isDone()) {
            throw new IllegalStateException("a replicated object has to return futures that are completed");
        }
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw new InvocationTargetException(e.getCause());
        } catch (InterruptedException e) {
            throw new IllegalStateException("a completed future does not wait", e);
        }
    }

    private static Exception thrown(Call call, Throwable cause) {
        if (cause instanceof Error error) {
            throw error;
        }
        return call.thrown(cause).<Exception>map(Declared::new).orElse((Exception) cause);
    }

    /** The plain fields as they are now, to be written on another thread. */
    StateView freeze() throws IOException {
        byte[] state = state();
        return out -> out.write(state);
    }

    private void write(SnapshotWriter out) throws IOException {
        fields.write(object, out);
    }

    void read(SnapshotReader in) throws IOException {
        Object restored = create();
        fields.read(restored, in);
        stored.bind(restored);
        object = restored;
    }

    @Override
    public String toString() {
        return object.toString();
    }
}
