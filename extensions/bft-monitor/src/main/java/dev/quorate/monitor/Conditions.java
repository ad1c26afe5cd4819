package dev.quorate.monitor;

import java.util.List;
import java.util.Optional;

/** What the dashboard's owner knows about a replica. {@link Dashboard} describes the labels. */
record Conditions(List<String> given) {
    private static final String LIAR = "liar";
    private static final String LIE = LIAR + ": ";

    List<String> labels() {
        return given.stream().map(label -> label.startsWith(LIE) ? LIAR : label).toList();
    }

    Optional<String> lie() {
        return given.stream()
                .filter(label -> label.startsWith(LIE))
                .map(label -> label.substring(LIE.length()))
                .findFirst();
    }

    boolean isLiar() {
        return labels().contains(LIAR);
    }

    boolean isKilled() {
        return given.contains("killed");
    }

    /** Whether its last answer is out of date. */
    boolean isSilenced() {
        return isKilled() || given.contains("paused");
    }
}
