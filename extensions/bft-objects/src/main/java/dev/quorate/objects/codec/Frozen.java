package dev.quorate.objects.codec;

import java.io.IOException;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;

/** Reads a collection or a map as an unmodifiable one. A change to a copy of a stored value then fails, and is not lost silently. */
record Frozen(Codec<Object> codec) implements Wrapper<Object> {
    /** The declared types that have an unmodifiable form. */
    static final Set<Class<?>> TYPES = Set.of(
            Collection.class,
            SequencedCollection.class,
            List.class,
            Set.class,
            SequencedSet.class,
            SortedSet.class,
            NavigableSet.class,
            Map.class,
            SequencedMap.class,
            SortedMap.class,
            NavigableMap.class);

    @Override
    public Object read(Source in) throws IOException {
        return freeze(codec.read(in));
    }

    static Object freeze(Object container) {
        return switch (container) {
            case null -> null;
            case NavigableMap<?, ?> map -> Collections.unmodifiableNavigableMap(map);
            case SequencedMap<?, ?> map -> Collections.unmodifiableSequencedMap(map);
            case Map<?, ?> map -> Collections.unmodifiableMap(map);
            case NavigableSet<?> set -> Collections.unmodifiableNavigableSet(set);
            case SequencedSet<?> set -> Collections.unmodifiableSequencedSet(set);
            case Set<?> set -> Collections.unmodifiableSet(set);
            default -> Collections.unmodifiableList((List<?>) container);
        };
    }

    @Override
    public Fidelity fidelity() {
        return codec.fidelity();
    }
}
