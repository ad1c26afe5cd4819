package dev.quorate.operator;

import dev.quorate.objects.Agreed;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.ReadOnly;
import dev.quorate.objects.StoredTimers;
import dev.quorate.objects.journal.JournalRules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The service that wrote the samples of {@link ClusterSamplesTest}. Do not change it. */
public interface Reminders {
    /** So long that nothing in a sample expires by the machine's clock. */
    Duration CENTURY = Duration.ofDays(36_500);

    /** Sets a timer for each subject, and returns how often this method has run. */
    int remind(Set<String> subjects, Duration after);

    @ReadOnly
    List<String> fired();

    static ObjectService service() {
        return ObjectService.of(Reminders.class, Stored::new)
                .serviceVersions(1, 1)
                .withJournal(JournalRules.since(0)
                        .keptFor(CENTURY)
                        .bytesPerClient(1L << 30)
                        .readableBy(client -> client.value() == 0));
    }

    final class Stored implements Reminders {
        private final StoredTimers<String> timers = new StoredTimers<>(this::fire);
        private final List<String> fired = new ArrayList<>();
        private final Agreed agreed;
        private int calls;

        Stored(Agreed agreed) {
            this.agreed = agreed;
        }

        @Override
        public int remind(Set<String> subjects, Duration after) {
            subjects.forEach(subject -> timers.set(subject, agreed.time().plus(after)));
            return ++calls;
        }

        @Override
        public List<String> fired() {
            return List.copyOf(fired);
        }

        private void fire(String subject) {
            fired.add(subject + " for " + agreed.client().value());
        }
    }
}
