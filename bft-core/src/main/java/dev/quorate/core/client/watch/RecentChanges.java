package dev.quorate.core.client.watch;

import dev.quorate.core.KeyRange;
import dev.quorate.core.MapChanges;
import dev.quorate.core.MapChanges.Change;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.client.link.CallTimes;
import dev.quorate.core.map.ChangeHistory;
import dev.quorate.crypto.Bytes;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * The latest answers to {@link SharedWatches}, for the watchers that were between two calls when they arrived.
 *
 * <p>Bounds: {@value #MAX_ANSWERS} answers, with {@value #MAX_BYTES} bytes of changes.
 */
final class RecentChanges {
    /** Shorter than the time in which a watcher must learn that its permission is withdrawn. */
    static final Duration LIFETIME = Duration.ofSeconds(1);

    static final int MAX_ANSWERS = 1024;
    static final int MAX_BYTES = 4 << 20;

    private record Answer(KeyRange range, SequenceNumber after, MapChanges told, long weight, long arrivalNanos) {}

    private final CallTimes times;

    /** Oldest first. */
    private final Deque<Answer> answers = new ArrayDeque<>();

    RecentChanges(CallTimes times) {
        this.times = times;
    }

    /** @param told all changes in the range from {@code after} to its position */
    void add(KeyRange range, SequenceNumber after, MapChanges told) {
        // A slice would keep its whole message in memory.
        List<Change> copies = told.changes().stream()
                .map(change -> new Change(
                        change.position(),
                        change.key().compact(),
                        change.value().map(Bytes::compact)))
                .toList();
        long weight = copies.stream().mapToLong(ChangeHistory::weight).sum();
        answers.add(new Answer(range, after, new MapChanges(copies, told.position(), false), weight, times.now()));
        long bytes = answers.stream().mapToLong(Answer::weight).sum();
        while (answers.size() > MAX_ANSWERS || bytes > MAX_BYTES) {
            bytes -= answers.remove().weight();
        }
    }

    /** The unbroken history that is known to follow a position, up to the size of one answer. It may be empty. */
    MapChanges after(KeyRange range, SequenceNumber position) {
        expire();
        List<Change> changes = new ArrayList<>();
        SequenceNumber cursor = position;
        long weight = 0;
        for (Answer answer : answers) {
            if (answer.told().position().isAfter(cursor)
                    && !answer.after().isAfter(cursor)
                    && answer.range().equals(range)
                    && (changes.isEmpty() || weight + answer.weight() <= ChangeHistory.MAX_ANSWER_BYTES)) {
                changes.addAll(partAfter(answer.told(), cursor).changes());
                cursor = answer.told().position();
                weight += answer.weight();
            }
        }
        return new MapChanges(changes, cursor, false);
    }

    /** The part of a history that follows {@code position}. The history must begin at or before it. */
    static MapChanges partAfter(MapChanges history, SequenceNumber position) {
        List<Change> later = history.changes().stream()
                .filter(change -> change.position().isAfter(position))
                .toList();
        return new MapChanges(later, history.position().isAfter(position) ? history.position() : position, false);
    }

    boolean has(KeyRange range) {
        return answers.stream().anyMatch(answer -> answer.range().equals(range));
    }

    void expire() {
        while (!answers.isEmpty() && times.now() - answers.element().arrivalNanos() >= LIFETIME.toNanos()) {
            answers.remove();
        }
    }

    void forget(KeyRange range) {
        answers.removeIf(answer -> answer.range().equals(range));
    }

    void clear() {
        answers.clear();
    }
}
