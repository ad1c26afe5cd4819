package dev.quorate.objects.call;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import dev.quorate.core.InvocationException;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.objects.ReadOnly;
import dev.quorate.objects.UnfitException;
import dev.quorate.objects.codec.AlteredCalls;
import dev.quorate.objects.codec.Codec;
import dev.quorate.objects.codec.Codecs;
import dev.quorate.objects.codec.Decoder;
import dev.quorate.objects.codec.Evolution;
import dev.quorate.objects.codec.Losses;
import dev.quorate.objects.codec.MethodShape;
import dev.quorate.objects.codec.Names;
import dev.quorate.objects.codec.ObjectFormat;
import dev.quorate.objects.codec.Shape;
import dev.quorate.objects.codec.Version;
import java.io.IOException;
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
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * A method of a replicated interface: its types, and the client's side of a {@link Call}.
 *
 * <p>A method has one <i>form</i> for each service version that adds to its types. A client sends the oldest form of the
 * parameters that holds its arguments, and describes the oldest form of the result. So it need not know the version in effect,
 * and a call has the same bytes from old and new clients, which a retry with an idempotency key relies on.
 */
public final class Signature {
    private static final ClassValue<List<Signature>> BY_INTERFACE = new ClassValue<>() {
        @Override
        protected List<Signature> computeValue(Class<?> type) {
            return analyse(type);
        }
    };

    private final Method method;
    private final List<Codec<Object>> parameters = new ArrayList<>();
    /** Empty for a method that returns nothing. */
    private final Optional<Codec<Object>> result;

    private final List<Thrown> exceptions;
    private final ThrownSubclasses subclasses;
    private final String name;
    private final String description;
    private final Bytes head;
    private final long id;

    /** The first service version with this form. */
    private final int formSince;
    /** Null for the oldest form. */
    private final Signature earlier;
    /** The description that a client sends with this form's parameters. */
    private final String sentDescription;

    private final Bytes sentHead;
    /** What a reply to such a call says about its result. */
    private final String replyShape;

    private Signature(Class<?> type, Method method, Version version) {
        this.method = method;
        this.name = Names.of(type) + "." + Names.of(method);
        for (Parameter parameter : method.getParameters()) {
            parameters.add(Codecs.of(parameter.getParameterizedType(), parameter, version));
        }
        Type returned = returned(method);
        this.result = returned == void.class || returned == Void.class
                ? Optional.empty()
                : Optional.of(Codecs.of(returned, version));
        this.exceptions = Thrown.of(version, method.getExceptionTypes());
        this.subclasses = new ThrownSubclasses(method, exceptions, version);
        this.description = shape().withoutConstants().toString();
        this.head = ObjectFormat.head(description);
        this.id = ByteBuffer.wrap(Digest.sha256(withExceptions().getBytes(StandardCharsets.UTF_8))
                        .toArray())
                .getLong();
        this.formSince = version.lastAddition();
        this.earlier =
                formSince > Math.max(0, since()) ? new Signature(type, method, new Version(formSince - 1)) : null;
        this.sentDescription = new MethodShape(
                        name, shape().parameters(), in(0).shape().result())
                .withoutConstants()
                .toString();
        this.sentHead = ObjectFormat.head(sentDescription);
        this.replyShape =
                sentDescription.equals(description) ? "" : result.orElseThrow().shape();
    }

    /** Its form in a version of the service. */
    public Signature in(int version) {
        return earlier == null || formSince <= version ? this : earlier.in(version);
    }

    /** This form and the earlier ones, the newest first. */
    public Stream<Signature> forms() {
        return Stream.iterate(this, Objects::nonNull, form -> form.earlier);
    }

    /** The first version of the service that has it. */
    public int since() {
        return Version.since(method);
    }

    /** All methods of an interface, by name. Throws an {@link UnfitException} that names every one that cannot be called. */
    public static List<Signature> of(Class<?> type) {
        // A value in one of Java's own classes would keep this library's class loader for ever.
        return type.getClassLoader() == null ? analyse(type) : BY_INTERFACE.get(type);
    }

    private static List<Signature> analyse(Class<?> type) {
        if (!type.isInterface()) {
            throw new UnfitException(type.getSimpleName() + " is not an interface: clients can only call interfaces");
        }
        List<Signature> signatures = new ArrayList<>();
        List<String> mistakes = new ArrayList<>();
        for (Method method : methods(type)) {
            try {
                signatures.add(new Signature(type, method, new Version(Version.NEWEST)));
            } catch (UnfitException e) {
                mistakes.add(type.getSimpleName() + "." + method.getName() + ": " + e.getMessage());
            }
        }
        if (!mistakes.isEmpty()) {
            throw new UnfitException(String.join("\n", mistakes));
        }
        return List.copyOf(signatures);
    }

    /** The methods that a proxy is asked for, in a definite order. */
    public static List<Method> methods(Class<?> type) {
        return Arrays.stream(type.getMethods())
                .filter(method -> !Modifier.isStatic(method.getModifiers()))
                .filter(method -> !method.isBridge())
                .sorted(Comparator.comparing(Method::getName).thenComparing(Method::toGenericString))
                .toList();
    }

    /** What a caller gets in the end. */
    public static Type returned(Method method) {
        return method.getReturnType() == CompletableFuture.class
                        && method.getGenericReturnType() instanceof ParameterizedType future
                ? future.getActualTypeArguments()[0]
                : method.getGenericReturnType();
    }

