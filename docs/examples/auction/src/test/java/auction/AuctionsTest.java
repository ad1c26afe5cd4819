package auction;

import static org.junit.jupiter.api.Assertions.*;

import dev.quorate.objects.LocalClient;
import dev.quorate.objects.ObjectClient;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AuctionsTest {
    @Test
    void aBidThatIsRevealedLateLoses() throws Exception {
        LocalClient local = LocalClient.of(AuctionHouse.service());
        Auctions alpha = ObjectClient.of(Auctions.class, local.as(0, "alpha"));
        Auctions beta = ObjectClient.of(Auctions.class, local.as(1, "beta"));
        Auctions gamma = ObjectClient.of(Auctions.class, local.as(2, "gamma"));
        alpha.open("tin", Set.of("beta", "gamma"), Duration.ofDays(1));
        beta.commit("tin", AuctionHouse.commitment("tin", "beta", 5, "salt"), new byte[0]);
        gamma.commit("tin", AuctionHouse.commitment("tin", "gamma", 9, "salt"), new byte[0]);
        beta.reveal("tin", 5, "salt");
        assertEquals(Optional.empty(), alpha.sale("tin"));

        local.advance(Duration.ofDays(2));

        assertThrows(Auctions.DeniedException.class, () -> gamma.reveal("tin", 9, "salt"));
        assertEquals(Optional.of(new Auctions.Sale("alpha", "beta", 5)), alpha.sale("tin"));
    }
}
