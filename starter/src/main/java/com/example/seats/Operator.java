package com.example.seats;

import dev.quorate.operator.OperatorCommand;

/** The commands that found, watch and change a cluster: {@code Operator --help} */
public final class Operator {
    private Operator() {}

    public static void main(String... args) {
        OperatorCommand.main(args);
    }
}
