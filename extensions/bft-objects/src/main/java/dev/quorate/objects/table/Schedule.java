package dev.quorate.objects.table;

import dev.quorate.core.Operation;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.StoredTimers;
import java.time.Instant;

/** Changes a table of {@link StoredTimers} together with the service's schedule. */
public interface Schedule {
    <K> void set(Table<K, Instant> table, K key, Instant deadline);

    /** Returns whether the timer was set. */
    <K> boolean cancel(Table<K, Instant> table, K key);

    /** Sets the timer for the next of the {@link IndexSteps} of the index with this key. */
    void setStep(Bytes key);

    /** Whether the handler of this timer, which is firing, has failed before. */
    boolean isRetry(Operation timer);
}
