package dev.quorate.core.timer;

import dev.quorate.core.ClientId;
import dev.quorate.core.KeyRange;
import dev.quorate.core.StateMap;
import dev.quorate.crypto.Bytes;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.Predicate;

/** The entries under one prefix of the map that order timers by the time of their next attempt, and then by key. {@link MapTimers} describes their bytes. */
final class Schedule {
    private final KeyRange range;
    private DueIndex due;

    Schedule(Bytes prefix) {
        range = KeyRange.withPrefix(prefix);
        resetIndex();
    }

    void resetIndex() {
        due = new DueIndex(range.from());
    }

    void add(StateMap state, Timer timer, ClientId owner) {
        Bytes entry = entry(timer.deadline(), timer.key());
        ByteBuffer clients =
                ByteBuffer.allocate(2 * Integer.BYTES).putInt(timer.client().value());
        if (!owner.equals(timer.client())) {
            clients.putInt(owner.value());
        }
        state.put(entry, Bytes.read(clients.flip(), clients.remaining()));
        due.onPut(entry);
    }

    void remove(StateMap state, Bytes key, Instant deadline) {
        state.delete(entry(deadline, key));
    }

    /** Empty if the timer is not in this schedule. */
    Optional<ClientId> ownerOf(StateMap state, Bytes key, Instant deadline) {
        return state.get(entry(deadline, key)).map(DueIndex::ownerIn);
    }

    Optional<Timer> earliest(StateMap state) {
        Iterator<StateMap.Entry> entries = state.range(range.from(), range.to()).iterator();
        return entries.hasNext() ? Optional.of(timerOf(entries.next())) : Optional.empty();
    }

    /** See {@link TimerSource#earliestDue}. */
    Optional<Timer> earliestDue(StateMap state, Instant now, Predicate<ClientId> clients) {
        Optional<Timer> first =
                earliest(state).filter(timer -> !timer.deadline().isAfter(now));
        if (first.isEmpty()) {
            resetIndex();
        } else if (!clients.test(first.get().client())) {
            return due.first(state, entry(now.plusMillis(1), Bytes.EMPTY), clients)
                    .map(this::timerOf);
        }
        return first;
    }

    private Timer timerOf(StateMap.Entry entry) {
        ByteBuffer key =
                entry.key().last(entry.key().length() - range.from().length()).unsafeBuffer();
        Instant deadline = Instant.ofEpochMilli(key.getLong());
        return new Timer(
                Bytes.read(key, key.remaining()),
                deadline,
                new ClientId(entry.value().unsafeBuffer().getInt()));
    }

    private Bytes entry(Instant deadline, Bytes key) {
        return Bytes.wrap(ByteBuffer.allocate(range.from().length() + Long.BYTES + key.length())
                .put(range.from().unsafeBuffer())
                .putLong(deadline.toEpochMilli())
                .put(key.unsafeBuffer())
                .array());
    }
}
