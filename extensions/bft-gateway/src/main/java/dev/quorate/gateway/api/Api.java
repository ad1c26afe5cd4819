package dev.quorate.gateway.api;

import dev.quorate.core.InvocationException;
import dev.quorate.objects.Entries;
import dev.quorate.objects.call.RemoteMethod;
import dev.quorate.operator.inspect.ProblemKind;
import dev.quorate.operator.json.JsonMethod;
import dev.quorate.operator.json.Mappings;
import java.lang.reflect.Field;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * What a gateway serves below one path.
 *
 * @param name the first part of the path
 * @param collections by the second part of their paths
 * @param requiresKeys whether a write without an idempotency key is refused
 */
public record Api(String name, List<Call> calls, Map<String, Watchable<?, ?>> collections, boolean requiresKeys) {
    public Api(String name, List<Call> calls, Map<String, Watchable<?, ?>> collections) {
        this(name, calls, collections, true);
    }

    public boolean hasWrites() {
        return calls.stream().anyMatch(call -> !call.isReadOnly());
    }

    public Api withOptionalKeys() {
        return new Api(name, calls, collections, false);
    }

    /**
     * A method.
     *
     * @param name the second part of its path
     * @param keptAs its name in the outcome of a call with a key; empty if that does not tell which method it was
     * @param parameters in their order
     * @param exceptions those that it declares, with their accessible fields
     * @param isPlain whether encoding and decoding run only Quorate's and Java's code, and a result's JSON is at most about ten times its
     *     size. Small calls of such a method need no worker
     * @param encoder makes the operation from the arguments
     */
    public record Call(
            String name,
            Optional<String> keptAs,
            boolean isReadOnly,
            Map<String, Type> parameters,
            Type result,
            Map<Class<? extends Exception>, List<Field>> exceptions,
            boolean isPlain,
            Function<Object[], byte[]> encoder,
            Decoder decoder) {}

    /** Returns or throws what the cluster has answered. */
    @FunctionalInterface
    public interface Decoder {
        Object decode(byte[] answer) throws Exception;
    }

    /**
     * The methods of a replicated interface, and the collections that its {@link Entries} constants name.
     *
     * @throws IllegalArgumentException if objects cannot have that interface
     */
    public static Api of(Class<?> type) {
        return of(type, type);
    }

    /** Only what one of the interfaces declares that a replicated interface extends. */
    public static Api of(Class<?> replicated, Class<?> type) {
        Map<String, Watchable<?, ?>> collections = new TreeMap<>();
        for (Field field : type.getFields()) {
            if (field.getType() == Entries.class) {
                Entries<?, ?> entries = (Entries<?, ?>)
                        Mappings.reflect(() -> Mappings.open(field).get(null));
                collections.put(field.getName().toLowerCase(Locale.ROOT), new StoredEntries<>(entries));
            }
        }
        List<JsonMethod> all = JsonMethod.of(replicated, replicated);
        return new Api(
                type.getSimpleName(),
                JsonMethod.of(replicated, type).stream()
                        .map(method -> call(method, all))
                        .toList(),
                collections);
    }

    private static Call call(JsonMethod method, List<JsonMethod> all) {
        RemoteMethod remote = method.remote();
        boolean sharesStoredName = all.stream()
                        .filter(other -> other.remote().name().equals(remote.name()))
                        .count()
                > 1;
        return new Call(
                method.name(),
                sharesStoredName ? Optional.empty() : Optional.of(remote.name()),
                remote.isReadOnly(),
                method.parameters(),
                method.result(),
                remote.exceptions(),
                remote.exceptions().isEmpty()
                        && Mappings.isPlain(method.result())
                        && method.parameters().values().stream().allMatch(Mappings::isPlain),
                remote::encode,
                answer -> decode(remote, answer));
    }

    /**
     * The class of an exception does not tell whether the call has taken effect: reading a result may fail with a class that the method
     * declares, and reading an exception with one that it does not.
     */
    private static Object decode(RemoteMethod remote, byte[] answer) throws Exception {
        try {
            return remote.decode(answer);
        } catch (Exception e) {
            if (!remote.hasThrown(answer)) {
                throw CallRoute.unreadable(e);
            } else if (e instanceof InvocationException || remote.exceptions().containsKey(e.getClass())) {
                throw e;
            }
            throw new Problem(
                    ProblemKind.REFUSED,
                    "The method threw an exception that the gateway cannot read (" + e.getMessage()
                            + "). Give the gateway the interface that the replicas have");
        }
    }
}
