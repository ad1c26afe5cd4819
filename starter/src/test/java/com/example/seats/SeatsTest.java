package com.example.seats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.quorate.core.InvocationException;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.ObjectClient;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Each test gets four real replicas in this process. */
class SeatsTest {
    @RegisterExtension
    final TestCluster cluster = TestCluster.of(Main::service).build();

    @Test
    void aSeatIsBookedOnceAlsoIfThePrimaryFails() {
        Seats seats = ObjectClient.of(Seats.class, cluster.client(0));
        assertTrue(seats.book("12A", "ann"));

        cluster.kill(cluster.primary());

        assertFalse(seats.book("12A", "bob"));
        assertEquals(Map.of("12A", "ann"), seats.booked());
    }

    @Test
    void bookingsSurviveARestartOfAllReplicas() {
        Seats seats = ObjectClient.of(Seats.class, cluster.client(0));
        seats.book("12A", "ann");

        cluster.stopAll();
        cluster.startAll();

        assertEquals(Map.of("12A", "ann"), seats.booked());
    }

    @Test
    void eachPageContinuesAfterTheLastOne() {
        Seats seats = ObjectClient.of(Seats.class, cluster.client(0));
        for (int row = 100; row <= 200; row++) {
            seats.book(row + "A", "ann");
        }

        assertEquals("199A", seats.page(Optional.empty()).lastKey());
        assertEquals(Map.of("200A", "ann"), seats.page(Optional.of("199A")));
        assertEquals(Map.of(), seats.page(Optional.of("200A")));
    }

    @Test
    void aBookingWithoutASeatIsRefused() {
        Seats seats = ObjectClient.of(Seats.class, cluster.client(0));

        InvocationException failure = assertThrows(InvocationException.class, () -> seats.book(null, "ann"));

        assertEquals(InvocationException.Reason.REFUSED, failure.reason());
    }
}
