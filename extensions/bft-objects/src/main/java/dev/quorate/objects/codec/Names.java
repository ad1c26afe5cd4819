package dev.quorate.objects.codec;

import dev.quorate.objects.UnfitException;
import dev.quorate.objects.evolution.Dropped;
import dev.quorate.objects.evolution.KnownAs;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Member;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The names that stores and calls use: those in Java, unless {@link KnownAs} gives others. */
public final class Names {
    private Names() {}

    public static String of(Class<?> type) {
        return of(type, type.getSimpleName());
    }

    public static <M extends Member & AnnotatedElement> String of(M member) {
        return of(member, member.getName());
    }

    static String of(RecordComponent component) {
        return of(component, component.getName());
    }

    private static String of(AnnotatedElement element, String inJava) {
        KnownAs known = element.getDeclaredAnnotation(KnownAs.class);
        if (known == null) {
            return inJava;
        } else if (known.value().isEmpty() || !known.value().chars().allMatch(ShapeParser::isInName)) {
            throw new UnfitException("@KnownAs of " + inJava + " is no Java identifier: give the earlier simple name");
        }
        return known.value();
    }

    /** The first name that occurs again. */
    static Optional<String> repeated(List<String> names) {
        Set<String> seen = new TreeSet<>();
        return names.stream().filter(name -> !seen.add(name)).findFirst();
    }

    /** Throws an {@link UnfitException} if a component or a field would get the values of one that was dropped. */
    public static void requireNotDropped(Class<?> type, String name) {
        if (isDropped(type, name)) {
            throw new UnfitException("the name " + name + " is in @Dropped of " + type.getSimpleName()
                    + ", and stored values may still have it: choose another name");
        }
    }

    /** Whether a record or an object's class declares that it no longer has the component or field of this name. */
    public static boolean isDropped(Class<?> type, String name) {
        Dropped dropped = type.getDeclaredAnnotation(Dropped.class);
        return dropped != null && List.of(dropped.value()).contains(name);
    }
}
