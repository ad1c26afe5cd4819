package dev.quorate.objects.journal;

import dev.quorate.core.BftClient;
import dev.quorate.core.InvocationException;
import dev.quorate.objects.journal.store.JournalRead;
import dev.quorate.objects.journal.store.JournalStore;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Reads the journal of a service that {@linkplain dev.quorate.objects.ObjectService#withJournal keeps one}. */
public final class Journal {
    /**
     * Entries with consecutive numbers.
     *
     * @param missed how many of the requested entries have expired. They came before {@code entries}
     * @param next the number from which to continue reading
     * @param end the number that the next call will get. If that is below {@code next}, the cluster may have been restored
     */
    public record Page(List<JournalEntry> entries, long missed, long next, long end) {
        public boolean hasMore() {
            return next < end;
        }
    }

    private Journal() {}

    /**
     * Reads about 256 KiB of entries starting at {@code from}, and at least one if any exists. The future fails like that of
     * {@link BftClient#read}. The read is refused if there is no journal, or the client is {@linkplain JournalRules#readableBy
     * not a reader}.
     */
    public static CompletableFuture<Page> read(BftClient client, long from) {
        if (from < 0) {
            throw new IllegalArgumentException("the numbers of a journal begin at 0");
        }
        return JournalRead.page(client, from);
    }

    /**
     * Returns whether a call was refused because its client has used up its share of the journal. The limit
     * {@code journalMib} raises the share in a running cluster.
     */
    public static boolean isFull(InvocationException failure) {
        return JournalStore.FULL.equals(failure.getMessage()) || JournalStore.EARLIER_FULL.equals(failure.getMessage());
    }
}
