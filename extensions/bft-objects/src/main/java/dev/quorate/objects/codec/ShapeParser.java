package dev.quorate.objects.codec;

import dev.quorate.objects.UnfitException;
import dev.quorate.objects.codec.Shape.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads the text of a {@link Shape}, which may come from a hostile client. */
final class ShapeParser {
    private static final int MAX_DEPTH = 64;
    private static final String BYTES = "byte[]";

    private final String text;
    private int at;

    ShapeParser(String text) {
        this.text = text;
    }

    /** Which characters Java allows in names depends on its version, so this only excludes the punctuation of shapes. */
    static boolean isInName(int character) {
        return character > ' ' && "[]<>(){}|,.".indexOf(character) < 0;
    }

    MethodShape method() {
        String type = name();
        require(skip("."));
        String method = name();
        require(skip("("));
        List<Shape> parameters = new ArrayList<>();
        while (!skip(")")) {
            require(parameters.isEmpty() || skip(", "));
            parameters.add(shape(0));
        }
        Optional<Shape> result = skip(" ") ? Optional.of(shape(0)) : Optional.empty();
        require(at == text.length());
        return new MethodShape(type + "." + method, List.copyOf(parameters), result);
    }

    Shape whole() {
        Shape shape = shape(0);
        require(at == text.length());
        return shape;
    }

    private Shape shape(int depth) {
        if (depth > MAX_DEPTH) {
            throw new UnfitException("types are nested more than " + MAX_DEPTH + " deep");
        }
        String name = skip(BYTES) ? BYTES : name();
        for (Kind kind : Kind.values()) {
            if (kind != Kind.SIMPLE && skip(kind.open)) {
                return rest(kind, name, depth);
            }
        }
        return new Shape(Kind.SIMPLE, name, List.of(), List.of());
    }

    private Shape rest(Kind kind, String name, int depth) {
        List<String> labels = new ArrayList<>();
        List<Shape> parts = new ArrayList<>();
        for (boolean isFirst = true; !skip(kind.close); isFirst = false) {
            require(isFirst || skip(kind.separator));
            if (kind == Kind.ENUM || kind == Kind.RECORD) {
                labels.add(name());
            }
            if (kind != Kind.ENUM) {
                require(kind != Kind.RECORD || skip(" "));
                parts.add(shape(depth + 1));
            }
        }
        Names.repeated(labels).ifPresent(label -> {
            throw new UnfitException("a description names " + label + " twice");
        });
        return new Shape(kind, name, List.copyOf(labels), List.copyOf(parts));
    }

    private String name() {
        int start = at;
        while (at < text.length() && isInName(text.charAt(at))) {
            at++;
        }
        require(at > start);
        return text.substring(start, at);
    }

    private boolean skip(String expected) {
        boolean isThere = text.startsWith(expected, at);
        at += isThere ? expected.length() : 0;
        return isThere;
    }

    private void require(boolean condition) {
        if (!condition) {
            throw new UnfitException("a description is malformed at character " + at);
        }
    }
}
