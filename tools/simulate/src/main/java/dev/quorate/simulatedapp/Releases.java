package dev.quorate.simulatedapp;

import dev.quorate.objects.Agreed;
import dev.quorate.objects.ReadOnly;
import dev.quorate.objects.StoredIndex;
import dev.quorate.objects.StoredMap;
import dev.quorate.objects.evolution.KnownAs;
import dev.quorate.objects.evolution.SinceVersion;
import dev.quorate.objects.evolution.UntilVersion;
import java.time.Instant;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Two releases of the {@link Ledger}. Each stores a slip for every booked order. */
@SuppressWarnings("SameNameButDifferent") // A record keeps its name from one release to the next.
final class Releases {
    private Releases() {}

    /** Runs service version 0. */
    @KnownAs("Ledger")
    public interface First extends Ledger {
        record Slip(int reminders) {}

        @ReadOnly
        Optional<Slip> slip(long order);
    }

    static final class FirstBook extends Ledger.Book implements First {
        private final StoredMap<Long, Slip> slips = new StoredMap<>();
        private final StoredIndex<Integer, Long, Slip> byReminders = slips.indexBy(Slip::reminders);
        private final StoredIndex<Integer, Long, Slip> reminded = slips.indexBy(slip -> ifAny(slip.reminders()));

        FirstBook(Agreed agreed) {
            super(agreed);
        }

        @Override
        void writeSlip(long order) {
            slips.put(order, new Slip(0));
        }

        @Override
        void countReminder(long order) {
            Slip slip = slips.get(order).orElseThrow();
            slips.put(order, new Slip(slip.reminders() + 1));
        }

        @Override
        public SortedMap<String, Boolean> compareIndexes() {
            SortedMap<String, Boolean> verdicts = new TreeMap<>();
            compare(byReminders, slips, Slip::reminders, verdicts);
            compare(reminded, slips, slip -> ifAny(slip.reminders()), verdicts);
            return verdicts;
        }

        @Override
        public Optional<Slip> slip(long order) {
            return slips.get(order);
        }
    }

    /** Also runs service version 1, which adds a component to the slip, and replaces an index. */
    @KnownAs("Ledger")
    public interface Second extends Ledger {
        record Slip(int reminders, @SinceVersion(1) Optional<Instant> booked) {}

        @ReadOnly
        Optional<Slip> slip(long order);
    }

    static final class SecondBook extends Ledger.Book implements Second {
        private final StoredMap<Long, Slip> slips = new StoredMap<>();
        private final StoredIndex<Integer, Long, Slip> byReminders = slips.indexBy(Slip::reminders);

        @UntilVersion(1)
        private final StoredIndex<Integer, Long, Slip> reminded = slips.indexBy(slip -> ifAny(slip.reminders()));

        @SinceVersion(1)
        private final StoredIndex<Integer, Long, Slip> byState = slips.indexBy(SecondBook::stateOf);

        SecondBook(Agreed agreed) {
            super(agreed);
        }

        @Override
        void writeSlip(long order) {
            slips.put(order, new Slip(0, agreed.serviceVersion() > 0 ? Optional.of(agreed.time()) : Optional.empty()));
        }

        @Override
        void countReminder(long order) {
            Slip slip = slips.get(order).orElseThrow();
            slips.put(order, new Slip(slip.reminders() + 1, slip.booked()));
        }

        private static int stateOf(Slip slip) {
            return (slip.booked().isPresent() ? 1 : 0) - 2 * slip.reminders();
        }

        @Override
        public SortedMap<String, Boolean> compareIndexes() {
            SortedMap<String, Boolean> verdicts = new TreeMap<>();
            compare(byReminders, slips, Slip::reminders, verdicts);
            compare(reminded, slips, slip -> ifAny(slip.reminders()), verdicts);
            compare(byState, slips, SecondBook::stateOf, verdicts);
            return verdicts;
        }

        @Override
        public Optional<Slip> slip(long order) {
            return slips.get(order);
        }
    }
}
