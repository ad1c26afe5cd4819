package dev.quorate.objects;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.core.InvocationException;
import dev.quorate.core.InvocationException.Fate;
import dev.quorate.core.receipt.ExecutedCall;
import dev.quorate.core.runtime.Blocking;
import dev.quorate.core.runtime.Fates;
import dev.quorate.objects.call.RecordedCall;
import dev.quorate.objects.call.Signature;
import dev.quorate.objects.codec.Losses;
import dev.quorate.objects.codec.NotRolledBack;
import dev.quorate.objects.journal.JournalEntry;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Creates proxies for replicated objects. Each call on a proxy is an operation that the cluster executes once.
 *
 * <pre>{@code
 * try (BftClient client = BftClient.connect(cluster, identity)) {
 *     Accounts accounts = ObjectClient.of(Accounts.class, client);
 *     accounts.deposit("ann", 100);
 * }
 * }</pre>
 *
 * <p>A proxy is thread-safe. A call returns what the object returned, and throws the declared exceptions that the object threw.
 * Any other failure, such as too few replicas answering, is an {@link InvocationException}, whose {@linkplain
 * InvocationException#fate fate} tells whether the call has taken effect. If the calling thread is interrupted, the call gets one more second, and then fails with
 * {@link InvocationException.Reason#CLOSED}.
 *
 * <p>A method that returns a {@link CompletableFuture} returns immediately, and the future completes in the same ways. A blocking
 * call on the thread that completes such a future throws an {@link IllegalStateException}, and is not sent.
 */
public final class ObjectClient {
    /** Calls with keys need a proxy each, so the methods are matched once for each view and interface. */
    private static final ClassValue<Map<Class<?>, Map<Method, Signature>>> BY_VIEW = new ClassValue<>() {
        @Override
        protected Map<Class<?>, Map<Method, Signature>> computeValue(Class<?> view) {
            return new ConcurrentHashMap<>();
        }
    };

    private ObjectClient() {}

    /**
     * Creates a proxy for a replicated object.
     *
     * @throws UnfitException if the interface cannot be called; the message names each offending method
     */
    public static <T> T of(Class<T> type, BftClient client) {
        return of(type, type, client);
    }

    /**
     * Creates an asynchronous proxy. The methods of {@code view} return futures of the results of the object's own methods. The
     * view may omit methods, and declares no exceptions.
     *
     * <pre>{@code
     * public interface AccountsLater {
     *     CompletableFuture<Long> deposit(String account, long cents);
     * }
     *
     * AccountsLater later = ObjectClient.of(Accounts.class, AccountsLater.class, client);
     * later.deposit("ann", 100).thenAccept(balance -> ...);
     * }</pre>
     */
    @SuppressWarnings("ReferenceEquality") // Class loaders have only their identity.
    public static <V> V of(Class<?> type, Class<V> view, BftClient client) {
        // A value in a class of another loader could keep the interface's loader for ever.
        Map<Method, Signature> signatures =
                view.getClassLoader() != null && view.getClassLoader() == type.getClassLoader()
                        ? BY_VIEW.get(view).computeIfAbsent(type, any -> match(type, view))
                        : match(type, view);
        return view.cast(Proxy.newProxyInstance(
                view.getClassLoader(), new Class<?>[] {view}, new Handler(view, signatures, client)));
    }

    private static Map<Method, Signature> match(Class<?> type, Class<?> view) {
        Map<Method, Signature> signatures = new HashMap<>();
        List<Signature> all = Signature.of(type);
        for (Method method : Signature.methods(view)) {
            signatures.put(
                    method,
                    all.stream()
                            .filter(signature -> signature.isMeantBy(method))
                            .findFirst()
                            .orElseThrow(() -> new UnfitException(view.getSimpleName() + "." + method.getName() + ": "
                                    + type.getSimpleName() + " has no method with this name and these types")));
        }
        return signatures;
    }

    /**
     * Returns the result of the first call with a {@link CallKey}, or null for a void method.
     *
     * @throws Exception the exception that the call threw
     * @throws UnfitException unless the interface has exactly one method of that name. Retry the call instead
     */
    public static @Nullable Object resultOf(Class<?> type, CallKey.Outcome outcome) throws Exception {
        byte[] result = RecordedCall.replyOf(outcome);
        List<Signature> named = Signature.of(type).stream()
                .filter(signature -> signature.name().equals(outcome.method()))
                .toList();
        if (named.size() != 1) {
            throw new UnfitException(type.getSimpleName() + " has " + named.size() + " methods for " + outcome.method()
                    + ": retry the call to get its result");
        }
        return named.get(0).answer(result);
    }

    /**
     * Returns the arguments of a call in the journal, in the types that the interface has today. They are renamed, converted and given
     * defaults like stored data.
     *
     * @throws UnfitException if the entry is a timer or a malformed call, or does not fit the interface.
     *     {@link DecodedCall} reads any entry
     * @since 2.0
     */
    public static List<@Nullable Object> argumentsOf(Class<?> type, JournalEntry entry) {
        return callIn(entry).arguments(type);
    }

    /**
     * Like {@link #argumentsOf(Class, JournalEntry)}, for the call that a receipt proves.
     *
     * @since 2.0
     */
    public static List<@Nullable Object> argumentsOf(Class<?> type, ExecutedCall call) {
        return new RecordedCall(call.operation()).arguments(type);
    }

    /**
     * Returns the result of a call in the journal, converted like {@linkplain #argumentsOf(Class, JournalEntry) its arguments}, or null
     * for a void method.
     *
     * @throws Exception the declared exception or the {@link InvocationException} that the call threw
     * @since 2.0
     */
    public static @Nullable Object resultOf(Class<?> type, JournalEntry entry) throws Exception {
        byte[] reply = RecordedCall.replyOf(new CallKey.Outcome("", entry.time(), entry.outcome(), entry.value()));
        return callIn(entry).result(type, reply);
    }

    /**
     * Like {@link #resultOf(Class, JournalEntry)}, for the call that a receipt proves.
     *
     * @since 2.0
     */
    public static @Nullable Object resultOf(Class<?> type, ExecutedCall call) throws Exception {
        byte[] reply = RecordedCall.replyOf(new CallKey.Outcome("", call.time(), call.outcome(), call.value()));
        return new RecordedCall(call.operation()).result(type, reply);
    }

    /**
     * Returns the key of a timer in the journal, converted like {@linkplain #argumentsOf(Class, JournalEntry) an argument}.
     *
     * @throws UnfitException if the entry is no timer, a recovery refused it, or its key has another type
     * @since 2.0
     */
    @SuppressWarnings("unchecked") // Class.cast would refuse a primitive type.
    public static <K> K timerKeyOf(Class<K> keyType, JournalEntry entry) {
        if (!entry.isTimer()) {
            throw new UnfitException("entry " + entry.number() + " is no timer: use argumentsOf");
        }
        return (K) new RecordedCall(entry.operation()).timerKey(keyType);
    }

    private static RecordedCall callIn(JournalEntry entry) {
        if (entry.isTimer()) {
            throw new UnfitException("entry " + entry.number() + " is a timer: use timerKeyOf");
        }
        return new RecordedCall(entry.operation());
    }

    private record Handler(Class<?> view, Map<Method, Signature> signatures, BftClient client)
            implements InvocationHandler {
        @Override
        public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
            Signature signature = signatures.get(method);
            if (signature == null) {
                return ofObject(proxy, method, arguments);
            }
            return method.getReturnType() == CompletableFuture.class
                    ? later(signature, send(signature, arguments))
                    : decode(signature, Blocking.join(() -> send(signature, arguments)));
        }

        private CompletableFuture<byte[]> send(Signature signature, Object[] arguments) {
            byte[] call = Losses.through(client, () -> signature.call(arguments));
            return Fates.amend(
                    signature.isReadOnly() ? client.read(call) : client.invoke(call),
                    failure -> fateOf(failure, signature));
        }

        private Object decode(Signature signature, byte[] answer) throws Exception {
            return Losses.through(client, () -> signature.answer(answer));
        }

        /** Below level 5, a declared exception that is too large is lost in the same way as a result. */
        private Fate fateOf(InvocationException failure, Signature signature) {
            return switch (failure.reason()) {
                case SERVICE_FAILED ->
                    signature.method().isAnnotationPresent(NotRolledBack.class) ? Fate.UNKNOWN : Fate.NO_EFFECT;
                case RESULT_TOO_LARGE ->
                    signature.exceptions().isEmpty() && !Fates.mayHideRefusals(client)
                            ? Fate.TOOK_EFFECT
                            : Fate.UNKNOWN;
                default -> failure.fate();
            };
        }

        /** Cancelling the result cancels the call. */
        private CompletableFuture<Object> later(Signature signature, CompletableFuture<byte[]> answer) {
            CompletableFuture<Object> result = answer.thenCompose(bytes -> decoded(signature, bytes));
            var _ = result.whenComplete((value, failure) -> {
                if (result.isCancelled()) {
                    answer.cancel(false);
                }
            });
            return result;
        }

        private CompletableFuture<Object> decoded(Signature signature, byte[] bytes) {
            try {
                return CompletableFuture.completedFuture(decode(signature, bytes));
            } catch (Exception e) {
                return CompletableFuture.failedFuture(e);
            }
        }

        @SuppressWarnings("ReferenceEquality") // A proxy equals only itself.
        private Object ofObject(Object proxy, Method method, Object[] arguments) {
            return switch (method.getName()) {
                case "equals" -> proxy == arguments[0];
                case "hashCode" -> System.identityHashCode(proxy);
                default -> "replicated " + view.getSimpleName();
            };
        }
    }
}
