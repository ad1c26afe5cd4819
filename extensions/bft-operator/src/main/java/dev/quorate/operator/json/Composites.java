package dev.quorate.operator.json;

import static dev.quorate.operator.json.Mapping.require;

import dev.quorate.objects.codec.ArgumentLimits;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Mappings that are made of others. */
final class Composites {
    private Composites() {}

    /** An object with exactly these members. In Java, it is an array of their values. */
    static Mapping object(Map<String, Mapping> members) {
        ObjectNode schema = Json.schema("object").put("additionalProperties", false);
        members.forEach((name, member) -> {
            schema.withObjectProperty("properties").set(name, member.schema());
            if (!member.absence().mayBeLeftOut()) {
                schema.withArrayProperty("required").add(name);
            }
        });
        String expected = "an object with the members " + members.keySet();
        return new Mapping(
                schema,
                json -> {
                    require(json.isObject(), expected);
                    for (Map.Entry<String, JsonNode> given : json.properties()) {
                        if (!members.containsKey(given.getKey())) {
                            throw new Mistake("expected " + expected + ", but it has '" + given.getKey() + "'");
                        }
                    }
                    return members.entrySet().stream()
                            .map(member -> member.getValue().read(json.path(member.getKey()), member.getKey()))
                            .toArray();
                },
                (values, out) -> {
                    out.writeStartObject();
                    int i = 0;
                    for (Map.Entry<String, Mapping> member : members.entrySet()) {
                        out.writeName(member.getKey());
                        member.getValue().write(((Object[]) values)[i++], out);
                    }
                    out.writeEndObject();
                });
    }

    /** One of several classes: an object whose only member has the name of the class. No component can clash with that name. */
    static Mapping choice(Map<Class<?>, Mapping> classes) {
        ObjectNode schema = Json.object();
        Map<String, Mapping> named = new LinkedHashMap<>();
        classes.forEach((type, mapping) -> {
            if (named.put(type.getSimpleName(), mapping) != null) {
                throw new IllegalArgumentException("two types have the name " + type.getSimpleName() + ": rename one");
            }
            schema.withArrayProperty("oneOf")
                    .add(object(Map.of(type.getSimpleName(), mapping)).schema());
        });
        String expected = "an object with one of the members " + named.keySet();
        return new Mapping(
                schema,
                json -> {
                    require(json.isObject() && json.size() == 1, expected);
                    String name = json.propertyNames().iterator().next();
                    require(named.containsKey(name) && json.hasNonNull(name), expected);
                    return named.get(name).read(json.get(name), name);
                },
                (value, out) -> {
                    Class<?> type = classes.containsKey(value.getClass())
                            ? value.getClass()
                            : classes.keySet().stream()
                                    .filter(each -> each.isInstance(value))
                                    .findFirst()
                                    .orElseThrow();
                    out.writeStartObject();
                    out.writeName(type.getSimpleName());
                    classes.get(type).write(value, out);
                    out.writeEndObject();
                });
    }

    static Mapping optional(Mapping inner) {
        // Inside another Optional, null is taken. So the inner one is in an array.
        Mapping present = inner.absence() == Mapping.Absence.EMPTY
                ? array(inner, ArrayList::new).as(Composites::only, List::of)
                : inner;
        return new Mapping(
                        present.schema(),
                        json -> Optional.of(present.read(json)),
                        (value, out) -> present.write(((Optional<?>) value).orElse(null), out))
                .orNull(Mapping.Absence.EMPTY);
    }

    private static Object only(Object list) {
        require(((List<?>) list).size() == 1, "an array with one element");
        return ((List<?>) list).get(0);
    }

