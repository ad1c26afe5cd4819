package dev.quorate.benchmark.breadth;

import dev.quorate.gateway.GatewayCommand;
import dev.quorate.objects.ObjectService;
import dev.quorate.operator.OperatorCommand;
import java.util.List;

/** The process of a replica or the gateway. */
public final class ShelfProgram {
    private ShelfProgram() {}

    public static void main(String[] args) {
        System.exit(OperatorCommand.execute(
                "shelf",
                () -> ObjectService.of(Shelf.class, StoredShelf::new),
                List.of(new GatewayCommand(Shelf.class)),
                args));
    }
}
