package dev.quorate.operator;

import dev.quorate.objects.Agreed;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.ReadOnly;
import dev.quorate.objects.StoredMap;
import dev.quorate.objects.StoredTimers;
import dev.quorate.objects.evolution.SinceVersion;
import dev.quorate.objects.journal.JournalRules;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The object that ran beside {@link Reminders} in the level 5 samples of {@link ClusterSamplesTest}. Do not change it. */
public interface Parcels {
    enum Size {
        SMALL,
        @SinceVersion(2)
        MEDIUM,
        LARGE
    }

    sealed interface Destination permits Door, Locker, Shop {}

    record Door() implements Destination {}

    @SinceVersion(2)
    record Locker(int number) implements Destination {}

    record Shop(String name) implements Destination {}

    record Parcel(Size size, @SinceVersion(2) Optional<Long> fee, Destination to) {}

    final class Lost extends IOException {
        private static final long serialVersionUID = 1;

        final byte[] report;

        Lost(byte[] report) {
            super("lost");
            this.report = report;
        }
    }

    /** Stores a parcel, and sets or moves its timer. */
    Parcel send(String id, Parcel parcel);

    /** Always throws {@link Lost}. */
    void trace(int reportBytes) throws IOException;

    @ReadOnly
    Optional<Parcel> find(String id);

    @ReadOnly
    List<Parcel> sent();

    /** The journal of version 2 inherits its bounds. */
    static ObjectService service() {
        return Reminders.service()
                .and(Parcels.class, Stored::new)
                .serviceVersions(1, 2)
                .withJournal(JournalRules.since(2).readableBy(client -> client.value() == 0));
    }

    final class Stored implements Parcels {
        private final StoredMap<String, Parcel> parcels = new StoredMap<>();
        private final StoredTimers<String> timers = new StoredTimers<>(parcels::remove);
        private final List<Parcel> sent = new ArrayList<>();
        private final Agreed agreed;

        Stored(Agreed agreed) {
            this.agreed = agreed;
        }

        @Override
        public Parcel send(String id, Parcel parcel) {
            parcels.put(id, parcel);
            timers.set(id, agreed.time().plus(Reminders.CENTURY));
            sent.add(parcel);
            return parcel;
        }

        @Override
        public void trace(int reportBytes) throws IOException {
            throw new Lost(new byte[reportBytes]);
        }

        @Override
        public Optional<Parcel> find(String id) {
            return parcels.get(id);
        }

        @Override
        public List<Parcel> sent() {
            return List.copyOf(sent);
        }
    }
}
