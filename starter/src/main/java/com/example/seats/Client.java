package com.example.seats;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.HostNames;
import dev.quorate.objects.ObjectClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.SortedMap;

/** Books a seat, or lists those that are booked: {@code Client DIR [SEAT NAME]} */
public final class Client {
    private Client() {}

    public static void main(String... args) throws IOException {
        HostNames.cacheBriefly();
        ClusterFolder folder = new ClusterFolder(Path.of(args[0]));
        try (BftClient client = folder.connect(folder.ownClient(folder.config()))) {
            Seats seats = ObjectClient.of(Seats.class, client);
            if (args.length == 3) {
                System.out.println(seats.book(args[1], args[2]) ? args[2] + " has " + args[1] : args[1] + " is taken");
            } else {
                SortedMap<String, String> page = seats.page(Optional.empty());
                while (!page.isEmpty()) {
                    page.forEach((seat, name) -> System.out.println(seat + " " + name));
                    page = seats.page(Optional.of(page.lastKey()));
                }
            }
        }
    }
}
