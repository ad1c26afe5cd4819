package dev.quorate.objects;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import dev.quorate.core.InvocationException;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.objects.codec.AlteredCalls;
import dev.quorate.objects.codec.Codec;
import dev.quorate.objects.codec.Codecs;
import dev.quorate.objects.codec.Evolution;
import dev.quorate.objects.codec.MethodShape;
import dev.quorate.objects.codec.Names;
import dev.quorate.objects.codec.ObjectFormat;
import dev.quorate.objects.codec.Shape;
import dev.quorate.objects.codec.UnfitException;
import dev.quorate.objects.evolution.SinceVersion;
import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/** A method of a replicated interface: its types, and the client's side of a {@link Call}. */
final class Signature {
    private final Method method;
    private final List<Codec<Object>> parameters = new ArrayList<>();
    /** Empty for a method that returns nothing. */
    private final Optional<Codec<Object>> result;

    private final List<Thrown> exceptions;
    private final String name;
    private final String description;
    private final Bytes head;
    private final long id;

    private Signature(Class<?> type, Method method) {
        this.method = method;
        this.name = Names.of(type) + "." + Names.of(method);
        for (Parameter parameter : method.getParameters()) {
            parameters.add(Codecs.of(parameter.getParameterizedType(), parameter));
        }
        Type returned = returned(method);
        this.result =
                returned == void.class || returned == Void.class ? Optional.empty() : Optional.of(Codecs.of(returned));
        this.exceptions = Thrown.of(method.getExceptionTypes());
        this.description = shape().withoutConstants().toString();
        this.head = head(description);
        this.id = ByteBuffer.wrap(Digest.sha256(withExceptions().getBytes(StandardCharsets.UTF_8))
                        .toArray())
                .getLong();
    }

    /** The first version of the service that has it. */
    int since() {
        return since(method);
    }

    /** The first version of the service that has a method or a field. */
    static int since(AnnotatedElement member) {
        return member.isAnnotationPresent(SinceVersion.class)
                ? member.getAnnotation(SinceVersion.class).value()
                : 0;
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
    static Type returned(Method method) {
        return method.getReturnType() == CompletableFuture.class
                        && method.getGenericReturnType() instanceof ParameterizedType future
                ? future.getActualTypeArguments()[0]
                : method.getGenericReturnType();
    }

    /** Whether a method of another interface is the same but for the {@code CompletableFuture} around its result. */
    boolean isMeantBy(Method other) {
        return method.getName().equals(other.getName())
                && Arrays.equals(method.getGenericParameterTypes(), other.getGenericParameterTypes())
                && Codecs.boxed(returned(method)).equals(Codecs.boxed(returned(other)));
    }

    Method method() {
        return method;
    }

    /** The stored names of its interface and itself, with a dot. */
    String name() {
        return name;
    }

    /** Its name, and the shapes of its parameters and its result. */
    String description() {
        return description;
    }

    /** The method's name and shapes, with the constants of enums. */
    MethodShape shape() {
        return new MethodShape(name, parameters.stream().map(Shape::of).toList(), result.map(Shape::of));
    }

    /** Its description in the first format. */
    String withExceptions() {
        StringBuilder whole = new StringBuilder(description);
        exceptions.forEach(each -> whole.append(" throws ").append(each.shape()));
        return whole.toString();
    }

    List<Codec<Object>> parameters() {
        return parameters;
    }

    Optional<Codec<Object>> result() {
        return result;
    }

    List<Thrown> exceptions() {
        return exceptions;
    }

    /** Names it in calls of the first format: a digest of its description and its exceptions. */
    long id() {
        return id;
    }

    boolean isReadOnly() {
        return method.isAnnotationPresent(ReadOnly.class);
    }

    // --- a call

    /** What precedes the arguments in a call with this description. */
    static Bytes head(String description) {
        return Bytes.wrap(Codec.bytesOf(out -> {
            out.writeFixed64NoTag(ObjectFormat.DESCRIBED);
            out.writeStringNoTag(description);
        }));
    }

    Bytes head() {
        return head;
    }

    /** Whether a call has exactly this method's description. Its arguments are then refused unless the method gets them as they are written. */
    boolean describes(Bytes call) {
        return call.length() >= head.length()
                && Bytes.wrap(call.unsafeArray(), 0, head.length()).equals(head);
    }

    byte[] call(Object[] arguments) {
        return Codec.bytesOf(out -> {
            out.writeRawBytes(head.unsafeArray());
            writeArguments(arguments, out);
        });
    }

    byte[] firstFormat(Object[] arguments) {
        return Codec.bytesOf(out -> {
            out.writeFixed64NoTag(id);
            writeArguments(arguments, out);
        });
    }

    private void writeArguments(Object[] arguments, CodedOutputStream out) throws IOException {
        for (int i = 0; i < parameters.size(); i++) {
            parameters.get(i).write(arguments[i], out);
        }
    }

    /** Arguments for a simulation. */
    Object[] sample(RandomGenerator random) {
        return parameters.stream().map(parameter -> parameter.sample(random)).toArray();
    }

    /** A call for a simulation, of a client with another version of the method. */
    byte[] alteredCall(RandomGenerator random) {
        AlteredCalls calls = new AlteredCalls(random);
        MethodShape altered = calls.alter(shape());
        return Codec.bytesOf(out -> {
            out.writeFixed64NoTag(ObjectFormat.DESCRIBED);
            out.writeStringNoTag(altered.withoutConstants().toString());
            for (Shape parameter : altered.parameters()) {
                calls.write(parameter, out);
            }
        });
    }

    /** Whether an answer holds an exception: it begins with that flag. */
    static boolean isThrown(byte[] answer) {
        return answer.length > 0 && answer[0] != 0;
    }

    /** What the caller gets: the result, null if there is none, or the exception that the object threw. */
    Object answer(byte[] bytes) throws Exception {
        Codec.Source in = new Codec.Source(CodedInputStream.newInstance(bytes), false);
        boolean isThrown = in.in().readBool();
        String shape = in.in().readString();
        if (isThrown) {
            throw declared(shape).read(in);
        } else if (result.isEmpty()) {
            return null;
        }
        return (shape.isEmpty() ? result.get() : Evolution.LENIENT.decoder(Shape.parse(shape), result.get())).read(in);
    }

    /** An exception that only a later version declares is a refusal, because the call has changed nothing. */
    private Thrown declared(String shape) {
        return exceptions.stream()
                .filter(each -> each.shape().equals(shape))
                .findFirst()
                .orElseThrow(() -> InvocationException.refused(
                        (name + " threw " + shape + ", which this client's version does not declare")
                                .getBytes(StandardCharsets.UTF_8)));
    }

    @Override
    public String toString() {
        return description;
    }
}
