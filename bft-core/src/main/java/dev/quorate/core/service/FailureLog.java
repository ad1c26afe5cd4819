package dev.quorate.core.service;

import dev.quorate.core.map.SharedWarnings;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the exceptions that a service throws. Only for the service's thread. */
final class FailureLog {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceRunner.class);

    private final MapRunner maps;

    /** How many exceptions of each type the service has thrown, by kind of call. */
    private final Map<String, Long> failures = new TreeMap<>();

    FailureLog(MapRunner maps) {
        this.maps = maps;
    }

    /** Logs the 1st, 2nd, 4th, 8th and so on of each type: clients can cause any number of them. */
    void log(String what, Object where, Throwable e) {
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
        } else if (Long.bitCount(times) == 1) {
            LOG.warn("The service {} {}. This is exception number {} of its type", what, where, times, LogText.of(e));
        }
    }
}
