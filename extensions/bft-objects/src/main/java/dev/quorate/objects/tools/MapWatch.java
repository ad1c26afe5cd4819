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
 * Tells a client of the changes to some keys of a {@link SharedMap}, in their order. It holds nothing at the replicas between calls
 * of {@link #next}, so it need not be closed. For one thread at a time.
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
     * Waits for changes, at most for {@code wait}, and returns none if there were none. Of several changes to a key in one batch,
     * only the last is reported.
     *
     * <p>If the result {@linkplain Changes#hasGap has a gap}, read the keys again. There is one if the replicas no longer remember a
     * change, if this client cannot read a value, and if a value has 900 000 bytes or more.
     *
     * @throws InvocationException if the cluster does not answer, or refuses. Nothing is lost: call this again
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
