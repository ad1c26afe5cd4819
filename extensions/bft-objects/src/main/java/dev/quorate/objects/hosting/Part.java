package dev.quorate.objects.hosting;

import dev.quorate.objects.codec.Access;
import dev.quorate.objects.codec.Version;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A replicated object, or one of its helpers: the objects through whose fields it reaches stored collections.
 *
 * @param path the fields that lead to it
 * @param example the part of an object in its initial state
 */
record Part(List<Field> path, Object example) {
    /** The object, and then its helpers, the nearer ones first. One that several fields refer to is listed once. */
    static List<Part> allOf(Object object) {
        Set<Object> seen = identitySet();
        seen.add(object);
        List<Part> parts = new ArrayList<>(List.of(new Part(List.of(), object)));
        for (int i = 0; i < parts.size(); i++) {
            Part part = parts.get(i);
            for (Field field : part.helperFields()) {
                Object helper = Access.get(field, part.example);
                if (seen.add(helper)) {
                    parts.add(new Part(part.pathTo(field), helper));
                }
            }
        }
        return parts;
    }

    private static Set<Object> identitySet() {
        return Collections.newSetFromMap(new IdentityHashMap<>());
    }

    List<Field> fields() {
        return fieldsOf(example).toList();
    }

    List<Field> helperFields() {
        return fieldsOf(example)
                .filter(field -> !StoredFields.isStored(field) && leadsToCollection(field, example, identitySet()))
                .toList();
    }

    List<Field> pathTo(Field field) {
        return Stream.concat(path.stream(), Stream.of(field)).toList();
    }

    /** The first service version in which all fields of the path exist. */
    int since() {
        return path.stream().mapToInt(Version::since).max().orElse(0);
    }

    private static boolean leadsToCollection(Field field, Object owner, Set<Object> seen) {
        if (Modifier.isStatic(field.getModifiers()) || Modifier.isTransient(field.getModifiers())) {
            return false;
        } else if (StoredFields.isStored(field)) {
            return true;
        }
        Object value = field.trySetAccessible() ? Access.get(field, owner) : null;
        return value != null
                && value.getClass().getClassLoader() != null
                && !value.getClass().isHidden()
                && seen.add(value)
                && fieldsOf(value).anyMatch(inner -> leadsToCollection(inner, value, seen));
    }

    private static Stream<Field> fieldsOf(Object object) {
        return Stream.<Class<?>>iterate(object.getClass(), Objects::nonNull, Class::getSuperclass)
                .flatMap(type -> Stream.of(type.getDeclaredFields()));
    }
}
