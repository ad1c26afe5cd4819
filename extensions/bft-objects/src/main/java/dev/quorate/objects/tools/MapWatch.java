package dev.quorate.objects.tools;

import dev.quorate.core.InvocationException;
import dev.quorate.objects.Watch;
import dev.quorate.objects.Watch.Change;
import dev.quorate.objects.Watch.Changes;
import dev.quorate.objects.tools.SharedMap.Versioned;
import dev.quorate.objects.tools.ToolboxState.Content;
import dev.quorate.objects.tools.ToolboxState.EntryKey;
import dev.quorate.objects.tools.host.Waiter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Reports changes to a range of keys in a {@link SharedMap}, in order. A watch holds no resources at the replicas between calls
 * to {@link #next}, so it need not be closed. Not thread-safe.
 */
public final class MapWatch<V> {
    private final Watch<EntryKey, Content> watch;
    /** Empty if the value is not there in full, or cannot be read. */
    private final Function<Content, Optional<Versioned<V>>> reader;

    MapWatch(Watch<EntryKey, Content> watch, Function<Content, Optional<Versioned<V>>> reader) {
        this.watch = watch;
        this.reader = reader;
    }

    /**
     * Waits up to {@code wait} for changes, and returns an empty result if there were none. Of several changes to a key in one
     * batch, only the last is reported.
     *
     * <p>If the result {@linkplain Changes#hasGap has a gap}, read the keys again. A gap occurs if the replicas no longer
     * remember a change, if this client cannot read a value, or if a value has 900,000 bytes or more.
     *
     * @throws InvocationException if the cluster does not answer, or refuses. No change is lost, so it is safe to retry
     */
    public Changes<String, Versioned<V>> next(Duration wait) throws InterruptedException {
        Changes<EntryKey, Content> told = watch.next(Duration.ofNanos(Waiter.nanos(wait)));
        List<Change<String, Versioned<V>>> changes = new ArrayList<>();
        for (Change<EntryKey, Content> change : told.changes()) {
            Optional<Versioned<V>> value = change.value().flatMap(reader);
            if (value.isPresent() == change.value().isPresent()) {
                changes.add(new Change<>(change.key().key(), value));
            }
        }
        return new Changes<>(
                List.copyOf(changes),
                told.hasGap() || changes.size() < told.changes().size());
    }
}
