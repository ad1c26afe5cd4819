package dev.quorate.project;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Reads the files in {@code starter/deploy}. */
final class DeployFiles {
    static final String IMAGE = "registry.example.org/seats:1.0";

    private DeployFiles() {}

    /** A value in a YAML document. */
    record Node(Object value) {
        /** Follows keys and indexes, such as {@code containers.0.args}. The value is null if one is missing. */
        Node at(String path) {
            Object found = value;
            for (String step : path.split("\\.", -1)) {
                found = found instanceof List<?> list ? list.get(Integer.parseInt(step)) : child(found, step);
            }
            return new Node(found);
        }

        /** YAML 1.2 has no merge key, but Compose does. */
        private static Object child(Object parent, String key) {
            if (!(parent instanceof Map<?, ?> map)) {
                return null;
            }
            Object found = map.get(key);
            Object merged = map.get("<<");
            for (Object other : merged instanceof List<?> list ? list : Collections.singletonList(merged)) {
                found = found != null ? found : child(other, key);
            }
            return found;
        }

        String text() {
            return String.valueOf(value);
        }

        List<Node> items() {
            return ((List<?>) value).stream().map(Node::new).toList();
        }

        List<String> texts() {
            return items().stream().map(Node::text).toList();
        }
    }

    static String read(String name) {
        return Sources.read(Sources.ROOT.resolve("starter/deploy").resolve(name));
    }

    /** The manifest of one replica, with the replacements that its header names. */
    static String manifest(int replica) {
        return read("kubernetes.yaml")
                .replace("NUMBER", "" + replica)
                .replace("AVAILABLE", "3")
                .replace("VOLUME", "data")
                .replace("IMAGE", IMAGE);
    }

    /** The commands in a file's header. */
    static List<String> header(String file) {
        return valuesOf("#   ", file);
    }

    /** The object of that kind in a replica's manifest. */
    static Node kubernetes(String kind, int replica) {
        for (Object document : yaml().loadAllFromString(manifest(replica))) {
            if (new Node(document).at("kind").text().equals(kind)) {
                return new Node(document);
            }
        }
        throw new AssertionError("kubernetes.yaml has no " + kind);
    }

    static Node pod(int replica) {
        return kubernetes("StatefulSet", replica).at("spec.template.spec");
    }

    static Node composeService(String name) {
        return new Node(yaml().loadFromString(read("compose.yaml"))).at("services." + name);
    }

    /** The arguments of each such instruction in the Containerfile. */
    static List<String> instructions(String name) {
        return valuesOf(name + " ", "Containerfile");
    }

    /** What a container of the image runs with these arguments. */
    static List<String> entrypoint(List<String> arguments) {
        List<String> command = new ArrayList<>(
                new Node(yaml().loadFromString(instructions("ENTRYPOINT").get(0))).texts());
        command.addAll(arguments);
        return command;
    }

    /** Each value of a setting in the systemd unit. */
    static List<String> unit(String setting) {
        return valuesOf(setting + "=", "seats@.service");
    }

    static List<String> valuesOf(String start, String file) {
        return read(file)
                .lines()
                .filter(line -> line.startsWith(start))
                .map(line -> line.substring(start.length()))
                .toList();
    }

    static Load yaml() {
        return new Load(LoadSettings.builder().build());
    }
}
