package dev.quorate.objects.inspect;

import dev.quorate.objects.codec.MethodShape;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Remembers recent descriptions of methods, because a journal repeats a few of them in all its entries. Thread-safe. */
public final class MethodShapes {
    /** The descriptions may come from a hostile client, or from a forged file. */
    private static final int MAX_KEPT = 64;

    private static final int MAX_KEPT_CHARS = 2048;

    private static final Map<String, MethodShape> KEPT = new ConcurrentHashMap<>();

    private MethodShapes() {}

    /** Like {@link MethodShape#parse}. */
    public static MethodShape parse(String text) {
        if (KEPT.size() > MAX_KEPT) {
            KEPT.clear();
        }
        return text.length() > MAX_KEPT_CHARS
                ? MethodShape.parse(text)
                : KEPT.computeIfAbsent(text, MethodShape::parse);
    }
}
