package dev.quorate.operator.inspect;

import static dev.quorate.operator.inspect.Verdict.CONTRADICTED;
import static dev.quorate.operator.inspect.Verdict.UNVERIFIED;
import static dev.quorate.operator.inspect.Verdict.VERIFIED;
import static dev.quorate.operator.inspect.Verdict.unverifiedIf;
import static dev.quorate.operator.inspect.Verdict.verifiedIf;
import static dev.quorate.operator.inspect.Verdict.worstOf;

import dev.quorate.objects.codec.Shape;
import dev.quorate.objects.codec.Untyped;
import dev.quorate.operator.cli.JsonText;
import java.util.AbstractMap.SimpleImmutableEntry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Compares a signed value with a gateway's JSON. Only the same names and values are verified. A difference is a contradiction unless
 * another version of the types explains it. Nobody signs that explanation, so it leaves the value unverified.
 */
final class ValueComparison {
    private final Optional<Map<?, ?>> signedAs;
    private final Optional<Shape> expected;
    private final boolean isStored;

    /** Bounds the search for the elements of sets and maps. */
    private int missesLeft = 1_000_000;

    /**
     * @param signedAs the gateway's list of renames. Without it, anything that it has asked for may have been renamed
     * @param expected the type that the gateway has asked for in a signed call
     * @param isStored whether the value is from a proof, which says nothing about the gateway's types
     */
    ValueComparison(Optional<Map<?, ?>> signedAs, Optional<Shape> expected, boolean isStored) {
        this.signedAs = signedAs;
        this.expected = expected;
        this.isStored = isStored;
    }

    Verdict compare(Shape type, Object signed, Object shown) {
        if (signed == null || shown == null) {
            return verifiedIf(signed == null && shown == null);
        } else if (type.kind() == Shape.Kind.GENERIC) {
            return container(type, signed, shown);
        } else if (signed instanceof Map<?, ?> left && shown instanceof Map<?, ?> right) {
            return type.kind() == Shape.Kind.SEALED ? choice(type, left, right) : record(type, left, right);
        } else if (signed instanceof Map || shown instanceof Map || shown instanceof List) {
            return unverifiedIf(isStored); // As after @ConvertedBy.
        }
        return Untyped.isScalar(type)
                ? verifiedIf(JsonText.shows(shown, signed))
                : name(type.name(), type.labels(), signed, shown);
    }

    /** Compares the names of a constant, case or exception. One of the {@code known} signed names is no new name for another. */
    Verdict name(String owner, List<String> known, Object signed, Object shown) {
        if (signed.equals(signedName(owner, known, shown))) {
            return signed.equals(shown) ? VERIFIED : UNVERIFIED;
        }
        boolean isAskedFor = expected.stream().allMatch(all -> declares(all, owner, List.of()));
        return unverifiedIf(signedAs.isEmpty() && isAskedFor && !known.contains(shown));
    }

    /** Ignores a rename of a signed name, with which a forger could show any value under that name. */
    private Object signedName(String owner, List<String> known, Object shown) {
        return signedAs.filter(names -> !known.contains(shown))
                .<Object>map(names -> names.get(owner + "." + shown))
                .orElse(shown);
    }

    private Verdict choice(Shape type, Map<?, ?> signed, Map<?, ?> shown) {
        List<String> cases = type.parts().stream().map(Shape::name).toList();
        if (shown.size() != 1 || Set.copyOf(cases).size() != cases.size()) {
            return CONTRADICTED;
        }
        Object chosen = signed.keySet().iterator().next();
        Object name = shown.keySet().iterator().next();
        return name(type.name(), cases, chosen, name)
                .and(compare(type.parts().get(cases.indexOf(chosen)), signed.get(chosen), shown.get(name)));
    }

    /** In a result, unknown names stand for the missing components, in their order. */
    private Verdict record(Shape type, Map<?, ?> signed, Map<?, ?> shown) {
        Deque<String> missing = new ArrayDeque<>(type.labels());
        shown.keySet().forEach(name -> missing.remove(signedName(type.name(), type.labels(), name)));
        Verdict verdict = VERIFIED;
        for (Object name : shown.keySet()) {
            Object claimed = signedName(type.name(), type.labels(), name);
            Object label = signed.containsKey(claimed) || isStored || missing.isEmpty() ? claimed : missing.remove();
            int index = type.labels().indexOf(label);
            verdict = verdict.and(
                    index < 0
                            ? unverifiedIf(isStored || signedAs.orElse(Map.of()).containsValue(label)) // A default.
                            : name(type.name(), type.labels(), label, name)
                                    .and(compare(type.parts().get(index), signed.get(label), shown.get(name))));
        }
        return missing.stream()
                .map(label ->
                        unverifiedIf(expected.stream().noneMatch(all -> declares(all, type.name(), List.of(label)))))
                .reduce(verdict, Verdict::and);
    }

    private static boolean declares(Shape type, String name, List<String> labels) {
        return (type.name().equals(name) && type.labels().containsAll(labels))
                || type.parts().stream().anyMatch(part -> declares(part, name, labels));
    }

    private Verdict container(Shape type, Object signed, Object shown) {
        Shape first = type.parts().get(0);
        boolean isMap = type.parts().size() == 2 && !Untyped.isOptional(type);
        if (Untyped.isOptional(type) && !Untyped.isOptional(first)) {
            return compare(first, signed, shown);
        } else if (!(entries(signed) instanceof List<?> left)
                || !((isMap ? entries(shown) : shown) instanceof List<?> right)
                || left.size() != right.size()) {
            return CONTRADICTED;
        } else if (isMap || type.name().endsWith("Set")) {
            return unordered(type.parts(), sorted(left), sorted(right));
        } else {
            return worstOf(left.size(), i -> compare(first, left.get(i), right.get(i)));
        }
    }

    private static Object entries(Object value) {
        return value instanceof Map<?, ?> map
                ? map.entrySet().stream()
                        .map(each -> Untyped.object("key", each.getKey(), "value", each.getValue()))
                        .toList()
                : value;
    }

    /** Sorting lines up equal elements, so that only those of another version need a search. */
    private static List<?> sorted(List<?> elements) {
        return elements.stream()
                .map(element -> new SimpleImmutableEntry<>(String.valueOf(element), element))
                .sorted(Map.Entry.comparingByKey())
                .map(Map.Entry::getValue)
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private Verdict unordered(List<Shape> types, List<?> signed, List<?> shown) {
        return worstOf(shown.size(), i -> {
            for (int j = i; j < signed.size() && missesLeft > 0; j++, missesLeft--) {
                Verdict verdict = types.size() == 1
                        ? compare(types.get(0), signed.get(j), shown.get(i))
                        : entry(types, (Map<?, ?>) signed.get(j), shown.get(i), () -> false);
                if (verdict != CONTRADICTED) {
                    Collections.swap(signed, i, j);
                    return verdict;
                }
            }
            return unverifiedIf(missesLeft <= 0);
        });
    }

    /** @param mayBeConverted whether a converter could explain any value. None applies to keys */
    Verdict entry(List<Shape> types, Map<?, ?> signed, Object shown, BooleanSupplier mayBeConverted) {
        if (!(shown instanceof Map<?, ?> entry) || !entry.keySet().equals(signed.keySet())) {
            return CONTRADICTED;
        }
        Verdict value = compare(types.get(1), signed.get("value"), entry.get("value"));
        return compare(types.get(0), signed.get("key"), entry.get("key"))
                .and(value == CONTRADICTED ? unverifiedIf(mayBeConverted.getAsBoolean()) : value);
    }
}
