package dev.quorate.objects.call;

import com.google.protobuf.CodedOutputStream;
import dev.quorate.objects.UnfitException;
import dev.quorate.objects.codec.Codec;
import dev.quorate.objects.codec.UnknownCaseException;
import dev.quorate.objects.codec.Version;
import dev.quorate.objects.codec.Warnings;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The undeclared subclasses of a method's exceptions that reach the caller as themselves. Both sides find them from the interface alone, among
 * the nestmates of the interface and of its exceptions, so a reply never makes a client load a class.
 *
 * <p>From level 5 on, the declared exception is followed by the message, the subclass's shape, and its fields. Earlier clients ignore the last two.
 */
public final class ThrownSubclasses {

    private final Map<String, ExceptionClass> byShape = new TreeMap<>();

    ThrownSubclasses(Method method, List<Thrown> declared, Version version) {
        Map<String, List<ExceptionClass>> found = declared.stream()
                .map(Thrown::type)
                .flatMap(base -> Stream.of(base, method.getDeclaringClass())
                        .filter(nest -> !ExceptionClass.isOfJdk(nest))
                        .flatMap(nest -> Stream.of(nest.getNestMembers()))
                        .filter(each -> each != base && base.isAssignableFrom(each)))
                .distinct()
                .flatMap(each -> ifFit(each, version).stream())
                .collect(Collectors.groupingBy(each -> each.shape(true)));
        found.forEach((shape, classes) -> {
            if (classes.size() == 1) {
                byShape.put(shape, classes.get(0));
            }
        });
    }

    private static Optional<ExceptionClass> ifFit(Class<?> type, Version version) {
        try {
            return isCatchable(type) && !Modifier.isAbstract(type.getModifiers()) && version.has(type)
                    ? Optional.of(new ExceptionClass(type.asSubclass(Exception.class), version))
                    : Optional.empty();
        } catch (UnfitException e) {
            return Optional.empty();
        }
    }

    private static boolean isCatchable(Class<?> type) {
        return type.getCanonicalName() != null && !Modifier.isPrivate(type.getModifiers());
    }

    /** The shapes that a reply may name, sorted. */
    List<String> shapes() {
        return List.copyOf(byShape.keySet());
    }

    /** The fields of all these classes. */
    public Stream<Field> fields() {
        return byShape.values().stream().flatMap(known -> known.fields().stream());
    }

    /** Writes the exception as its most specific known class below the declared one. Returns false if there is none. */
    boolean write(Throwable exception, Thrown declared, CodedOutputStream out) throws IOException {
        for (Class<?> type = exception.getClass(); type != declared.type(); type = type.getSuperclass()) {
            for (Map.Entry<String, ExceptionClass> known : byShape.entrySet()) {
                if (known.getValue().type() == type) {
                    Thrown.MESSAGE.write(Messages.of(exception), out);
                    out.writeStringNoTag(known.getKey());
                    known.getValue().writeFields(exception, out);
                    return true;
                }
            }
            if (isCatchable(type) && !ExceptionClass.isOfJdk(type)) {
                Warnings.logOnce("Callers cannot catch " + type.getName()
                        + ", because it arrives as a superclass: add it to the method's throws clause");
            }
        }
        return false;
    }

    /** Reads what follows the message. Empty if nothing does, or if this client cannot recreate the subclass. */
    static Optional<Exception> read(List<ThrownSubclasses> forms, String message, Codec.Source in) throws IOException {
        String shape = in.in().isAtEnd() ? "" : in.in().readString();
        for (ThrownSubclasses form : forms) {
            ExceptionClass known = form.byShape.get(shape);
            if (known != null) {
                try {
                    return known.allocate(message, known.readFields(in));
                } catch (UnknownCaseException e) {
                    break;
                }
            }
        }
        return Optional.empty();
    }
}
