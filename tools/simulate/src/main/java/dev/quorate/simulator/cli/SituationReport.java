package dev.quorate.simulator.cli;

import dev.quorate.core.Protocol;
import dev.quorate.simulator.Coverage;
import dev.quorate.simulator.observation.Situation;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;

/** In how many runs each situation was reached. Not thread-safe. */
final class SituationReport {
    private final Coverage runs = new Coverage();

    /** Adds one run. */
    void add(Coverage run) {
        for (Situation situation : Situation.values()) {
            for (Protocol protocol : Protocol.values()) {
                if (run.of(situation, protocol) > 0) {
                    runs.count(situation, protocol);
                }
            }
        }
    }

    /** Each required situation that no run has reached in a protocol that it applies to, in words. */
    List<String> missed() {
        List<String> missed = new ArrayList<>();
        for (Situation situation : Situation.values()) {
            for (Protocol protocol : Protocol.values()) {
                if (situation.isRequired() && situation.appliesTo(protocol) && runs.of(situation, protocol) == 0) {
                    missed.add("in " + protocol.configName() + ": " + situation + ", " + situation.description());
                }
            }
        }
        return missed;
    }

    void print(PrintWriter out) {
        for (Protocol protocol : Protocol.values()) {
            out.printf("%8s", protocol.configName());
        }
        out.println("  runs in which this happened:");
        for (Situation situation : Situation.values()) {
            for (Protocol protocol : Protocol.values()) {
                out.printf("%8s", situation.appliesTo(protocol) ? Long.toString(runs.of(situation, protocol)) : "-");
            }
            out.println("  " + situation.description());
        }
    }
}
