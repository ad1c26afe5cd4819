package dev.quorate.core.service;

import dev.quorate.core.map.SharedWarnings;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the exceptions that a service throws. Thread-safe. */
final class FailureLog {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceRunner.class);

    private static final int MAX_PLACES = 256;

    private final MapRunner maps;

    /** The hashes of the stack traces that were seen. */
    private final Set<Integer> places = new HashSet<>();

    /** How many exceptions of each type the service has thrown, by kind of call. */
    private final Map<String, Long> failures = new TreeMap<>();

    FailureLog(MapRunner maps) {
        this.maps = maps;
    }

    /** Logs the 1st, 2nd, 4th, 8th and so on of each type, because clients can cause any number, and the first from each place. */
    synchronized void log(String what, Object where, Throwable e) {
        if (maps.hasFault()) {
            return; // The service is not to blame.
        }
        long times = failures.merge(what + " " + e.getClass().getName(), 1L, Long::sum);
        if (SharedWarnings.areShared()) {
            String kind = LogText.origin(e);
            if (SharedWarnings.isNew(kind)) {
                LOG.warn("The service {} {}: {}. A simulation logs this once", what, where, kind);
                LOG.debug("Its stack trace", LogText.of(e));
            }
        } else if (isFromNewPlace(e) || Long.bitCount(times) == 1) {
            LOG.warn(
                    "The service {} {}. This is exception number {} of its type. Return expected errors as results",
                    what,
                    where,
                    times,
                    LogText.of(e));
        }
    }

    private boolean isFromNewPlace(Throwable e) {
        // The frames below the runner vary with the thread's work.
        return places.size() < MAX_PLACES
                && places.add(Stream.of(e.getStackTrace())
                        .takeWhile(frame -> !frame.getClassName().equals(ServiceRunner.class.getName()))
                        .distinct()
                        .toList()
                        .hashCode());
    }
}
