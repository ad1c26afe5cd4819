package com.example.seats;

import dev.quorate.core.HostNames;
import dev.quorate.gateway.GatewayCommand;
import dev.quorate.operator.OperatorCommand;
import java.util.List;

/** The commands that found, run, watch, change, back up and restore a cluster, and its gateway: {@code ./seats --help} */
public final class Operator {
    private Operator() {}

    public static void main(String... args) {
        HostNames.cacheBriefly();
        System.exit(OperatorCommand.execute("seats", Server::service, List.of(new GatewayCommand(Seats.class)), args));
    }
}
