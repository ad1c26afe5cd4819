package dev.quorate.gateway.api;

import dev.quorate.core.BftClient;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.Watch;
import dev.quorate.objects.codec.Codecs;
import dev.quorate.operator.json.Json;
import dev.quorate.operator.json.JsonType;
import dev.quorate.operator.json.Mapping;
import dev.quorate.operator.json.Mappings;
import dev.quorate.operator.json.Mistake;
import java.lang.reflect.Type;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import tools.jackson.databind.node.ObjectNode;

/** Watches, reads and proves the entries of one collection. */
final class CollectionRoutes<K, V> {
    private static final int DEFAULT_LIMIT = 1000;
    private static final int MAX_LIMIT = 10_000;
    private static final Set<String> PAGING = Set.of("cursor", "limit");

    /** What {@code read} returns. */
    @NullMarked
    record EntryPage<K, V>(List<Watchable.Entry<K, V>> entries, Optional<String> next) {}

    private final BftClient client;
    private final Watchable<K, V> collection;
    private final Mapping key;
    private final Mapping prefix;
    private final Mapping changes;
    private final Mapping proof;
    private final Mapping page;

    CollectionRoutes(BftClient client, Watchable<K, V> collection, Mappings mappings) {
        Type keyType = collection.keyType();
        Type boxedKey = Codecs.boxed(keyType);
        Type boxedValue = Codecs.boxed(collection.valueType());
        this.client = client;
        this.collection = collection;
        this.key = mappings.of(keyType);
        this.prefix = collection.hasPrefixes() && keyType instanceof Class<?> type && type.isRecord()
                ? mappings.prefix(type)
                : key;
        this.changes =
                mappings.of(JsonType.generic(List.class, JsonType.generic(Watch.Change.class, boxedKey, boxedValue)));
        this.page = mappings.of(JsonType.generic(EntryPage.class, boxedKey, boxedValue));
        this.proof = mappings.of(JsonType.generic(Watchable.Proof.class, boxedKey, boxedValue));
    }

    List<Route> routes(String path) {
        ObjectNode watch = OpenApi.operation(
                path + "/watch",
                "Streams the server-sent events start, changes, gap and problem. The schema describes the data of a changes event",
                Routes.EVENTS,
                changes.schema());
        OpenApi.parameter(watch, "header", Events.LAST_EVENT, "Resumes after the event with this id")
                .set("schema", Json.schema("string"));
        ObjectNode prove =
                OpenApi.operation(path + "/proof", "Gets entries with a proof", OpenApi.JSON, proof.schema());
        ObjectNode read = OpenApi.operation(
                path + "/read", "Gets a page of the entries that a watch follows", OpenApi.JSON, page.schema());
        for (ObjectNode operation : List.of(watch, read, prove)) {
            describe(operation, "key", "Only this key", key);
            if (collection.hasPrefixes()) {
                describe(operation, "prefix", "The keys that begin with this", prefix);
            }
            describe(operation, "from", "This key and later ones", key);
            describe(operation, "after", "The keys after this one", key);
            describe(operation, "to", "The keys before this one", key);
        }
        OpenApi.parameter(read, "query", "cursor", "The value of 'next' in the previous page")
                .set("schema", Json.schema("string"));
        OpenApi.parameter(read, "query", "limit", "The maximum number of entries in the page")
                .set(
                        "schema",
                        Json.schema("integer")
                                .put("minimum", 1)
                                .put("maximum", MAX_LIMIT)
                                .put("default", DEFAULT_LIMIT));
        return List.of(
                new Route(Route.Kind.WATCH, path + "/watch", watch, this::watch),
                new Route(Route.Kind.QUERY, path + "/read", read, this::page),
                new Route(Route.Kind.QUERY, path + "/proof", prove, this::prove));
    }

    private static void describe(ObjectNode operation, String name, String description, Mapping mapping) {
        ObjectNode parameter = OpenApi.parameter(operation, "query", name, description);
        if (mapping.isText() || mapping.schema().path("type").asString("").matches("integer|boolean")) {
            parameter.set("schema", mapping.schema());
        } else {
            // Generators would write an object or an array in a form of their own.
            parameter
                    .put("description", description + ", as JSON")
                    .set(
                            "schema",
                            Json.schema("string")
                                    .put("contentMediaType", OpenApi.JSON)
                                    .set("contentSchema", mapping.schema()));
        }
    }

    /** @param paging the parameters that go together with any others */
    private Watchable.Keys<K> keys(Route.Request request, Set<String> paging) {
        Set<String> given = new HashSet<>(request.query().keySet());
        given.removeAll(paging);
        if (given.size() > 1 && !given.equals(Set.of("from", "to")) && !given.equals(Set.of("after", "to"))) {
            throw new Mistake("Give key or prefix alone. Only 'from' or 'after' can be combined with 'to'");
        }
        return new Watchable.Keys<>(
                key(request, "key"),
                read(request, "prefix", prefix),
                key(request, "from"),
                key(request, "after"),
                key(request, "to"));
    }

    @SuppressWarnings("unchecked") // The mapping was made for that type.
    private Optional<K> key(Route.Request request, String name) {
        return (Optional<K>) read(request, name, key);
    }

    private static Optional<Object> read(Route.Request request, String name, Mapping mapping) {
        return request.parameter(name).map(text -> {
            try {
                return mapping.parse(text);
            } catch (IllegalArgumentException e) {
                throw new Mistake(name + ": " + e.getMessage(), e);
            }
        });
    }

    private CompletableFuture<Route.Reply> prove(Route.Request request) {
        Watchable.Keys<K> keys = keys(request, request.query().containsKey("prefix") ? Set.of("after") : Set.of());
        return Futures.map(collection.prove(client, keys), proven -> request.reply(out -> proof.write(proven, out)));
    }

    private CompletableFuture<Route.Reply> watch(Route.Request request) {
        return new Events<>(client, collection, keys(request, Set.of()), changes, request).start();
    }

    private CompletableFuture<Route.Reply> page(Route.Request request) {
        return Futures.map(collection.read(client, keys(request, PAGING), cursor(request), limit(request)), found -> {
            EntryPage<K, V> shown = new EntryPage<>(
                    found.entries().stream()
                            .map(entry -> new Watchable.Entry<>(entry.getKey(), entry.getValue()))
                            .toList(),
                    found.next().map(Bytes::toArray).map(Base64.getUrlEncoder().withoutPadding()::encodeToString));
            return request.reply(out -> page.write(shown, out));
        });
    }

    private static Bytes cursor(Route.Request request) {
        String text = request.parameter("cursor").orElse("");
        try {
            return Bytes.wrap(Base64.getUrlDecoder().decode(text));
        } catch (IllegalArgumentException e) {
            throw new Mistake("cursor: expected the value of 'next' in the previous page", e);
        }
    }

    private static int limit(Route.Request request) {
        int limit = request.parameter("limit")
                .map(text -> text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : 0)
                .orElse(DEFAULT_LIMIT);
        if (limit < 1 || limit > MAX_LIMIT) {
            throw new Mistake("limit: expected an integer from 1 to " + MAX_LIMIT);
        }
        return limit;
    }
}
