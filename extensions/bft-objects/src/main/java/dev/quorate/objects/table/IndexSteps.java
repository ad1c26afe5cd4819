package dev.quorate.objects.table;

import dev.quorate.core.StateMap;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.Span;
import dev.quorate.objects.table.IndexState.Phase;
import java.util.List;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/**
 * Fills or erases an index in steps, each of which a timer runs. So every replica takes them at the same positions, calls run in
 * between, and a checkpoint holds the progress. Results depend on the sizes of the steps.
 */
public record IndexSteps<V>(Index<?, ?, V> index) {
    /** A step takes as many rows as all steps before it, up to these bounds. */
    private static final int MAX_ROWS = 1024;

    private static final int MAX_BYTES = 1 << 20;

    /** Begins the work that a service version brings, and resumes any that has stopped. */
    void migrate(int version) {
        Optional<Phase> stored =
                index.map().get(index.stateKey()).map(IndexState::decode).map(IndexState::phase);
        if (stored.isEmpty() && index.existsIn(version) && index.table.size() > 0) {
            Scan<?, V> all = index.table.scan(Bytes.EMPTY, Span.all());
            Bytes last = all.descending().entries().findFirst().orElseThrow().key();
            proceed(new IndexState(
                    Phase.FILLING,
                    index.declaration,
                    0,
                    index.table.size(),
                    all.start(),
                    Layout.successor(last),
                    List.of()));
        } else if (stored.isPresent() && !index.existsIn(version)) {
            proceed(IndexState.of(Phase.ERASING, index.declaration, index.table.size()));
        } else if (stored.equals(Optional.of(Phase.FILLING))) {
            proceed(index.state());
        }
    }

    /** How much the steps so far have done. */
    public long done() {
        return index.state().done();
    }

    public void takeNext() {
        if (index.state().phase() == Phase.ERASING) {
            erase(index.state());
        } else {
            fill(index.state());
        }
    }

    private void proceed(IndexState next) {
        index.store(next);
        index.table.tables().timers().setStep(index.stateKey());
    }

    private void fill(IndexState before) {
        long done = before.done();
        long last = done + Math.clamp(done, 1, MAX_ROWS);
        long bytes = 0;
        for (StateMap.Entry row : index.map().range(before.next(), Optional.of(before.end()))) {
            if (done == last || bytes >= MAX_BYTES) {
                proceed(before.at(done, row.key(), List.of()));
                return;
            }
            List<Bytes> obstacles = add(row);
            if (!obstacles.isEmpty()) {
                index.store(before.at(done, row.key(), obstacles)); // A write to one of them sets the next step.
                return;
            }
            done++;
            bytes += row.value().length();
        }
        index.store(IndexState.of(Phase.COMPLETE, index.declaration, 0));
    }

    /** Returns the rows that are in the way, if there are any. */
    private List<Bytes> add(StateMap.Entry row) {
        Optional<Bytes> searchKey;
        Optional<Bytes> entryKey;
        try {
            searchKey = index.searchKeyOf(index.table.decode(row.value()));
            entryKey = searchKey.map(key -> index.entryKey(key, row.key()));
        } catch (RuntimeException | AssertionError e) {
            LoggerFactory.getLogger(IndexSteps.class).warn("{} cannot index a row, which status names", index, e);
            return List.of(row.key());
        }
        Optional<Bytes> holder = searchKey.flatMap(index::holderOf);
        if (holder.isPresent()) {
            return List.of(holder.get(), row.key());
        }
        entryKey.ifPresent(key -> index.add(searchKey.orElseThrow(), key));
        return List.of();
    }

    private void erase(IndexState before) {
        long done = before.done();
        long last = done + Math.clamp(done, 1, MAX_ROWS);
        for (StateMap.Entry entry :
                index.map().withPrefix(index.layout.range(Bytes.EMPTY).from())) {
            if (done == last) {
                proceed(before.at(done, Bytes.EMPTY, List.of()));
                return;
            }
            index.map().delete(entry.key());
            done++;
        }
        index.map().delete(index.stateKey());
    }
}
