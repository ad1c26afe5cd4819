package dev.quorate.objects.call;

import com.google.protobuf.CodedOutputStream;
import dev.quorate.objects.UnfitException;
import dev.quorate.objects.codec.Access;
import dev.quorate.objects.codec.Codec;
import dev.quorate.objects.codec.Codecs;
import dev.quorate.objects.codec.Decoder;
import dev.quorate.objects.codec.Names;
import dev.quorate.objects.codec.Version;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;

/** The fields of an exception's class, and their bytes. */
final class ExceptionClass {
    private final Class<? extends Exception> type;
    private final List<Field> fields;
    private final List<Codec<Object>> codecs = new ArrayList<>();
    private final Optional<Constructor<?>> allocator;

    /** Throws an {@link UnfitException} if a field cannot travel. */
    ExceptionClass(Class<? extends Exception> type, Version version) {
        this.type = type;
        this.fields = List.copyOf(fieldsOf(type));
        this.allocator = allocator(type);
        for (Field field : fields) {
            try {
                codecs.add(Codecs.of(field.getGenericType(), version));
            } catch (UnfitException e) {
                throw new UnfitException(type.getSimpleName() + "." + field.getName() + ": " + e.getMessage());
            }
        }
    }

    private static List<Field> fieldsOf(Class<?> type) {
        List<Field> fields = new ArrayList<>();
        for (Class<?> each = type; !isOfJdk(each); each = each.getSuperclass()) {
            for (Field field : each.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers()) && !Modifier.isTransient(field.getModifiers())) {
                    fields.add(Access.open(field));
                }
            }
        }
        return fields;
    }

    static boolean isOfJdk(Class<?> type) {
        return type.getName().startsWith("java.");
    }

    /**
     * A constructor that takes the message, and leaves the fields unset. Empty if the nearest superclass in the JDK has no such constructor, or
     * the runtime lacks the module {@code jdk.unsupported}.
     */
    private static Optional<Constructor<?>> allocator(Class<?> type) {
        Class<?> base = type;
        while (!isOfJdk(base)) {
            base = base.getSuperclass();
        }
        try {
            // The JDK exports this class for serialization libraries, but the compiler warns of any direct use.
            Class<?> factory = Class.forName("sun.reflect.ReflectionFactory");
            return Optional.of(
                    (Constructor<?>) factory.getMethod("newConstructorForSerialization", Class.class, Constructor.class)
                            .invoke(
                                    factory.getMethod("getReflectionFactory").invoke(null),
                                    type,
                                    base.getConstructor(String.class)));
        } catch (ReflectiveOperationException e) {
            return Optional.empty();
        }
    }

    Class<? extends Exception> type() {
        return type;
    }

    List<Field> fields() {
        return fields;
    }

    String shape(boolean hasMessage) {
        StringBuilder text = new StringBuilder(Names.of(type)).append(hasMessage ? "(message" : "(");
        codecs.forEach(codec -> text.append(", ").append(codec.shape()));
        return text.append(')').toString();
    }

    List<Object> samples() {
        return codecs.stream().map(codec -> codec.sample(new Random(0))).toList();
    }

    List<Object> valuesOf(Throwable exception) {
        return fields.stream().map(field -> Access.get(field, exception)).toList();
    }

    void writeFields(Throwable exception, CodedOutputStream out) throws IOException {
        for (int i = 0; i < fields.size(); i++) {
            codecs.get(i).write(Access.get(fields.get(i), exception), out);
        }
    }

    List<Object> readFields(Codec.Source in) throws IOException {
        return Arrays.asList(Decoder.readAll(codecs, in));
    }

    /** Creates an instance without its own constructors, as serialization does. Empty unless the instance then has this message. */
    Optional<Exception> allocate(String message, List<Object> values) {
        try {
            Exception made = withFields(type.cast(allocator.orElseThrow().newInstance(message)), values);
            return Objects.equals(made.getMessage(), message) ? Optional.of(made) : Optional.empty();
        } catch (ReflectiveOperationException | RuntimeException e) {
            return Optional.empty(); // For example, its getMessage needs a transient field.
        }
    }

    Exception withFields(Exception made, List<Object> values) {
        for (int i = 0; i < fields.size(); i++) {
            try {
                // From Java 26 on, setting a final field prints a warning.
                if (!Objects.deepEquals(fields.get(i).get(made), values.get(i))) {
                    fields.get(i).set(made, values.get(i));
                }
            } catch (IllegalAccessException e) {
                throw new IllegalStateException(fields.get(i) + " was opened", e);
            }
        }
        return made;
    }
}
