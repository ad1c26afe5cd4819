package dev.quorate.core.check;

import dev.quorate.core.check.Heap.Slot;
import dev.quorate.crypto.Bytes;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The rule for instances of an object that run on different threads: <b>whatever they share is thread-safe or never changes.</b> They
 * share the static fields that their code uses, and all that their factory holds.
 */
final class SharedState {
    /** The types of the JDK that are immutable or thread-safe, with their subtypes there. */
    private static final Pattern SAFE_IN_JDK =
            Pattern.compile("java\\.(lang\\.(String|Number|Boolean|Character|Enum|Class|ThreadLocal"
                    + "|ScopedValue)|(math|time|util\\.concurrent)\\..*|nio\\.charset\\.Charset|io\\.PrintStream|util\\.(UUID|Locale|Random"
                    + "|HexFormat|Comparator|Base64.*|regex\\.Pattern|Collections\\$Synchronized.*))");

    /** These hold nothing but what {@link Heap#elementsOf} lists, and what their subclasses declare. */
    private static final List<Class<?>> TRANSPARENT =
            List.of(Collection.class, Map.class, Optional.class, Record.class);

    private final Classes classes;
    private final Heap heap;
    private final Held factory;
    private final Set<Held> seen = new HashSet<>();
    private final Set<Class<?>> seenRecords = new HashSet<>();

    /** @param heap after a search through all code that the instances and their factory run */
    SharedState(Classes classes, Heap heap, Held factory) {
        this.classes = classes;
        this.heap = heap;
        this.factory = factory;
    }

    /** Names something shared that breaks the rule. */
    Optional<String> firstUnsafe() {
        return heap.statics().stream()
                .flatMap(slot -> inSlot(slot).stream())
                .findFirst()
                .or(() -> inObject(factory));
    }

    private Optional<String> inSlot(Slot slot) {
        return slot.writtenAt != null
                ? Optional.of(Finding.nameOf(slot.field) + ", which is assigned at " + slot.writtenAt)
                : slot.held().flatMap(this::inObject);
    }

    private Optional<String> inObject(Held held) {
        Class<?> type = held.type();
        String name = "a " + type.getTypeName()
                + held.origin.map(field -> " in " + Finding.nameOf(field)).orElse("");
        if (!seen.add(held)) {
            return Optional.empty();
        } else if (isSafe(type)) {
            return hasSafeElements(held) ? Optional.empty() : Optional.of("the elements of " + name);
        } else if (held.changedAt != null) {
            return Optional.of(name + ", which is changed at " + held.changedAt);
        } else if (held.isOutOfSight && (type.isArray() || held.isContainer()) && !UnsavedState.isUnmodifiable(held)) {
            return Optional.of(name + ", which may be changed through the JDK");
        }
        // The search has not seen what trusted code does with its fields. So all of them count, and must be final.
        List<Field> unseen = trustedFields(type);
        if (!isTransparent(type) || !unseen.stream().allMatch(field -> Modifier.isFinal(field.getModifiers()))) {
            return Optional.of(name + ", which is not known to be thread-safe");
        }
        unseen.forEach(field -> heap.slot(held, field));
        return Stream.concat(
                        List.copyOf(held.slots.values()).stream().map(this::inSlot),
                        heap.contents(held).stream().map(this::inObject))
                .flatMap(Optional::stream)
                .findFirst();
    }

    private static boolean isSafe(Class<?> type) {
        return type == Bytes.class
                || Classes.withSupertypes(type).stream()
                        .anyMatch(each -> Trust.isOfLogging(each)
                                || Trust.isOfMetrics(each)
                                || (Trust.isOfJdk(type)
                                        && SAFE_IN_JDK.matcher(each.getName()).matches()));
    }

    /** A concurrent map does not protect the lists in it. Only a field declares the elements: a lambda's variables are erased. */
    private boolean hasSafeElements(Held held) {
        boolean sharesElements = held.type().getTypeParameters().length > 0
                && held.type().getPackageName().startsWith("java.util")
                && !(held.value instanceof Comparator);
        return !sharesElements
                || held.origin
                        .filter(field -> field.getType().isInstance(held.value))
                        .map(field -> hasSafeArguments(field.getGenericType()))
                        .orElse(Trust.isOfQuorate(factory.type()));
    }

    private boolean hasSafeArguments(Type type) {
        return !(type instanceof ParameterizedType generic)
                || Stream.of(generic.getActualTypeArguments()).allMatch(this::isSafeElement);
    }

    private boolean isSafeElement(Type type) {
        Type raw = type instanceof ParameterizedType generic ? generic.getRawType() : type;
        return raw instanceof Class<?> known
                && (known.isPrimitive() || known.isEnum() || isSafe(known) || isSafeRecord(known))
                && hasSafeArguments(type);
    }

    private boolean isSafeRecord(Class<?> type) {
        return type.isRecord()
                && (!seenRecords.add(type)
                        || Stream.of(type.getRecordComponents())
                                .allMatch(part -> isSafeElement(part.getGenericType())));
    }

    /** Whether the part that it inherits from the JDK has no hidden state. */
    private static boolean isTransparent(Class<?> type) {
        if (!Trust.isOfJdk(type)) {
            return isTransparent(type.getSuperclass());
        }
        return type.isArray()
                || type == Object.class
                || type == Enum.class
                || TRANSPARENT.stream().anyMatch(each -> each.isAssignableFrom(type));
    }

    private List<Field> trustedFields(Class<?> type) {
        return classes.fields(type).stream()
                .filter(field ->
                        !Modifier.isStatic(field.getModifiers()) && classes.isTrusted(field.getDeclaringClass()))
                .toList();
    }
}
