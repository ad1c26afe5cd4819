package dev.quorate.testing;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** A parsed YAML or JSON document, or a part of one. */
public record Document(Object value) {
    public static Document parse(String text) {
        return new Document(new Load(LoadSettings.builder().build()).loadFromString(text));
    }

    public Document at(String key) {
        return new Document(Objects.requireNonNull(((Map<?, ?>) value).get(key), () -> "no " + key + " in " + value));
    }

    public List<Document> elements() {
        return ((List<?>) value).stream().map(Document::new).toList();
    }

    public String text() {
        return value.toString();
    }
}
