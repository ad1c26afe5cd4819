package dev.quorate.benchmark;

import dev.quorate.core.BftClient;
import dev.quorate.core.Versions;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Measures what the journal's chain costs: {@code ChainFigures DIRECTORY [SECONDS [ROUNDS]]}. It compares the CPU time of
 * the journalled writes of {@link FirmFigures} at levels 5 and 6.
 */
public final class ChainFigures {
    private ChainFigures() {}

    public static void main(String[] args) throws Exception {
        Turns turns = Turns.of(ChainFigures.class, args).byCpuTime();
        Deque<AutoCloseable> open = new ArrayDeque<>();
        try {
            turns.compare("cluster at 5", replicated(turns, 5, open), "at 6", replicated(turns, 6, open));
        } finally {
            for (AutoCloseable each : open) {
                each.close();
            }
        }
    }

    private static Turns.Caller replicated(Turns turns, int level, Deque<AutoCloseable> open) throws IOException {
        BftClient client = turns.start(
                        () -> FirmFigures.service(true), folder -> folder.setVersions(new Versions(level, 0)), 1, open)
                .connect(0);
        open.push(client);
        return FirmFigures.puts(client);
    }
}
