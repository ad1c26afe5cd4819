package dev.quorate.monitor;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** A parsed YAML or JSON document, or a part of one. */
record Tree(Object value) {
    static Tree parse(String text) {
        return new Tree(new Load(LoadSettings.builder().build()).loadFromString(text));
    }

    Tree at(String key) {
        return new Tree(Objects.requireNonNull(((Map<?, ?>) value).get(key), () -> "no " + key + " in " + value));
    }

    List<Tree> elements() {
        return ((List<?>) value).stream().map(Tree::new).toList();
    }

    String text() {
        return value.toString();
    }
}
