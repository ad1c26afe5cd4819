package dev.quorate.operator.json;

import dev.quorate.objects.call.RemoteMethod;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * A method of a replicated interface, as gateways and commands name it.
 *
 * @param name for an overloaded method, the types of its parameters follow
 * @param parameters in their order
 */
public record JsonMethod(RemoteMethod remote, String name, Map<String, Type> parameters, Type result) {
    /**
     * Some methods of a replicated interface.
     *
     * @param part the interface itself, or one that it extends
     * @throws IllegalArgumentException if objects cannot have that interface
     */
    public static List<JsonMethod> of(Class<?> type, Class<?> part) {
        List<String> wanted = Stream.of(part.getMethods()).map(JsonMethod::key).toList();
        // A method that is inherited twice is listed twice.
        Map<String, RemoteMethod> all = new TreeMap<>();
        RemoteMethod.of(type).forEach(remote -> all.putIfAbsent(key(remote.method()), remote));
        all.keySet().retainAll(wanted);
        return all.values().stream().map(remote -> of(remote, all.values())).toList();
    }

    private static String key(Method method) {
        return method.getName() + List.of(method.getParameterTypes());
    }

    private static JsonMethod of(RemoteMethod remote, Collection<RemoteMethod> all) {
        Method method = remote.method();
        boolean isOverloaded = all.stream()
                .anyMatch(other ->
                        !other.equals(remote) && other.method().getName().equals(method.getName()));
        StringBuilder name = new StringBuilder(method.getName());
        Map<String, Type> parameters = new LinkedHashMap<>();
        for (Parameter parameter : method.getParameters()) {
            parameters.put(parameter.getName(), JsonType.declared(parameter.getAnnotatedType(), method));
            if (isOverloaded) {
                name.append('_').append(parameter.getType().getSimpleName().replace("[]", "s"));
            }
        }
        JsonType returned = JsonType.declared(method.getAnnotatedReturnType(), method);
        return new JsonMethod(
                remote,
                name.toString(),
                parameters,
                returned.raw() == CompletableFuture.class ? returned.arguments().getFirst() : returned);
    }
}
