package dev.quorate.benchmark.breadth;

import dev.quorate.benchmark.compare.ReplicaServers;
import dev.quorate.gateway.GatewayCommand;
import dev.quorate.objects.ObjectService;
import java.util.List;

/** The process of a replica or the gateway. */
public final class ShelfProgram {
    private ShelfProgram() {}

    public static void main(String[] args) {
        ReplicaServers.runAndExit(
                "shelf",
                () -> ObjectService.of(Shelf.class, StoredShelf::new),
                List.of(new GatewayCommand(Shelf.class)),
                args);
    }
}
