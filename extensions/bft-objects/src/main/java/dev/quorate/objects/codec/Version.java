package dev.quorate.objects.codec;

import dev.quorate.objects.UnfitException;
import dev.quorate.objects.evolution.SinceVersion;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.RecordComponent;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The service version for which codecs are being made. They leave out what {@link SinceVersion} marks as later, and so have the shapes and
 * bytes of the code that lacked it. It remembers the marks that it has met, so each use needs its own instance.
 */
public final class Version {
    public static final int NEWEST = Integer.MAX_VALUE;

    private final int number;
    private int lastAddition;

    public Version(int number) {
        this.number = number;
    }

    /** The first version of the service that has a method, a field, a component or a type. */
    public static int since(AnnotatedElement element) {
        if (element instanceof RecordComponent component) {
            return since(Access.field(component.getDeclaringRecord(), component.getName()));
        }
        SinceVersion mark = element.getDeclaredAnnotation(SinceVersion.class);
        return mark == null ? 0 : mark.value();
    }

    /** Makes each form that something has had, by the first version with that form. The form of {@code first} stands for all earlier versions. */
    public static <T> NavigableMap<Integer, T> forms(int first, Function<Version, T> maker) {
        NavigableMap<Integer, T> forms = new TreeMap<>();
        for (int number = NEWEST; number >= 0; number = forms.firstKey() - 1) {
            Version version = new Version(number);
            T form = maker.apply(version);
            forms.put(version.lastAddition > first ? version.lastAddition : 0, form);
        }
        return forms;
    }

    /** Whether the element exists in this version. */
    public boolean has(AnnotatedElement element) {
        int since = since(element);
        if (since <= number) {
            lastAddition = Math.max(lastAddition, since);
        }
        return since <= number;
    }

    /** The first version in which the codecs made so far have their form. */
    public int lastAddition() {
        return lastAddition;
    }

    static UnfitException tooEarly(String name) {
        return new UnfitException(
                name + " belongs to a later service version: check Agreed.serviceVersion() before you use it");
    }
}
