package dev.quorate.gateway.api;

import dev.quorate.crypto.Digest;
import dev.quorate.operator.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The parts of a description in OpenAPI 3.1. */
final class OpenApi {
    static final String JSON = "application/json";
    static final String PROBLEM = "Problem";

    private OpenApi() {}

    /** An operation with its answer, and with a problem for every other status. */
    static ObjectNode operation(String path, String summary, String mediaType, ObjectNode result) {
        ObjectNode operation = Json.object()
                .put("operationId", path.substring(1).replace('/', '_'))
                .put("summary", summary);
        response(operation, "200", "Done", mediaType, result);
        response(
                operation,
                "default",
                "A problem. Its outcome tells whether the request took effect",
                Problem.MEDIA_TYPE,
                Json.reference(PROBLEM));
        return operation;
    }

    static void response(ObjectNode operation, String status, String description, String mediaType, ObjectNode schema) {
        content(
                operation.withObjectProperty("responses").putObject(status).put("description", description),
                mediaType,
                schema);
    }

    static void content(ObjectNode owner, String mediaType, ObjectNode schema) {
        owner.putObject("content").putObject(mediaType).set("schema", schema);
    }

    /** Adds an optional parameter, which still needs its schema. */
    static ObjectNode parameter(ObjectNode operation, String place, String name, String description) {
        return operation
                .withArrayProperty("parameters")
                .addObject()
                .put("name", name)
                .put("in", place)
                .put("description", description);
    }

    static List<String> queryOf(ObjectNode operation) {
        List<String> names = new ArrayList<>();
        for (JsonNode parameter : operation.path("parameters")) {
            if (parameter.path("in").asString("").equals("query")) {
                names.add(parameter.path("name").asString(""));
            }
        }
        return names;
    }

    static byte[] document(String title, Collection<Route> routes, ObjectNode schemas) {
        ObjectNode paths = Json.object();
        routes.forEach(
                route -> paths.putObject(route.path()).set(route.verb().toLowerCase(Locale.ROOT), route.operation()));
        // The version changes whenever the description does.
        String version = Digest.sha256((paths.toString() + schemas).getBytes(StandardCharsets.UTF_8))
                .toBytes()
                .toHex()
                .substring(0, 12);
        ObjectNode document = Json.object().put("openapi", "3.1.0");
        document.putObject("info").put("title", title).put("version", version);
        document.putArray("servers").addObject().put("url", ".");
        document.putArray("security").addObject().putArray("token");
        document.set("paths", paths);
        ObjectNode components = document.putObject("components");
        components
                .putObject("securitySchemes")
                .putObject("token")
                .put("type", "http")
                .put("scheme", "bearer");
        components.set("schemas", schemas);
        return Json.pretty(document).getBytes(StandardCharsets.UTF_8);
    }
}
