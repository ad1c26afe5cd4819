package dev.quorate.operator;

import dev.quorate.objects.Agreed;
import dev.quorate.objects.Entries;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.ReadOnly;
import dev.quorate.objects.StoredMap;
import dev.quorate.objects.StoredTimers;
import dev.quorate.objects.WatchRule;
import dev.quorate.objects.journal.JournalRules;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The fourth object in the samples of {@link Level8SamplesTest}. Do not change it. */
public interface Invoices {
    Entries<String, Long> AMOUNTS = Entries.ofMap(Invoices.class, "amounts", String.class, Long.class);

    /** Stores an amount, and sets a timer that is due at once. Its handler fails until {@link #openOffice} is called. */
    void issue(String id, long amount);

    void openOffice();

    @ReadOnly
    Optional<Instant> deadline(String id);

    @ReadOnly
    List<String> mailed();

    /** Always refused, because it changes a field. */
    @ReadOnly
    int count();

    static ObjectService service() {
        return service(0);
    }

    /** Adds a surcharge to each stored amount, which changes the writes of a call, but no result. */
    static ObjectService service(long surcharge) {
        return Claims.service()
                .and(Invoices.class, agreed -> new Stored(agreed, surcharge))
                .withJournal(JournalRules.since(1)
                        .keptFor(Reminders.CENTURY)
                        .bytesPerClient(8192)
                        .readableBy(client -> client.value() == 0));
    }

    final class Stored implements Invoices {
        private final StoredMap<String, Long> amounts = new StoredMap<>(WatchRule.anyone());
        private final StoredTimers<String> timers = new StoredTimers<>(this::mail);
        private final List<String> mailed = new ArrayList<>();
        private final Agreed agreed;
        private final transient long surcharge;
        private boolean isOpen;
        private int counted;

        Stored(Agreed agreed, long surcharge) {
            this.agreed = agreed;
            this.surcharge = surcharge;
        }

        @Override
        public void issue(String id, long amount) {
            amounts.put(id, amount + surcharge);
            timers.set(id, agreed.time());
        }

        @Override
        public void openOffice() {
            isOpen = true;
        }

        @Override
        public Optional<Instant> deadline(String id) {
            return timers.deadline(id);
        }

        @Override
        public List<String> mailed() {
            return List.copyOf(mailed);
        }

        @Override
        public int count() {
            return ++counted;
        }

        private void mail(String id) {
            if (!isOpen) {
                throw new IllegalStateException("the office is closed");
            }
            mailed.add(id);
        }
    }
}
