package com.example.seats;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.quorate.objects.ObjectSimulation;
import dev.quorate.simulator.Simulation;
import java.util.List;
import org.junit.jupiter.api.Test;

class SeatPlanTest {
    /** Whole clusters in this process, whose replicas crash, lie and lose messages. */
    @Test
    void seatsSurviveFaults() {
        Simulation simulation = ObjectSimulation.of(Seats.class, SeatPlan::new);
        simulation.requireHolds(5);
        assertEquals(List.of(), simulation.remarks()); // Such as a method that never succeeded.
    }
}
