package com.example.seats;

import dev.quorate.core.HostNames;
import dev.quorate.operator.OperatorCommand;

/** The commands that found, watch, change, back up and restore a cluster: {@code ./seats --help} */
public final class Operator {
    private Operator() {}

    public static void main(String... args) {
        HostNames.cacheBriefly();
        System.exit(OperatorCommand.execute("seats", Server::service, args));
    }
}