    /** Whether a method of another interface is the same but for the {@code CompletableFuture} around its result. */
    public boolean isMeantBy(Method other) {
        return method.getName().equals(other.getName())
                && Arrays.equals(method.getGenericParameterTypes(), other.getGenericParameterTypes())
                && Codecs.boxed(returned(method)).equals(Codecs.boxed(returned(other)));
    }

    public Method method() {
        return method;
    }

    /** The stored names of its interface and itself, with a dot. */
    public String name() {
        return name;
    }

    /** Its name, and the shapes of its parameters and its result. */
    String description() {
        return description;
    }

    /** The method's name and shapes, with the constants of enums. */
    public MethodShape shape() {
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

    public ThrownSubclasses subclasses() {
        return subclasses;
    }

    public List<Thrown> exceptions() {
        return exceptions;
    }

    /** Names it in calls of the first format: a digest of its description and its exceptions. */
    public long id() {
        return id;
    }

    public boolean isReadOnly() {
        return method.isAnnotationPresent(ReadOnly.class);
    }

    // --- a call

    public Bytes head() {
        return head;
    }

    /** Whether a call has exactly this method's description. Its arguments are then refused unless the method gets them as they are written. */
    public boolean describes(Bytes call) {
        return begins(call, head);
    }

    static boolean begins(Bytes call, Bytes head) {
        return call.length() >= head.length()
                && Bytes.wrap(call.unsafeArray(), 0, head.length()).equals(head);
    }

    String sentDescription() {
        return sentDescription;
    }

    String replyShape() {
        return replyShape;
    }

    /** The call that a client sends. */
    public byte[] call(Object[] arguments) {
        Losses.requireNoneIn(parameters);
        Signature form = this;
        while (form.earlier != null && fitsInto(form.earlier, arguments)) {
            form = form.earlier;
        }
        return form.call(form.sentHead, arguments);
    }

    private boolean fitsInto(Signature form, Object[] arguments) {
        try {
            for (int i = 0; i < parameters.size(); i++) {
                Object kept = form.parameters.get(i).readBack(arguments[i]);
                if (!Arrays.equals(
                        parameters.get(i).encode(kept), parameters.get(i).encode(arguments[i]))) {
                    return false;
                }
            }
            return true;
        } catch (IllegalArgumentException e) {
            return false; // That form lacks a constant or a permitted type, or a record refuses the default.
        }
    }

    /** A call that this form {@link #describes}. */
    public byte[] describedCall(Object[] arguments) {
        return call(head, arguments);
    }

    byte[] call(Bytes head, Object[] arguments) {
        return Codec.bytesOf(out -> {
            out.writeRawBytes(head.unsafeArray());
            writeArguments(arguments, out);
        });
    }

    public byte[] firstFormat(Object[] arguments) {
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
    public Object[] sample(RandomGenerator random) {
        return parameters.stream().map(parameter -> parameter.sample(random)).toArray();
    }

    /** A call for a simulation, of a client with another version of the method. */
    public byte[] alteredCall(RandomGenerator random) {
        AlteredCalls calls = new AlteredCalls(random);
        MethodShape altered = calls.alter(shape());
        return Codec.bytesOf(out -> {
            out.writeRawBytes(
                    ObjectFormat.head(altered.withoutConstants().toString()).unsafeArray());
            for (Shape parameter : altered.parameters()) {
                calls.write(parameter, out);
            }
        });
    }

    /** Whether an answer holds an exception: it begins with that flag. */
    public static boolean isThrown(byte[] answer) {
        return answer.length > 0 && answer[0] != 0;
    }

    /** What the caller gets: the result, null if there is none, or the exception that the object threw. */
    public Object answer(byte[] bytes) throws Exception {
        return answer(
                bytes, isThrown(bytes) ? forms().map(Signature::subclasses).toList() : List.of());
    }

    /**
     * Returns the result in a reply, or throws its exception.
     *
     * @param known the subclasses that may be thrown in place of a declared exception
     */
    public Object answer(byte[] bytes, List<ThrownSubclasses> known) throws Exception {
        Codec.Source in = new Codec.Source(CodedInputStream.newInstance(bytes), false);
        boolean isThrown = in.in().readBool();
        String shape = in.in().readString();
        Exception thrown;
        try {
            if (!isThrown) {
                return result.isEmpty() ? null : resultDecoder(shape).read(in);
            }
            thrown = declared(shape).read(in, known);
        } catch (IllegalArgumentException e) {
            String reason = " that this client cannot represent: " + e.getMessage() + ". Upgrade the client";
            throw isThrown
                    ? InvocationException.refused(
                            (name + " threw an exception" + reason).getBytes(StandardCharsets.UTF_8))
                    : new UnfitException(name + " has run, and returned a value" + reason);
        }
        throw thrown;
    }

    /** Shapes omit constants, so the newest form that fits is the one that knows most. */
    private Decoder<Object> resultDecoder(String shape) {
        for (Signature form = this; form != null; form = form.earlier) {
            if (form.replyShape.equals(shape)) {
                return form.result.orElseThrow();
            }
        }
        return Evolution.LENIENT.decoder(Shape.parse(shape), result.orElseThrow());
    }

    /** An exception that only a later version declares is a refusal, because the call has changed nothing. */
    private Thrown declared(String shape) {
        return forms().flatMap(form -> form.exceptions.stream())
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
