package dev.quorate.operator;

import dev.quorate.objects.Agreed;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.ReadOnly;
import dev.quorate.objects.StoredTimers;

/** The third object in the level 6 samples of {@link ClusterSamplesTest}. Do not change it. */
public interface Claims {
    /** Sets a timer that records the caller's name, and returns a random ticket. */
    long claim(String reason);

    @ReadOnly
    String owner();

    static ObjectService service() {
        return Parcels.service().and(Claims.class, Stored::new);
    }

    final class Stored implements Claims {
        private final StoredTimers<Long> timers = new StoredTimers<>(ticket -> grant());
        private final Agreed agreed;
        private String owner = "";

        Stored(Agreed agreed) {
            this.agreed = agreed;
        }

        @Override
        public long claim(String reason) {
            long ticket = agreed.random().nextLong();
            timers.set(ticket, agreed.time().plus(Reminders.CENTURY));
            return ticket;
        }

        @Override
        public String owner() {
            return owner;
        }

        private void grant() {
            owner = agreed.clientName().orElse("nameless");
        }
    }
}
