package dev.quorate.objects.call;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.core.InvocationException;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.codec.Losses;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A method of a replicated interface, for programs that discover it at run time, such as a gateway. Others use
 * {@link ObjectClient}. Immutable and thread-safe.
 */
public final class RemoteMethod {
    private final Signature signature;

    private RemoteMethod(Signature signature) {
        this.signature = signature;
    }

    /**
     * Returns all methods of an interface, sorted by name.
     *
     * @throws IllegalArgumentException if the interface cannot be called; the message names each offending method
     */
    public static List<RemoteMethod> of(Class<?> type) {
        return Signature.of(type).stream().map(RemoteMethod::new).toList();
    }

    /** Runs code that encodes or decodes for a client, which then sends no record of which it has dropped a component. */
    public static <T, X extends Throwable> T through(BftClient client, ScopedValue.CallableOp<T, X> code) throws X {
        return Losses.through(client, code);
    }

    public Method method() {
        return signature.method();
    }

    /** Returns the method's name as it appears in a {@link CallKey.Outcome}. Overloaded methods share a name. */
    public String name() {
        return signature.name();
    }

    /** Returns whether calls go to {@link BftClient#read} rather than {@link BftClient#invoke}. */
    public boolean isReadOnly() {
        return signature.isReadOnly();
    }

    /** Returns the result type, unwrapped from any {@code CompletableFuture}. */
    public Type resultType() {
        return Signature.returned(method());
    }

    /**
     * Returns the declared exception classes that {@link #decode} throws, each with its transmitted fields. The fields have been
     * made accessible.
     */
    public Map<Class<? extends Exception>, List<Field>> exceptions() {
        Map<Class<? extends Exception>, List<Field>> all = new LinkedHashMap<>();
        signature.exceptions().forEach(each -> all.put(each.type(), each.fields()));
        return all;
    }

    /** Encodes a call with the given arguments as an operation. */
    public byte[] encode(Object[] arguments) {
        return signature.call(arguments);
    }

    /**
     * Returns whether the cluster's answer holds a declared exception, meaning that the call was rolled back. It need not be one
     * that {@link #decode} can read.
     */
    public boolean hasThrown(byte[] answer) {
        return Signature.isThrown(answer);
    }

    /**
     * Decodes the result from the cluster's answer. Returns null for a void method.
     *
     * @throws Exception the exception that the object threw, as its declared class, or an {@link InvocationException} if this
     *     interface does not declare it
     */
    public Object decode(byte[] answer) throws Exception {
        return signature.answer(answer, List.of());
    }
}
