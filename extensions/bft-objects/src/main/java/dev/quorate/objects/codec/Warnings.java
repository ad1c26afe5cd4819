package dev.quorate.objects.codec;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.LoggerFactory;

/** Warns of doubtful code in a service. */
public final class Warnings {
    private static final Set<String> LOGGED = ConcurrentHashMap.newKeySet();

    private Warnings() {}

    /** The text is kept for the life of the process, so it must not depend on a client's input. */
    public static void logOnce(String text) {
        if (LOGGED.add(text)) {
            LoggerFactory.getLogger("dev.quorate.objects.ObjectService").warn(text);
        }
    }
}
