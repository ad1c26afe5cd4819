package dev.quorate.gateway.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.quorate.core.BftClient;
import dev.quorate.core.InvocationException;
import dev.quorate.core.SequenceNumber;
import dev.quorate.gateway.json.Json;
import dev.quorate.gateway.json.Mapping;
import dev.quorate.gateway.json.Mappings;
import dev.quorate.objects.Watch;
import java.lang.invoke.MethodType;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Watches and proves the entries of one collection. */
final class CollectionRoutes<K, V> {
    private static final String LAST_EVENT = "Last-Event-ID";

    /** A quiet stream gets its position this often. That keeps it open, and the position fresh. */
    private static final Duration WAIT = Duration.ofSeconds(15);

    private final BftClient client;
    private final Watchable<K, V> collection;
    private final Mapping key;
    private final Mapping prefix;
    private final Mapping changes;
    private final Mapping proof;

    CollectionRoutes(BftClient client, Watchable<K, V> collection, Mappings mappings) {
        Type keyType = collection.keyType();
        this.client = client;
        this.collection = collection;
        this.key = mappings.of(keyType);
        this.prefix = collection.hasPrefixes() && keyType instanceof Class<?> type && type.isRecord()
                ? mappings.prefix(type)
                : key;
        this.changes = mappings.of(Mappings.generic(
                List.class, Mappings.generic(Watch.Change.class, boxed(keyType), boxed(collection.valueType()))));
        this.proof =
                mappings.of(Mappings.generic(Watchable.Proof.class, boxed(keyType), boxed(collection.valueType())));
    }

    private static Type boxed(Type type) {
        return type instanceof Class<?> simple
                ? MethodType.methodType(simple).wrap().returnType()
                : type;
    }

    List<Route> routes(String path) {
        ObjectNode watch = OpenApi.operation(
                path + "/watch",
                "Streams the server-sent events start, changes, gap and problem. The schema is that of the data of changes",
                Routes.EVENTS,
                changes.schema());
        OpenApi.parameter(watch, "header", LAST_EVENT, "Resumes after the event with this id")
                .set("schema", Json.schema("string"));
        ObjectNode prove =
                OpenApi.operation(path + "/proof", "Gets entries with a proof", OpenApi.JSON, proof.schema());
        for (ObjectNode operation : List.of(watch, prove)) {
            describe(operation, "key", "Only this key", key);
            if (collection.hasPrefixes()) {
                describe(operation, "prefix", "The keys that begin with this", prefix);
            }
            describe(operation, "from", "This key and later ones", key);
            describe(operation, "after", "The keys after this one", key);
            describe(operation, "to", "The keys before this one", key);
        }
        return List.of(
                new Route("GET", path + "/watch", true, watch, this::watch),
                new Route("GET", path + "/proof", false, prove, this::prove));
    }

    private static void describe(ObjectNode operation, String name, String description, Mapping mapping) {
        ObjectNode parameter = OpenApi.parameter(operation, "query", name, description);
        if (mapping.isText()) {
            parameter.set("schema", mapping.schema());
        } else {
            OpenApi.content(parameter, OpenApi.JSON, mapping.schema());
        }
    }

    private Watchable.Keys<K> keys(Route.Request request) {
        Set<String> given = request.query().keySet();
        if (given.size() > 1 && !given.equals(Set.of("from", "to")) && !given.equals(Set.of("after", "to"))) {
            throw new IllegalArgumentException("Give key or prefix alone. Only from or after goes together with to");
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
                return mapping.reader().apply(mapping.isText() ? new TextNode(text) : Json.read(text));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(name + ": " + e.getMessage(), e);
            }
        });
    }

    private CompletableFuture<Route.Reply> prove(Route.Request request) {
        return request.when(
                collection.prove(client, keys(request)),
                proven -> new Route.Reply(Json.write(out -> proof.write(proven, out))));
    }

    private CompletableFuture<Route.Reply> watch(Route.Request request) {
        Watchable.Keys<K> keys = keys(request);
        Optional<SequenceNumber> resumed = request.header(LAST_EVENT).map(id -> {
            if (!id.matches("[0-9]{1,18}")) {
                throw new IllegalArgumentException("Give the id of an earlier event as " + LAST_EVENT);
            }
            return new SequenceNumber(Long.parseLong(id));
        });
        // A watch that resumes asks, too: a refusal then has a status of its own.
        return request.when(collection.now(client, keys), now -> {
            SequenceNumber start = resumed.orElse(now);
            Events events = new Events(request.executor(), collection.watch(client, keys, start, WAIT));
            return events.part("id: " + start.value() + "\nevent: start\ndata: []\n\n");
        });
    }

    /** One stream. An event has all changes up to its id, so a caller can resume after any event. */
    private final class Events {
        /** Not the whole request: its body no longer counts towards the limit once the stream has begun. */
        private final Executor executor;

        private final Supplier<CompletableFuture<Watchable.Told<K, V>>> watch;

        Events(Executor executor, Supplier<CompletableFuture<Watchable.Told<K, V>>> watch) {
            this.executor = executor;
            this.watch = watch;
        }

        Route.Reply part(String text) {
            return new Route.Reply(text.getBytes(StandardCharsets.UTF_8), Optional.of(this::next));
        }

        private CompletableFuture<Route.Reply> next() {
            CompletableFuture<Watchable.Told<K, V>> told = watch.get();
            return Watchable.cancelling(told, told.handleAsync(this::event, executor));
        }

        private Route.Reply event(Watchable.Told<K, V> told, Throwable failure) {
            if (failure != null) {
                Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
                if (cause instanceof InvocationException e && e.reason() == InvocationException.Reason.TIMEOUT) {
                    return part(": too few replicas answer; still trying\n\n");
                }
                throw new CompletionException(cause);
            }
            String id = "id: " + told.position().value() + "\n";
            if (!told.changes().hasGap() && told.changes().changes().isEmpty()) {
                return part(id + "\n");
            }
            String data =
                    new String(Json.write(out -> changes.write(told.changes().changes(), out)), StandardCharsets.UTF_8);
            return part(id + "event: " + (told.changes().hasGap() ? "gap" : "changes") + "\ndata: " + data + "\n");
        }
    }
}
