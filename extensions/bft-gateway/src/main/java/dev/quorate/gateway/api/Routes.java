package dev.quorate.gateway.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.core.BftClient;
import dev.quorate.operator.inspect.ProblemKind;
import dev.quorate.operator.json.Json;
import dev.quorate.operator.json.Mappings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** All paths of a gateway. Immutable. */
public final class Routes {
    public static final String JSON = OpenApi.JSON;
    public static final String EVENTS = "text/event-stream";
    public static final String DESCRIPTION = "/openapi.json";

    private final Map<String, Route> byPath = new TreeMap<>();
    private final byte[] description;

    public Routes(BftClient client, List<Api> apis) {
        this(client, client, apis);
    }

    /**
     * @param ofPlainCalls the client for the methods that are {@linkplain Api.Call#isPlain plain}
     * @throws IllegalArgumentException if two things have one path, or a type has no JSON
     */
    public Routes(BftClient client, BftClient ofPlainCalls, List<Api> apis) {
        Mappings mappings = new Mappings();
        mappings.schemas().set(OpenApi.PROBLEM, Problem.schema());
        Map<String, CallRoute> kept = new HashMap<>();
        for (Api api : apis) {
            String parent = "/" + api.name() + "/";
            for (Api.Call call : api.calls()) {
                BftClient its = call.isPlain() ? ofPlainCalls : client;
                CallRoute route = new CallRoute(its, parent + call.name(), call, mappings, api.requiresKeys());
                call.keptAs().ifPresent(name -> kept.put(name, route));
                route.routes().forEach(this::add);
            }
            api.collections()
                    .forEach((name, collection) -> new CollectionRoutes<>(client, collection, mappings)
                            .routes(parent + name)
                            .forEach(this::add));
        }
        add(new OutcomeRoute(client, kept).route());
        String title = apis.stream().map(Api::name).collect(Collectors.joining(", "));
        description = OpenApi.document(title, byPath.values(), mappings.schemas());
        add(new Route(
                Route.Kind.QUERY,
                DESCRIPTION,
                Json.object(),
                request -> CompletableFuture.completedFuture(new Route.Reply(Body.of(description)))));
    }

    /** The description in OpenAPI. Making it calls no route, and so needs no client. */
    public static String describe(List<Api> apis) {
        return new String(new Routes(null, apis).description, UTF_8);
    }

    private void add(Route route) {
        if (byPath.put(route.path(), route) != null) {
            throw new IllegalArgumentException("two methods have the path " + route.path() + ": rename one");
        }
    }

    public boolean has(String path) {
        return byPath.containsKey(path);
    }

    /** Throws a {@link Problem} if there is none. */
    public Route find(String path) {
        Route route = byPath.get(path);
        if (route == null) {
            throw new Problem(ProblemKind.NOT_FOUND, "There is no such path. GET " + DESCRIPTION + " lists them all");
        }
        return route;
    }
}
