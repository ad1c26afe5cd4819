package auction;

import dev.quorate.objects.ReadOnly;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

public interface Auctions {
    record Sale(String seller, String buyer, long cents) {}

    final class DeniedException extends Exception {
        public DeniedException(String message) {
            super(message);
        }
    }

    /** Bidding lasts for one phase, or until all invited firms have bid. The auction closes after two phases. */
    void open(String lot, Set<String> invited, Duration phase) throws DeniedException;

    /** The commitment is the SHA-256 of "lot|firm|cents|salt". The note is encrypted for the seller. */
    void commit(String lot, byte[] commitment, byte[] note) throws DeniedException;

    /** Reveal only after this has returned true. The agreed time never goes back, so nobody can bid from then on. */
    @ReadOnly
    boolean isBiddingOver(String lot) throws DeniedException;

    void reveal(String lot, long cents, String salt) throws DeniedException;

    /** Empty until the auction has closed, or if no bid was revealed. */
    @ReadOnly
    Optional<Sale> sale(String lot);

    @ReadOnly
    Optional<byte[]> buyersNote(String lot);
}
