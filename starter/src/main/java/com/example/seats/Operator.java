package com.example.seats;

import dev.quorate.operator.OperatorCommand;
import dev.quorate.transport.HostNames;

/** The commands that found, watch, change, back up and restore a cluster: {@code ./seats --help} */
public final class Operator {
    private Operator() {}

    public static void main(String... args) {
        HostNames.cacheBriefly();
        System.exit(OperatorCommand.execute("seats", Server::service, args));
    }
}