    static Mapping array(Mapping element, Supplier<Collection<Object>> empty) {
        return new Mapping(
                Json.schema("array").set("items", element.schema()),
                json -> {
                    require(json.isArray(), "an array");
                    Collection<Object> all = empty.get();
                    List<Object> values = IntStream.range(0, json.size())
                            .mapToObj(i -> element.read(json.get(i), i))
                            .toList();
                    if (all instanceof HashSet) {
                        requireFewCollisions(values);
                    }
                    for (Object value : values) {
                        require(
                                value != null || !(all instanceof SortedSet || all instanceof Deque),
                                "no null among the elements");
                        require(comparing(() -> all.add(value)), "each element only once");
                    }
                    return all;
                },
                (all, out) -> {
                    out.writeStartArray();
                    for (Object value : (Collection<?>) all) {
                        element.write(value, out);
                    }
                    out.writeEndArray();
                });
    }

    private static void requireFewCollisions(List<Object> keys) {
        var _ = comparing(() -> {
            ArgumentLimits.requireFewCollisions(keys);
            return keys;
        });
    }

    /** The application's {@code compareTo} may fail on what a caller has sent, such as a record with a null. */
    private static <T> T comparing(Supplier<T> insertion) {
        try {
            return insertion.get();
        } catch (IllegalArgumentException e) {
            throw e;
        } catch (RuntimeException e) {
            throw new Mistake("expected values that can be compared, but got " + e, e);
        }
    }

    /** A map whose keys are strings. */
    static Mapping dictionary(Mapping value, Supplier<Map<Object, Object>> empty) {
        return new Mapping(
                Json.schema("object").set("additionalProperties", value.schema()),
                json -> {
                    require(json.isObject(), "an object");
                    Map<Object, Object> map = empty.get();
                    json.properties()
                            .forEach(each -> map.put(each.getKey(), value.read(each.getValue(), each.getKey())));
                    return map;
                },
                (map, out) -> {
                    out.writeStartObject();
                    for (Map.Entry<?, ?> entry : ((Map<?, ?>) map).entrySet()) {
                        out.writeName(Objects.requireNonNull((String) entry.getKey(), "a map has the key null"));
                        value.write(entry.getValue(), out);
                    }
                    out.writeEndObject();
                });
    }

    /** Any other map: an array of its entries. */
    static Mapping entries(Mapping key, Mapping value, Supplier<Map<Object, Object>> empty) {
        return array(object(new TreeMap<>(Map.of("key", key, "value", value))), ArrayList::new)
                .as(
                        entries -> {
                            Map<Object, Object> map = empty.get();
                            List<Object[]> all = ((List<?>) entries)
                                    .stream().map(Object[].class::cast).toList();
                            if (map instanceof HashMap) {
                                requireFewCollisions(
                                        all.stream().map(entry -> entry[0]).toList());
                            }
                            for (Object[] entry : all) {
                                int size = map.size();
                                var _ = comparing(() -> map.put(entry[0], entry[1]));
                                require(map.size() > size, "each key only once");
                            }
                            return map;
                        },
                        map -> ((Map<?, ?>) map)
                                .entrySet().stream()
                                        .map(entry -> new Object[] {entry.getKey(), entry.getValue()})
                                        .toList());
    }

    /** An array with the first of these values, and at least one. In Java, it is an array, too. */
    static Mapping firstOf(List<Mapping> values) {
        ObjectNode schema = Json.schema("array").put("minItems", 1).put("maxItems", values.size());
        ArrayNode items = schema.putArray("prefixItems");
        values.forEach(value -> items.add(value.schema()));
        return new Mapping(
                schema,
                json -> {
                    require(
                            json.isArray() && !json.isEmpty() && json.size() <= values.size(),
                            "an array with the first components of a key");
                    return IntStream.range(0, json.size())
                            .mapToObj(i -> values.get(i).read(json.get(i), i))
                            .toArray();
                },
                (first, out) -> {
                    out.writeStartArray();
                    for (int i = 0; i < ((Object[]) first).length; i++) {
                        values.get(i).write(((Object[]) first)[i], out);
                    }
                    out.writeEndArray();
                });
    }
}
