package com.example.seats;

import dev.quorate.gateway.GatewayCommand;
import dev.quorate.objects.ObjectService;
import dev.quorate.operator.OperatorCommand;
import java.util.List;

/** Runs replicas, gateways and the operator commands: {@code ./seats --help} */
public final class Main {
    private Main() {}

    /** A new instance of the service, for one replica. */
    static ObjectService service() {
        return ObjectService.of(Seats.class, SeatPlan::new);
    }

    static void main(String[] args) {
        System.exit(OperatorCommand.execute("seats", Main::service, List.of(new GatewayCommand(Seats.class)), args));
    }
}
