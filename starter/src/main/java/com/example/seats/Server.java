package com.example.seats;

import dev.quorate.objects.ObjectService;
import java.util.ArrayList;
import java.util.List;

/** The jar's main class: a short form of {@code ./seats replica DIR N --http HTTP_HOST:HTTP_PORT}, with its exit codes. */
public final class Server {
    private Server() {}

    /** A new instance of the service, for one replica. */
    static ObjectService service() {
        return ObjectService.of(Seats.class, SeatPlan::new);
    }

    public static void main(String... args) {
        if (args.length < 4 || args.length > 5) {
            System.err.println("seats: usage: Server DIR N HTTP_HOST HTTP_PORT [FINGERPRINT]");
            System.exit(2);
        }
        boolean isBareIpv6 = args[2].contains(":") && !args[2].startsWith("[");
        String host = isBareIpv6 ? "[" + args[2] + "]" : args[2];
        List<String> command = new ArrayList<>(List.of("replica", args[0], args[1], "--http", host + ":" + args[3]));
        if (args.length == 5) {
            command.addAll(List.of("--fingerprint", args[4]));
        }
        Operator.main(command.toArray(String[]::new));
    }
}
