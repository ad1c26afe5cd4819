package dev.quorate.objects.guide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.quorate.objects.LocalClient;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.ObjectSimulation;
import dev.quorate.objects.guide.Accounts.Booking;
import dev.quorate.objects.guide.Accounts.DeniedException;
import dev.quorate.objects.guide.Accounts.Transfer;
import dev.quorate.simulator.Simulation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the guide to objects shows without a cluster. */
class LedgerTest {
    private final LocalClient client = LocalClient.of(ObjectService.of(Accounts.class, Ledger::new));
    private final Accounts treasurer = ObjectClient.of(Accounts.class, client);
    private final Accounts clerk = ObjectClient.of(Accounts.class, client.as(1));

    @Test
    void aDeniedTransferChangesNothing() throws Exception {
        treasurer.transfer(new Transfer("bank", "ann", 50));

        assertThrows(DeniedException.class, () -> clerk.transfer(new Transfer("ann", "bob", 70)));
        assertEquals(50, clerk.balance("ann"));
        assertEquals(0, clerk.balance("bob"));
    }

    @Test
    @Tag("long")
    void survivesFaultsAndHostileCalls() {
        Simulation simulation = ObjectSimulation.of(Accounts.class, Ledger::new);
        simulation.requireHolds(4);
        assertEquals(List.of(), simulation.remarks());
    }

    @Test
    @Tag("long")
    void survivesCallsOfOnesOwn() {
        ObjectSimulation.of(Accounts.class, () -> ObjectService.of(Accounts.class, Ledger::new), (accounts, random) -> {
                    try {
                        accounts.transfer(new Transfer("bank", "ann", 1 + random.nextInt(9)));
                    } catch (DeniedException e) {
                        throw new AssertionError("the call is only recorded here", e);
                    }
                })
                .requireHolds(1);
    }

    @Test
    void followsTheDeployedVersion() throws Exception {
        String deployed = Files.readString(Path.of("src/test/resources/ledger-1.txt"));
        ObjectService.of(Accounts.class, Ledger::new).requireCompatibleWith(deployed);
    }

    @Test
    void theAgreedTimeStandsStillUntilItIsAdvanced() throws Exception {
        treasurer.transfer(new Transfer("bank", "ann", 1));
        client.advance(Duration.ofHours(1));
        clerk.transfer(new Transfer("ann", "bob", 1));

        List<Booking> bookings = clerk.bookings(0);
        assertEquals(
                new Booking(
                        new Transfer("ann", "bob", 1), 1, bookings.get(0).at().plusSeconds(3600)),
                bookings.get(1));
    }
}
