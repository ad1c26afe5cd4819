package dev.quorate.objects.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.quorate.junit.TestCluster;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class TicketsTest {
    public interface Tickets {
        long next();
    }

    static final class InOnes implements Tickets {
        private long last;

        @Override
        public long next() {
            return ++last;
        }
    }

    static final class InTens implements Tickets {
        private long last;

        @Override
        public long next() {
            last += 10;
            return last;
        }
    }

    @RegisterExtension
    final TestCluster cluster =
            TestCluster.of(() -> ObjectService.of(Tickets.class, InOnes::new)).build();

    @Test
    void numbersContinueThroughFailuresAndAnUpgrade() {
        Tickets tickets = ObjectClient.of(Tickets.class, cluster.client(0));
        assertEquals(1, tickets.next());

        int primary = cluster.primary();
        cluster.isolate(primary);
        assertEquals(2, tickets.next());
        cluster.reconnect(primary);
        cluster.awaitCaughtUp();

        cluster.kill(3);
        assertEquals(3, tickets.next());
        cluster.start(3);

        cluster.upgrade(() -> ObjectService.of(Tickets.class, InTens::new));
        assertEquals(13, tickets.next());
    }
}
