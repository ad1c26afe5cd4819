package dev.quorate.objects.plain;

import com.google.protobuf.CodedInputStream;
import dev.quorate.objects.UnfitException;
import dev.quorate.objects.codec.Codec;
import dev.quorate.objects.codec.Container.Order;
import dev.quorate.objects.codec.Trees;
import java.io.IOException;
import java.util.Arrays;
import java.util.Collection;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.Callable;

/**
 * A value that was written and read back, as a restore does.
 *
 * <p>The reasons for which that fails reach clients. So they are fixed texts, and quote no exception and no class of the JDK.
 */
final class RoundTrip {
    static final String INCOMPARABLE =
            "a key cannot be compared: let its record refuse null components, or compare them with nullsFirst,"
                    + " and let a comparator read only plain fields";

    private static final String COMPARATOR = "a set or map inside a value is sorted by a comparator, which cannot be"
            + " written: let its keys implement Comparable instead";
    private static final String UNWRITABLE =
            "a value cannot be written: use only the declared types, and copy a view such as subList";
    private static final String UNREADABLE = "a value cannot be read back, as when a record's constructor now refuses"
            + " it: replace a record instead of changing a collection inside it";
    private static final String DIFFERENT = "a value changes when it is read back: do not change a key inside a set or"
            + " map, and let a record's constructor keep components that it has produced itself";

    final Object value;
    final byte[] bytes;

    /** @throws UnfitException if a restore would fail, or give a value with other bytes */
    RoundTrip(Codec<Object> codec, Object live) {
        attempt(UNWRITABLE, () -> requireNoComparator(live));
        this.bytes = attempt(UNWRITABLE, () -> codec.encode(live));
        this.value = attempt(UNREADABLE, () -> read(codec, bytes));
        if (!Arrays.equals(bytes, attempt(DIFFERENT, () -> codec.encode(value)))) {
            throw new UnfitException(DIFFERENT);
        }
        MutableParts.forEach(value, part -> {
            if (!Trees.check(part).incomparable().isEmpty()) {
                throw new UnfitException(INCOMPARABLE);
            }
        });
    }

    private static Object requireNoComparator(Object live) {
        MutableParts.forEach(live, part -> {
            if ((part instanceof SortedMap || part instanceof SortedSet) && Order.of(part) == Order.COMPARATOR) {
                throw new UnfitException(COMPARATOR);
            }
        });
        return live;
    }

    /** An initial state is made before the level is known, so it must not have a view that only level 9 keeps in order. */
    static void requireSameAtAllLevels(Collection<?> values) {
        values.forEach(value -> MutableParts.forEach(value, part -> {
            if (!(part instanceof byte[]) && Order.of(part) == Order.NONE && Order.exactly(part) != Order.NONE) {
                throw new UnfitException(
                        "a field's initial value has a view or a builder: copy it into a LinkedHashSet or a LinkedHashMap");
            }
        }));
    }

    /** Reads bytes that this replica has written. */
    static Object read(Codec<Object> codec, byte[] bytes) throws IOException {
        return codec.read(new Codec.Source(CodedInputStream.newInstance(bytes), false));
    }

    /** Takes a step that runs the user's code, and turns its exceptions into an {@link UnfitException} with this reason. */
    static <T> T attempt(String reason, Callable<T> step) {
        try {
            return step.call();
        } catch (UnfitException e) {
            throw e;
        } catch (Exception e) {
            throw new UnfitException(reason);
        }
    }
}
