package dev.quorate.operator;

import dev.quorate.objects.Agreed;
import dev.quorate.objects.Entries;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.StoredMap;
import dev.quorate.objects.StoredTimers;
import dev.quorate.objects.WatchRule;
import dev.quorate.objects.journal.JournalRules;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/** A service with a journal, plain fields and stored collections. */
public interface Depot {
    Entries<Place, Crate> CRATES = Entries.ofMap(Depot.class, "crates", Place.class, Crate.class);

    enum Hall {
        EAST,
        WEST
    }

    record Place(Hall hall, int shelf) {}

    record Crate(String goods, long grams) {}

    final class TakenException extends Exception {
        private static final long serialVersionUID = 1;
        final int shelf;

        TakenException(String message, int shelf) {
            super(message);
            this.shelf = shelf;
        }
    }

    long store(Place place, Crate crate) throws TakenException;

    static ObjectService service() {
        return ObjectService.of(Depot.class, Shelves::new)
                .withJournal(JournalRules.since(0)
                        .keptFor(Duration.ofDays(1))
                        .bytesPerClient(1L << 30)
                        .readableBy(client -> client.value() == 0));
    }

    final class Shelves implements Depot {
        private final StoredMap<Place, Crate> crates = new StoredMap<>(WatchRule.anyone());
        private final Map<String, Integer> counts = new TreeMap<>();
        private final StoredTimers<Place> spoiling = new StoredTimers<>(crates::remove);
        private final Agreed agreed;
        private long grams;

        Shelves(Agreed agreed) {
            this.agreed = agreed;
        }

        @Override
        public long store(Place place, Crate crate) throws TakenException {
            if (crates.get(place).isPresent()) {
                throw new TakenException("taken", place.shelf());
            }
            crates.put(place, crate);
            if (crate.goods().equals("milk")) {
                spoiling.set(place, agreed.time().plus(Duration.ofHours(1)));
            }
            counts.merge(place.hall().name(), 1, Integer::sum);
            grams += crate.grams();
            return grams;
        }
    }
}
