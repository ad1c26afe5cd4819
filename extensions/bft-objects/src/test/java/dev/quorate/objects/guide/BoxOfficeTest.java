package dev.quorate.objects.guide;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.StateMap;
import dev.quorate.core.timer.MapTimers;
import dev.quorate.crypto.Bytes;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.DecodedCall;
import dev.quorate.objects.LocalClient;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.ObjectSimulation;
import dev.quorate.objects.Workload;
import dev.quorate.objects.journal.Journal;
import dev.quorate.objects.journal.JournalEntry;
import dev.quorate.objects.journal.JournalRules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class BoxOfficeTest {
    static ObjectService service() {
        return ObjectService.of(Holds.class, BoxOffice::new)
                .withJournal(JournalRules.since(0)
                        .keptFor(Duration.ofDays(90))
                        .bytesPerClient(4L << 30)
                        .readableBy(client -> client.value() == 3));
    }

    static long copy(BftClient auditor, long from, Consumer<JournalEntry> archive) {
        Journal.Page page = Journal.read(auditor, from).join();
        if (page.missed() > 0) {
            throw new IllegalStateException(page.missed() + " entries have expired unread");
        } else if (page.end() < from) {
            throw new IllegalStateException("the cluster has lost entries that were copied");
        }
        page.entries().forEach(archive);
        return page.next();
    }

    static String describe(JournalEntry entry) throws Exception {
        return switch (entry.method()) {
            case "Holds.hold" -> {
                String seat =
                        (String) ObjectClient.argumentsOf(Holds.class, entry).get(0);
                boolean isHeld = (Boolean) ObjectClient.resultOf(Holds.class, entry);
                yield seat + (isHeld ? " is held" : " was taken");
            }
            case "Holds.expiries" -> ObjectClient.timerKeyOf(String.class, entry) + " is free again";
            default -> DecodedCall.of(entry).toString();
        };
    }

    @Test
    void aHoldEndsAfterThePrimaryIsKilledAndTheJournalSaysSo() throws Exception {
        try (TestCluster cluster = TestCluster.of(BoxOfficeTest::service)
                .clientNames("ann")
                .fastReads(true)
                .open()) {
            Holds holds = ObjectClient.of(Holds.class, cluster.client(0));
            holds.hold("a");
            holds.hold("b");
            holds.buy("b");
            cluster.kill(cluster.primary());
            cluster.advance(Duration.ofMinutes(10));
            cluster.await("the hold to end", () -> holds.seatsOf(0).equals(List.of("b")));

            List<JournalEntry> archive = new ArrayList<>();
            assertThat(copy(cluster.client(3), 2, archive::add)).isEqualTo(4);
            assertThat(archive)
                    .map(entry -> entry.clientName().orElseThrow() + " " + entry.method())
                    .containsExactly("ann Holds.buy", "ann Holds.expiries");
            assertThat(describe(archive.get(1))).isEqualTo("a is free again");
            assertThat(describe(
                            Journal.read(cluster.client(3), 0).join().entries().get(0)))
                    .isEqualTo("a is held");
        }
    }

    @Test
    @Tag("long")
    void itSurvivesFaults() {
        Workload<Holds> workload = Workload.of(Holds.class)
                .clientNames("ann", "bob")
                .setUp(as -> {
                    as.client(0).hold("a");
                    as.client(1).hold("b"); // Nobody buys this seat, so its timer fires.
                })
                .calls((as, random) -> as.client(random.nextInt(2)).buy("a"));
        ObjectSimulation.of(BoxOfficeTest::service, workload).requireHolds(2);
    }

    static final class Sessions extends MapService {
        private final MapTimers timers =
                new MapTimers(this, Bytes.fromHex("fe"), (timer, state) -> state.delete(timer.bytes()));

        @Override
        protected byte[] execute(Operation operation, StateMap state) throws Exception {
            Bytes key = Bytes.fromHex("01" + operation.bytes().toHex());
            state.put(key, Bytes.EMPTY);
            timers.set(operation, state, key, operation.time().plusSeconds(60));
            return new byte[0];
        }
    }

    @Test
    void aLocalClientFiresTheTimersOfAnyService() {
        Sessions sessions = new Sessions();
        LocalClient client = LocalClient.of(sessions);
        client.invoke(new byte[1]).join();
        client.advance(Duration.ofSeconds(59));
        assertThat(sessions.state().size()).isPositive();
        client.advance(Duration.ofSeconds(1));
        assertThat(sessions.state().size()).isZero();
    }
}
