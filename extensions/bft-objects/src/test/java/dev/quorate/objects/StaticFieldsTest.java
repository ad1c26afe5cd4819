package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ConfigException;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.wrapper.ForwardingService;
import dev.quorate.junit.TestCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

/** A service that could keep acknowledged writes in a static field does not start. */
class StaticFieldsTest {
    static final class Visits implements Runnable {
        private static final List<String> ALL = new ArrayList<>();

        @Override
        public void run() {
            ALL.add("visit");
        }
    }

    static final class Seats implements Runnable {
        private static final Semaphore FREE = new Semaphore(100);

        @Override
        public void run() {
            FREE.acquireUninterruptibly();
        }
    }

    static final class Idle implements Runnable {
        @Override
        public void run() {}
    }

    static class Configured extends ForwardingService {
        static String setting = "";

        Configured(ReplicatedService wrapped) {
            super(wrapped);
        }
    }

    static final class Counting extends Configured {
        static long calls;

        Counting() {
            super(ObjectService.of(Runnable.class, Idle::new));
        }
    }

    @Test
    void anObjectIsRefused() {
        assertThatThrownBy(() -> ObjectService.of(Runnable.class, Visits::new))
                .isInstanceOf(UnfitException.class)
                .hasMessageContainingAll("Visits.ALL", "instance field", "Map.copyOf");
    }

    @Test
    void aSemaphoreIsACounter() {
        assertThatThrownBy(() -> ObjectService.of(Runnable.class, Seats::new)).hasMessageContaining("Seats.FREE");
    }

    @Test
    void aByteLevelServiceIsRefusedInsideAWrapperButMayHaveSettings() {
        LocalClient.of(new Configured(ObjectService.of(Runnable.class, Idle::new)));

        assertThatThrownBy(() -> LocalClient.of(new Configured(new Counting())))
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith("Counting.calls");
        assertThatThrownBy(
                        () -> TestCluster.of(Counting::new).replicas(1).open().close())
                .hasStackTraceContaining("Counting.calls");
    }
}
