package dev.quorate.objects.load;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Consecutive rows of a load that have not been settled yet. */
final class Batch {
    /** The number of its first row. */
    final long first;

    final int count;

    /** Filled when the input is read. An absent row is null. */
    final List<Object> rows = new ArrayList<>();

    /** Gives its idempotency key; 0 as long as no attempt can have had an effect. */
    long serial;

    /** The serial of a call that had ended before its first attempt. While the cluster has that outcome, it has this one's too. */
    long witness;

    /** Whether an earlier attempt with its key may have run. */
    boolean isRepeated;

    long sentNanos;

    Batch(long first, int count) {
        this.first = first;
        this.count = count;
    }

    static Batch of(long first, List<Object> rows) {
        Batch batch = new Batch(first, rows.size());
        batch.rows.addAll(rows);
        return batch;
    }

    List<Object> presentRows() {
        return rows.stream().filter(Objects::nonNull).toList();
    }

    List<Batch> halves() {
        return List.of(of(first, rows.subList(0, count / 2)), of(first + count / 2, rows.subList(count / 2, count)));
    }

    @Override
    public String toString() {
        return "rows " + first + " to " + (first + count - 1);
    }
}
