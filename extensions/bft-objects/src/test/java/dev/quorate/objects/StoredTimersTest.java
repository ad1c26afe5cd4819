package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.quorate.core.CallKey;
import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.Limits;
import dev.quorate.core.Operation;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.StateMap;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.call.Signature;
import dev.quorate.objects.evolution.KnownAs;
import dev.quorate.objects.evolution.Migrating;
import dev.quorate.objects.journal.Journal;
import dev.quorate.objects.journal.JournalEntry;
import dev.quorate.objects.journal.JournalRules;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class StoredTimersTest {
    private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");

    interface Alarms {
        void set(String key, Instant deadline);

        boolean cancel(String key);

        @ReadOnly
        String rung();
    }

    static final class Bell implements Alarms, Migrating {
        private final StoredTimers<String> alarms = new StoredTimers<>(this::ring, WatchRule.anyone());
        private final StoredQueue<String> log = new StoredQueue<>(WatchRule.anyone());
        private final Agreed agreed;
        private int rings;
        private transient int forgotten;

        Bell(Agreed agreed) {
            this.agreed = agreed;
        }

        @Override
        public void set(String key, Instant deadline) {
            alarms.set(key, deadline);
        }

        @Override
        public boolean cancel(String key) {
            return alarms.cancel(key);
        }

        private void ring(String key) {
            rings += key.equals("forgetful") ? ++forgotten : 1;
            log.add(
                    key.equals("who")
                            ? agreed.clientName().orElse("") + agreed.position().value()
                            : key);
            if (key.equals("again") || key.equals("throws")) {
                alarms.set(key, agreed.time());
            }
            if (key.equals("throws")
                    || (key.equals("tomorrow") && agreed.time().isBefore(START.plus(Duration.ofDays(1))))) {
                throw new IllegalStateException("on purpose");
            }
            while (key.equals("spins")) {
                var _ = alarms.deadline(key);
            }
        }

        @Override
        public String rung() {
            return rings + " "
                    + log.entries(Span.all()).map(Map.Entry::getValue).toList() + " " + alarms.size();
        }

        @Override
        public void migrateToVersion(int version) {
            alarms.set("migrated", START);
        }
    }

    private final ObjectService service = ObjectService.of(Alarms.class, Bell::new);
    private final LocalClient client = LocalClient.of(service, CallRules.newest());
    private final Alarms alarms = ObjectClient.of(Alarms.class, client);

    @Test
    void timersFireOnceAndInOrderUnlessTheyAreMovedOrCancelled() {
        List.of("a", "b", "c", "d").forEach(key -> alarms.set(key, START.plusSeconds(1)));
        alarms.set("a", START.plusSeconds(2));
        alarms.set("c", START.plusSeconds(2).plusNanos(1));
        assertThat(alarms.cancel("d")).isTrue();
        client.advance(Duration.ofSeconds(2));
        assertThat(alarms.rung()).isEqualTo("2 [b, a] 1");
        assertThat(alarms.cancel("a")).isFalse();
        client.advance(Duration.ofDays(1));
        assertThat(alarms.rung()).isEqualTo("3 [b, a, c] 0");
    }

    @Test
    void aFailedHandlerIsUndoneAndTheNextOneRunsOnTheNewObject() {
        List.of("spins", "throws", "z").forEach(key -> alarms.set(key, START.plusSeconds(1)));
        client.advance(Duration.ofSeconds(1));
        assertThat(alarms.rung()).isEqualTo("1 [z] 2");
        assertThat(alarms.cancel("spins")).isTrue();
        assertThat(alarms.cancel("throws")).isTrue();
        assertThat(service.timerSource().orElseThrow().earliest()).isEmpty();
    }

    @Test
    void aFailedTimerKeepsItsDeadlineAndOnlyItsFirstFailureAndItsSuccessAreInTheJournal() {
        LocalClient own = LocalClient.of(ObjectService.of(Alarms.class, Bell::new)
                .withJournal(JournalRules.since(0)
                        .keptFor(Duration.ofDays(9))
                        .bytesPerClient(1L << 30)
                        .readableBy(any -> true)));
        Alarms bell = ObjectClient.of(Alarms.class, own);
        bell.set("tomorrow", START.plusSeconds(1));
        for (int hour = 0; hour < 23; hour++) {
            own.advance(Duration.ofHours(1));
        }
        assertThat(bell.rung()).isEqualTo("0 [] 1");
        assertThat(Entries.ofTimers(Alarms.class, "alarms", String.class)
                        .read(own, Span.all(), Bytes.EMPTY, 9)
                        .join()
                        .entries())
                .containsExactly(Map.entry("tomorrow", START.plusSeconds(1)));

        own.advance(Duration.ofHours(1));

        assertThat(bell.rung()).isEqualTo("1 [tomorrow] 0");
        assertThat(Journal.read(own, 1).join().entries())
                .extracting(JournalEntry::outcome)
                .containsExactly(CallKey.Outcome.Kind.FAILED, CallKey.Outcome.Kind.RETURNED);
    }

    @Test
    void atLevel7AFailedTimerIsDropped() {
        Alarms old = ObjectClient.of(
                Alarms.class,
                LocalClient.of(service, new CallRules(7, CallRules.newest().limits())));
        old.set("throws", START);
        assertThat(old.rung()).isEqualTo("0 [] 0");
    }

    @Test
    void aHandlerRunsInTheNameOfTheLastSetterAndMaySetItself() {
        alarms.set("who", Instant.MAX);
        ObjectClient.of(Alarms.class, client.as(1, "bob")).set("who", START);
        alarms.set("again", START);
        client.advance(Duration.ofDays(1));
        assertThat(alarms.rung()).isEqualTo("3 [bob3, again, again] 1");
    }

    @Test
    void hostileDeadlinesAndKeysDoNoHarm() {
        alarms.set("never", Instant.MAX);
        alarms.set("now", Instant.MIN);
        assertThatThrownBy(() -> alarms.set("a", null)).hasMessageContaining("Alarms.alarms: a deadline is null");
        assertThatThrownBy(() -> alarms.set(null, START)).hasMessageContaining("is null");
        assertThatThrownBy(() -> alarms.set("a".repeat(2035), START)).hasMessageContaining("at most");
        Bytes key = service.timerSource().orElseThrow().earliest().orElseThrow().key();
        assertThatThrownBy(() -> client.invoke(key.toArray()).join()).hasMessageContaining("no such method");
        assertThat(service.describeKey(key)).contains("Alarms.alarms[\"never\"]");
        assertThat(alarms.rung()).isEqualTo("1 [now] 1");
    }

    @Test
    void watchesAndFastReadsSeeWhatATimerDid() throws Exception {
        alarms.set("a", START.plusSeconds(1));
        var log = Entries.ofQueue(Alarms.class, "log", String.class).watch(client, Span.all());
        var waiting = Entries.ofTimers(Alarms.class, "alarms", String.class).watch(client, Span.all());
        client.advance(Duration.ofSeconds(1));
        assertThat(log.next(Duration.ofMinutes(1)).changes().get(0).value()).contains("a");
        assertThat(waiting.next(Duration.ofMinutes(1)).changes().get(0).value()).isEmpty();
        Bytes rung = Bytes.wrap(Signature.of(Alarms.class).get(1).call(null));
        assertThat(service.read(Operation.ofFastRead(new ClientId(0), new SequenceNumber(9), rung))
                        .lastChanged())
                .contains(new SequenceNumber(2));
    }

    @Test
    void aMigrationSetsTimersWhichSurviveARestoreIntoAPredictingService() throws Exception {
        service.migrateToVersion(1);
        ReplicatedService restored =
                ObjectService.of(Alarms.class, Bell::new).predicting(Long.class, () -> 1L, any -> true);
        TwoReplicas.restore(restored, TwoReplicas.state(service));
        assertThat(restored.timerSource().orElseThrow().earliest().orElseThrow().client())
                .isEqualTo(StoredTimers.MIGRATION);
        Alarms later = ObjectClient.of(Alarms.class, LocalClient.of(restored));
        later.set("b", START);
        assertThat(later.rung()).isEqualTo("2 [migrated, b] 0");
    }

    @KnownAs("Alarms")
    interface Later {
        int rings();
    }

    static class Without implements Later {
        int rings;

        @Override
        public int rings() {
            return rings;
        }
    }

    static final class Renamed extends Without {
        @KnownAs("alarms")
        final StoredTimers<String> bells = new StoredTimers<>(key -> rings += 7);
    }

    @Test
    void aFieldWithWaitingTimersCanBeRenamedButNotRemoved() {
        alarms.set("a", START.plusSeconds(1));
        ObjectService without = ObjectService.of(Later.class, Without::new);
        assertThat(without.timerSource()).isEmpty();
        assertThatThrownBy(() -> TwoReplicas.restore(without, TwoReplicas.state(service)))
                .hasMessageContaining("Alarms.alarms: this version has no such");

        ObjectService renamed = ObjectService.of(Later.class, Renamed::new);
        renamed.requireCompatibleWith(without.description());
        TwoReplicas.restore(renamed, TwoReplicas.state(service));
        LocalClient next = LocalClient.of(renamed);
        next.advance(Duration.ofSeconds(1));
        TwoReplicas.restore(without, TwoReplicas.state(renamed));
        assertThat(ObjectClient.of(Later.class, LocalClient.of(without)).rings())
                .isEqualTo(7);
    }

    @Test
    void timersNeedLevelFour() {
        Alarms old = ObjectClient.of(Alarms.class, LocalClient.of(service, new CallRules(3, Limits.defaults())));
        assertThatThrownBy(() -> old.set("a", START)).hasMessageContaining("need level 4");
        assertThat(service.state().size()).isZero();
    }

    @Test
    @Tag("long")
    void theSimulationComparesHandlersWithThoseOfARestoredObject() {
        ObjectSimulation.of(Alarms.class, Bell::new).requireHolds(2);
        Workload<Alarms> workload =
                Workload.of(Alarms.class).calls((as, random) -> as.client(0).set("forgetful", Instant.EPOCH));
        assertThatThrownBy(() -> ObjectSimulation.of(() -> ObjectService.of(Alarms.class, Bell::new), workload)
                        .requireHolds(3))
                .hasMessageContaining("After the timer Alarms.alarms[\"forgetful\"], Bell.rings of Alarms differs");
    }

    interface Mover {
        void after(int writes);
    }

    static final class Careless implements Mover {
        private final StoredTimers<Integer> timers = new StoredTimers<>(key -> {});
        private final StoredValue<Integer> other = new StoredValue<>();

        @Override
        public void after(int writes) {
            IntStream.range(0, writes).forEach(other::set);
            try {
                timers.set(0, START.plusSeconds(writes));
            } catch (RuntimeException e) {
                // The mistake under test.
            }
        }
    }

    @Test
    void aCallThatSwallowsTheEndOfItsWritesLosesNoTimer() {
        ObjectService careless = ObjectService.of(Mover.class, Careless::new);
        Mover move = ObjectClient.of(Mover.class, LocalClient.of(careless));
        move.after(1);
        Throwable refusal = catchThrowable(() -> move.after(StateMap.MAX_WRITES - 2));
        assertThat(careless.timerSource().orElseThrow().earliest()).isPresent();
        assertThat(refusal).hasMessageContaining("writes in one operation");
    }
}
