package dev.quorate.objects;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.objects.codec.Codec;
import dev.quorate.objects.codec.Codecs;
import dev.quorate.objects.codec.UnfitException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * A method of a replicated interface, and how a call of it travels: 8 bytes that name it, and the arguments. What names it is the
 * digest of {@link #toString}: its interface, name and types. A client with another version of any of them calls another method,
 * which the replicas do not have.
 */
final class Signature {
    private final Method method;
    private final List<Codec<Object>> parameters = new ArrayList<>();
    /** Empty for a method that returns nothing. */
    private final Optional<Codec<Object>> result;

    private final List<Thrown> exceptions;
    private final String text;
    private final long id;

    private Signature(Class<?> type, Method method) {
        this.method = method;
        StringJoiner words = new StringJoiner(", ", type.getSimpleName() + "." + method.getName() + "(", ")");
        for (Type parameter : method.getGenericParameterTypes()) {
            parameters.add(Codecs.of(parameter));
            words.add(parameters.get(parameters.size() - 1).shape());
        }
        Type returned = returned(method);
        this.result =
                returned == void.class || returned == Void.class ? Optional.empty() : Optional.of(Codecs.of(returned));
        this.exceptions = Thrown.of(method.getExceptionTypes());
        StringBuilder whole = new StringBuilder(words.toString());
        result.ifPresent(codec -> whole.append(' ').append(codec.shape()));
        exceptions.forEach(each -> whole.append(" throws ").append(each.shape()));
        this.text = whole.toString();
        this.id = ByteBuffer.wrap(
                        Digest.sha256(text.getBytes(StandardCharsets.UTF_8)).toArray())
                .getLong();
    }

    /** All methods of an interface, by name. Throws an {@link UnfitException} that names every one that cannot be called. */
    static List<Signature> of(Class<?> type) {
        if (!type.isInterface()) {
            throw new UnfitException(type.getSimpleName() + " is not an interface: clients can only call interfaces");
        }
        List<Signature> signatures = new ArrayList<>();
        List<String> mistakes = new ArrayList<>();
        for (Method method : methods(type)) {
            try {
                signatures.add(new Signature(type, method));
            } catch (UnfitException e) {
                mistakes.add(type.getSimpleName() + "." + method.getName() + ": " + e.getMessage());
            }
        }
        if (!mistakes.isEmpty()) {
            throw new UnfitException(String.join("\n", mistakes));
        }
        return signatures;
    }

    /** The methods that a proxy is asked for, in a definite order. */
    static List<Method> methods(Class<?> type) {
        return Arrays.stream(type.getMethods())
                .filter(method -> !Modifier.isStatic(method.getModifiers()))
                .filter(method -> !method.isBridge())
                .sorted(Comparator.comparing(Method::getName).thenComparing(Method::toGenericString))
                .toList();
    }

    /** What a caller gets in the end. */
    private static Type returned(Method method) {
        return method.getReturnType() == CompletableFuture.class
                        && method.getGenericReturnType() instanceof ParameterizedType future
                ? future.getActualTypeArguments()[0]
                : method.getGenericReturnType();
    }

    /** Whether a method of another interface is the same but for the {@code CompletableFuture} around its result. */
    boolean isMeantBy(Method other) {
        return method.getName().equals(other.getName())
                && Arrays.equals(method.getGenericParameterTypes(), other.getGenericParameterTypes())
                && boxed(returned(method)).equals(boxed(returned(other)));
    }

    private static Type boxed(Type type) {
        return type instanceof Class<?> simple
                ? MethodType.methodType(simple).wrap().returnType()
                : type;
    }

    Method method() {
        return method;
    }

    long id() {
        return id;
    }

    boolean isReadOnly() {
        return method.isAnnotationPresent(ReadOnly.class);
    }

    // --- a call

    byte[] call(Object[] arguments) {
        return write(out -> {
            out.writeFixed64NoTag(id);
            for (int i = 0; i < parameters.size(); i++) {
                parameters.get(i).write(arguments[i], out);
            }
        });
    }

    /** The id of the method that a client calls; 0 if that cannot be read. */
    static long idOf(Bytes operation) {
        return operation.length() < Long.BYTES
                ? 0
                : operation.unsafeBuffer().order(ByteOrder.LITTLE_ENDIAN).getLong();
    }

    /** Throws an {@link IllegalArgumentException} if these are not the bytes of a call, exactly as clients write them. */
    Object[] arguments(Bytes operation) {
        try {
            CodedInputStream in = CodedInputStream.newInstance(operation.unsafeArray());
            in.readFixed64();
            Codec.Source source = new Codec.Source(in, true);
            Object[] arguments = new Object[parameters.size()];
            for (int i = 0; i < arguments.length; i++) {
                arguments[i] = parameters.get(i).read(source);
            }
            if (Arrays.equals(call(arguments), operation.unsafeArray())) {
                return arguments;
            }
        } catch (IOException | RuntimeException e) {
            throw new IllegalArgumentException("these are not the arguments of " + text, e);
        }
        throw new IllegalArgumentException("the arguments of " + text + " are written in another way");
    }

    /** Arguments for a simulation. */
    Object[] sample(RandomGenerator random) {
        return parameters.stream().map(parameter -> parameter.sample(random)).toArray();
    }

    /** A call in the words of its user: {@code deposit(ann, 5)}. */
    String describe(Bytes operation) {
        try {
            StringJoiner words = new StringJoiner(", ", method.getName() + "(", ")");
            for (Object argument : arguments(operation)) {
                words.add(String.valueOf(argument));
            }
            return words.toString();
        } catch (IllegalArgumentException e) {
            return method.getName() + "(" + e.getMessage() + ")";
        }
    }

    // --- how it ends

    /** The bytes of a result: 0 and the value, or the number of the exception and what it is made of. */
    byte[] returned(Object value) {
        return write(out -> {
            out.writeUInt32NoTag(0);
            if (result.isPresent()) {
                result.get().write(value, out);
            }
        });
    }

    /** The bytes of an exception; empty if it is not declared. */
    Optional<byte[]> thrown(Throwable exception) {
        for (int i = 0; i < exceptions.size(); i++) {
            Thrown each = exceptions.get(i);
            int number = i + 1;
            if (each.is(exception)) {
                return Optional.of(write(out -> {
                    out.writeUInt32NoTag(number);
                    each.write(exception, out);
                }));
            }
        }
        return Optional.empty();
    }

    /** What the caller gets: the result, null if there is none, or the exception that the object threw. */
    Object answer(byte[] bytes) throws Exception {
        Codec.Source in = new Codec.Source(CodedInputStream.newInstance(bytes), false);
        int number = in.in().readUInt32();
        if (number > 0) {
            throw exceptions.get(number - 1).read(in);
        }
        return result.isPresent() ? result.get().read(in) : null;
    }

    private interface Writer {
        void write(CodedOutputStream out) throws IOException;
    }

    private static byte[] write(Writer writer) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes, 256);
        try {
            writer.write(out);
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException("memory cannot fail", e);
        }
        return bytes.toByteArray();
    }

    /** Its interface, name and types. */
    @Override
    public String toString() {
        return text;
    }
}
