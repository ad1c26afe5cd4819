package auction;

import dev.quorate.crypto.Digest;
import dev.quorate.objects.*;
import dev.quorate.objects.journal.JournalRules;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.*;
import org.slf4j.LoggerFactory;

public final class AuctionHouse implements Auctions {
    private record Lot(String seller, Set<String> invited, Instant revealFrom, Instant end) {}

    private record Bidder(String lot, String firm) {}

    private record Sealed(byte[] commitment, byte[] note) {}

    private final StoredMap<String, Lot> lots = new StoredMap<>();
    private final StoredMap<Bidder, Sealed> bids = new StoredMap<>();
    private final StoredMap<String, Sale> leading = new StoredMap<>();
    private final StoredMap<String, Sale> sales = new StoredMap<>();
    private final StoredTimers<String> deadlines = new StoredTimers<>(this::close);
    private final Agreed agreed;

    AuctionHouse(Agreed agreed) {
        this.agreed = agreed;
    }

    static ObjectService service() {
        return ObjectService.of(Auctions.class, AuctionHouse::new)
                .withJournal(JournalRules.since(0)
                        .keptFor(Duration.ofDays(30))
                        .bytesPerClient(1L << 30)
                        .readableBy(client -> client.value() == 3));
    }

    static byte[] commitment(String lot, String firm, long cents, String salt) {
        String text = lot + "|" + firm + "|" + cents + "|" + salt;
        return Digest.sha256(text.getBytes(StandardCharsets.UTF_8)).toArray();
    }

    @Override
    public void open(String lot, Set<String> invited, Duration phase) throws DeniedException {
        require(lot.matches("[a-z0-9-]{1,40}") && !lots.containsKey(lot), "choose another name for the lot");
        require(invited.size() <= 100, "invite at most 100 firms");
        require(phase.toSeconds() > 0 && phase.toDays() < 100, "a phase lasts from a second to 99 days");
        Instant revealFrom = agreed.time().plus(phase);
        lots.put(lot, new Lot(firm(), invited, revealFrom, revealFrom.plus(phase)));
        deadlines.set(lot, revealFrom.plus(phase));
    }

    @Override
    public void commit(String lot, byte[] commitment, byte[] note) throws DeniedException {
        Lot terms = terms(lot);
        require(terms.invited().contains(firm()), "you are not invited");
        require(!isBiddingOver(lot), "bidding is over");
        require(commitment.length == 32 && note.length <= 4096, "send 32 bytes, and a note of up to 4096");
        bids.put(new Bidder(lot, firm()), new Sealed(commitment, note));
        if (bids.entries(Prefix.of(Bidder.class, lot), Span.all()).count() == terms.invited().size()) {
            lots.put(lot, new Lot(terms.seller(), terms.invited(), agreed.time(), terms.end()));
        }
    }

    @Override
    public boolean isBiddingOver(String lot) throws DeniedException {
        return !agreed.time().isBefore(terms(lot).revealFrom());
    }

    @Override
    public void reveal(String lot, long cents, String salt) throws DeniedException {
        Lot terms = terms(lot);
        require(isBiddingOver(lot), "bidding is not over");
        require(agreed.time().isBefore(terms.end()), "the auction has closed"); // A timer may be late.
        byte[] sealed = bids.get(new Bidder(lot, firm())).map(Sealed::commitment).orElse(null);
        require(Arrays.equals(sealed, commitment(lot, firm(), cents, salt)), "that is not your bid");
        if (cents > leading.get(lot).map(Sale::cents).orElse(0L)) {
            leading.put(lot, new Sale(terms.seller(), firm(), cents));
        }
    }

    @Override
    public Optional<Sale> sale(String lot) {
        return sales.get(lot);
    }

    @Override
    public Optional<byte[]> buyersNote(String lot) {
        return sale(lot).flatMap(sale -> bids.get(new Bidder(lot, sale.buyer()))).map(Sealed::note);
    }

    private void close(String lot) {
        leading.get(lot).ifPresent(sale -> sales.put(lot, sale));
        leading.remove(lot);
        LoggerFactory.getLogger(AuctionHouse.class).info("The auction of {} has closed", lot);
    }

    private Lot terms(String lot) throws DeniedException {
        return lots.get(lot).orElseThrow(() -> new DeniedException("there is no such lot"));
    }

    private String firm() throws DeniedException {
        return agreed.clientName().orElseThrow(() -> new DeniedException("your client has no name"));
    }

    private static void require(boolean condition, String otherwise) throws DeniedException {
        if (!condition) {
            throw new DeniedException(otherwise);
        }
    }
}
