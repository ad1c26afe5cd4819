package dev.quorate.simulator.node.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.crypto.SimulatedSignatures;
import dev.quorate.simulator.journal.Journal;
import dev.quorate.simulator.kernel.Seed;
import dev.quorate.simulator.node.CoreFactory;
import dev.quorate.simulator.node.Members;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.observation.NodeTiming;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.workload.SimService;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SessionRunTest {
    private static final Limits LIMITS = Limits.defaults().with(Limit.REQUESTS_PER_SESSION, 1);

    private final World world = new World(
            new Seed(1),
            Members.create(new Seed(1), Protocol.PBFT, SimulatedSignatures.NAME, 4, 1, LIMITS),
            new NodeTiming(0, 0, 0, 0),
            CoreFactory.PRODUCTION,
            SimService::new,
            new Journal(10));
    private final List<Long> outstanding = new ArrayList<>();
    private final SessionRun session = new SessionRun(world, new ClientId(0), 1, (ticket, _) -> abandonAfter(ticket));

    private void abandonAfter(long ticket) {
        outstanding.remove(Long.valueOf(ticket));
        session.abandon(outstanding);
        outstanding.clear();
    }

    /** The session refuses all calls beyond its queue in one event. */
    @Test
    void anInvocationEndsOnlyOnceIfItsSessionIsAbandonedDuringAnEvent() {
        List<Long> tickets = LongStream.rangeClosed(1, 200).boxed().toList();
        List<Long> ended = new ArrayList<>();
        world.observe(observation -> {
            if (observation instanceof Observation.GaveUp gaveUp) {
                ended.add(gaveUp.ticket());
            }
        });
        outstanding.addAll(tickets);

        session.together(() -> tickets.forEach(ticket -> session.invoke(ticket, Bytes.EMPTY)));

        assertThat(ended).containsExactlyInAnyOrderElementsOf(tickets);
    }
}
