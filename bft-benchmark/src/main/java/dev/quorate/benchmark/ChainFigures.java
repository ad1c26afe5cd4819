package dev.quorate.benchmark;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallRules;
import dev.quorate.core.Limits;
import dev.quorate.core.Versions;
import dev.quorate.objects.LocalClient;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Measures what the journal's chain costs: {@code ChainFigures DIRECTORY [SECONDS [ROUNDS]]}. It compares the journalled writes of
 * {@link FirmFigures} at levels 5 and 6, first in a service alone, and then in clusters.
 */
public final class ChainFigures {
    private ChainFigures() {}

    public static void main(String[] args) throws Exception {
        Turns turns = Turns.of(ChainFigures.class, args);
        turns.alone().compare("service at 5", local(5), "at 6", local(6));
        Deque<AutoCloseable> open = new ArrayDeque<>();
        try {
            turns.compare("cluster at 5", replicated(turns, 5, open), "at 6", replicated(turns, 6, open));
        } finally {
            for (AutoCloseable each : open) {
                each.close();
            }
        }
    }

    /** Each turn has a new service, because its journal is on the heap. */
    private static Turns.Caller local(int level) {
        CallRules rules = new CallRules(level, Limits.defaults());
        return (number, end) -> FirmFigures.puts(LocalClient.of(FirmFigures.service(true), rules))
                .callsUntil(number, end);
    }

    private static Turns.Caller replicated(Turns turns, int level, Deque<AutoCloseable> open) throws IOException {
        BftClient client = turns.start(() -> FirmFigures.service(true), new Versions(level, 0), 1, open)
                .connect(0);
        open.push(client);
        return FirmFigures.puts(client);
    }
}
