package dev.quorate.objects.call;

import com.google.protobuf.CodedOutputStream;
import dev.quorate.objects.UnfitException;
import dev.quorate.objects.codec.Access;
import dev.quorate.objects.codec.Codec;
import dev.quorate.objects.codec.Codecs;
import dev.quorate.objects.codec.Version;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * A declared exception, which travels as its message, its fields, or both, the message first. Its constructors decide which. If none
 * takes exactly these, both travel, and the client {@linkplain ExceptionClass#allocate bypasses} the constructors.
 *
 * <p>A subclass travels as the most specific declared class. {@link ThrownSubclasses} may add to that reply.
 */
public final class Thrown {
    private static final String PROBE = "a message";

    private final ExceptionClass own;
    /** Null if the constructors are bypassed. */
    private final Constructor<? extends Exception> constructor;

    private final boolean hasMessage;

    /** Takes the message and the fields; null if there is none. */
    private final Constructor<? extends Exception> fromMessage;

    /** The declared classes that are more specific. */
    private final List<Class<? extends Exception>> subclasses;

    private Thrown(Class<? extends Exception> type, List<Class<? extends Exception>> declared, Version version) {
        this.own = new ExceptionClass(type, version);
        this.subclasses = declared.stream()
                .filter(each -> each != type && type.isAssignableFrom(each))
                .toList();
        Class<?>[] ofFields = fields().stream().map(Field::getType).toArray(Class<?>[]::new);
        Class<?>[] withMessage =
                Stream.concat(Stream.of(String.class), Arrays.stream(ofFields)).toArray(Class<?>[]::new);
        Constructor<? extends Exception> fromFields = constructor(type, ofFields);
        this.fromMessage = constructor(type, withMessage);
        this.hasMessage = fromFields == null || (fromMessage != null && fields().isEmpty());
        if (!hasMessage) {
            this.constructor = fromFields;
        } else if (fromMessage != null
                && PROBE.equals(create(fromMessage, PROBE, own.samples()).getMessage())) {
            this.constructor = fromMessage;
        } else if (own.allocate(PROBE, own.samples()).isPresent()) {
            this.constructor = null;
        } else {
            throw new UnfitException("a client could not recreate " + type.getSimpleName()
                    + " with its message: add a constructor that takes its fields in their order");
        }
    }

    /** Those that a method declares, and the permitted ones of those that are sealed. */
    static List<Thrown> of(Version version, Class<?>... declared) {
        List<Class<? extends Exception>> all =
                concrete(declared).stream().filter(version::has).toList();
        return all.stream().map(each -> new Thrown(each, all, version)).toList();
    }

    private static List<Class<? extends Exception>> concrete(Class<?>... declared) {
        List<Class<? extends Exception>> all = new ArrayList<>();
        for (Class<?> each : declared) {
            if (each == Exception.class || each == RuntimeException.class || !Exception.class.isAssignableFrom(each)) {
                throw new UnfitException(
                        "it throws " + each.getSimpleName() + ", which may be anything: name the exceptions");
            }
            if (each.isSealed()) {
                all.addAll(concrete(each.getPermittedSubclasses()));
            }
            if (!Modifier.isAbstract(each.getModifiers())) {
                all.add(each.asSubclass(Exception.class));
            }
        }
        return all;
    }

    private static Constructor<? extends Exception> constructor(
            Class<? extends Exception> type, Class<?>[] parameters) {
        for (Constructor<?> each : type.getDeclaredConstructors()) {
            if (Arrays.equals(each.getParameterTypes(), parameters)) {
                @SuppressWarnings("unchecked") // Class.getDeclaredConstructors says why it does not promise that.
                Constructor<? extends Exception> found = (Constructor<? extends Exception>) each;
                return ExceptionClass.isOfJdk(type) ? found : Access.open(found);
            }
        }
        return null;
    }

    private static Exception create(Constructor<? extends Exception> constructor, String message, List<Object> values) {
        List<Object> arguments = new ArrayList<>(values);
        if (constructor.getParameterCount() > values.size()) {
            arguments.add(0, message);
        }
        try {
            return constructor.newInstance(arguments.toArray());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(constructor + " failed", e);
        }
    }

    public Class<? extends Exception> type() {
        return own.type();
    }

    public List<Field> fields() {
        return own.fields();
    }

    /** Whether it travels as this class. */
    boolean is(Throwable exception) {
        return type().isInstance(exception) && subclasses.stream().noneMatch(each -> each.isInstance(exception));
    }

    String shape() {
        return own.shape(hasMessage);
    }

    void write(Throwable exception, CodedOutputStream out) throws IOException {
        if (hasMessage) {
            MESSAGE.write(Messages.of(exception), out);
        }
        own.writeFields(exception, out);
    }

    /**
     * A constructor whose parameters have the types of the fields may take the message instead. Then the message follows the fields,
     * where earlier clients ignore it.
     */
    void writeLostMessage(Throwable exception, CodedOutputStream out) throws IOException {
        List<Object> values = own.valuesOf(exception);
        boolean mayTakeMessage =
                !hasMessage && fromMessage != null && fields().get(0).getType() == String.class;
        if (mayTakeMessage && !own.valuesOf(create(constructor, null, values)).contains(values.get(0))) {
            MESSAGE.write(Messages.of(exception), out);
        }
    }

    /** @param known the subclasses that may be returned in its place */
    Exception read(Codec.Source in, List<ThrownSubclasses> known) throws IOException {
        String first = hasMessage ? MESSAGE.read(in) : null;
        List<Object> values = own.readFields(in);
        boolean hasLateMessage = !in.in().isAtEnd();
        String message = hasLateMessage ? MESSAGE.read(in) : first;
        return ThrownSubclasses.read(known, message, in)
                .filter(type()::isInstance)
                .orElseGet(() -> constructor == null
                        ? own.allocate(message, values).orElseThrow()
                        : withFields(
                                hasLateMessage && fromMessage != null ? fromMessage : constructor, message, values));
    }

    /** A constructor is found by its types, so it may take fields of one type in another order. A first attempt shows that order. */
    private Exception withFields(Constructor<? extends Exception> chosen, String message, List<Object> values) {
        Exception made = create(chosen, message, values);
        List<Object> landed = own.valuesOf(made);
        if (!landed.equals(values) && landed.containsAll(values)) {
            List<Object> reordered = values.stream()
                    .map(value -> values.get(landed.indexOf(value)))
                    .toList();
            made = create(chosen, message, reordered);
        }
        return own.withFields(made, values);
    }

    static final Codec<String> MESSAGE = Codecs.of(String.class);
}
