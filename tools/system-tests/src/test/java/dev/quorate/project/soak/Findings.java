package dev.quorate.project.soak;

import java.time.LocalTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/** What has gone wrong. A soak carries on after a finding, so that one long run shows them all. Thread-safe. */
final class Findings {
    /** The first example of each kind. */
    private final Map<String, String> examples = new ConcurrentSkipListMap<>();

    static void say(String progress) {
        System.out.printf("%tT.%<tL %s%n", LocalTime.now(ZoneId.systemDefault()), progress);
    }

    void require(boolean holds, String otherwise, Object example) {
        if (!holds) {
            add(otherwise, example);
        }
    }

    void add(String kind, Object example) {
        if (examples.putIfAbsent(kind, String.valueOf(example)) == null) {
            say("FINDING " + kind + ": " + example);
        }
    }

    List<String> all() {
        return examples.entrySet().stream()
                .map(finding -> finding.getKey() + ": " + finding.getValue())
                .toList();
    }
}
