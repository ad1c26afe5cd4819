package dev.quorate.objects.plain;

import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.objects.codec.Names;
import dev.quorate.objects.codec.Shape;
import dev.quorate.objects.codec.Version;
import dev.quorate.objects.plain.MutableParts.TreeShape;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A plain field that is part of an object's state. Its elements are those of a collection, the entries of a map, or its one value. */
sealed interface StateField permits ValueField, ContainerField {
    /**
     * What the field of one object held when the last call had succeeded.
     *
     * @param shape null unless it is a tree with a custom order
     * @param incomparable the keys that cannot be compared. No call adds any, but a stored state may have some
     * @param isReplaced whether copies took the place of elements when this was made
     */
    record Saved(Contents contents, TreeShape shape, List<Object> incomparable, boolean isReplaced) {
        Saved(Contents contents) {
            this(contents, null, List.of(), false);
        }
    }

    /** What {@link #fill} may run. Fields are filled in this order, because such code may read other fields. */
    enum Filling {
        /** No code of the user. */
        SIMPLE,
        /** A subclass of a collection. */
        OTHER,
        /** A comparator. */
        COMPARING
    }

    /** Reads the elements that were written. */
    interface Reader {
        List<Object> read(SnapshotReader in) throws IOException;
    }

    Field field();

    /** Names it in snapshots. */
    default String name() {
        return Names.of(field());
    }

    /** The first version of the service that has it. */
    default int since() {
        return Version.since(field());
    }

    /** This field with the types of a version of the service. */
    StateField in(Version version);

    /** Whether its type rules out equal elements. */
    default boolean isDistinct() {
        return Map.class.isAssignableFrom(field().getType()) || Set.class.isAssignableFrom(field().getType());
    }

    /** Names it in messages. */
    default String label() {
        return field().getDeclaringClass().getSimpleName() + "." + field().getName();
    }

    /** The type of what it holds, in words. */
    String shape();

    /** The type with the constants of its enums, for descriptions. */
    Shape fullShape();

    /** Contents of its type, without elements. */
    Contents none();

    /** A view of what it holds now. */
    Collection<?> elements(Object object);

    /** Makes it hold these elements. */
    void fill(Object object, List<Object> elements);

    default Filling filling(Object object) {
        return Filling.SIMPLE;
    }

    /** Begins to track a field that was just filled with these contents. */
    default Saved track(Object object, Contents contents) {
        return new Saved(contents);
    }

    /** Sorts it again if this version orders the stored keys in another way. */
    default void sort(Object object) {}

    /**
     * Makes the field hold what a restore would give. Throws an {@code UnfitException} if that is impossible, and may leave the field
     * in any state then.
     */
    Saved settle(Object object, Saved before);

    /** On any thread. */
    void write(Contents contents, SnapshotWriter out) throws IOException;

    /** Reads what a version with this shape wrote. Throws an {@code UnfitException} if this version cannot. */
    Reader reader(Shape written);
}
