package dev.quorate.core.map;

import dev.quorate.core.MapChanges.Change;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.StateMap;
import dev.quorate.crypto.Bytes;
import java.lang.ref.Reference;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The map as one call of a service sees it. Writes make new trees, so dropping the transaction undoes them. */
final class Transaction implements StateMap {
    /** An operation has exceeded a limit of {@link StateMap}, or its budget. The message is the same at every replica. */
    static final class LimitException extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        LimitException(String message) {
            super(message);
        }
    }

    private Tree tree;

    /** That of the last lookup in {@link #tree}, for a write that may follow; null if there is none. */
    private Descent lastDescent;

    /** The position of the writes; null if the map is read-only. */
    private final SequenceNumber at;

    /** Whether its operation is over. The nodes of its tree may be deleted from then on. */
    private boolean hasEnded;

    private final List<Change> changes = new ArrayList<>();
    private final Budget budget;
    private int writes;
    private long writtenBytes;

    /** A migration may write any amount, and keeps no list of its changes. */
    private final boolean isMigration;

    private final Consumer<Tree> afterWrite;

    /** Gets each tree that a range reads. */
    private final Consumer<Tree> lender;

    /** The first byte of each key that was written, but is not among the {@link #changes}. */
    final BitSet firstBytes = new BitSet(0);

    /** Null unless a watch rule reads. */
    private WatchPermissions.Inputs inputs;

    private Predicate<Bytes> isTallied = key -> false;

    /** Null unless a reader reads. */
    private MapRead stamp;

    /** Null unless reads are stamped. */
    private RecentWrites recent;

    private Transaction(
            Tree tree,
            SequenceNumber at,
            Budget budget,
            boolean isMigration,
            Consumer<Tree> afterWrite,
            Consumer<Tree> lender) {
        this.tree = tree;
        this.at = at;
        this.budget = budget;
        this.isMigration = isMigration;
        this.afterWrite = afterWrite;
        this.lender = lender;
    }

    static Transaction writing(Tree tree, SequenceNumber at, Budget budget, Consumer<Tree> afterWrite, Pins.Pin pin) {
        return new Transaction(tree, Objects.requireNonNull(at), budget, false, afterWrite, pin::lend);
    }

    static Transaction migrating(Tree tree, SequenceNumber at, Consumer<Tree> afterWrite, Pins.Pin pin) {
        return new Transaction(tree, Objects.requireNonNull(at), Budget.unlimited(), true, afterWrite, pin::lend);
    }

    static Transaction reading(Tree tree, Budget budget) {
        return new Transaction(tree, null, budget, false, written -> {}, read -> {});
    }

    /** From now on, notes the keys that are read, for those of the two that are not null. */
    Transaction noting(WatchPermissions.Inputs ofRule, MapRead ofReader) {
        inputs = ofRule;
        stamp = ofReader;
        return this;
    }

    /** From now on, adds the writes of these keys to the {@linkplain Tree#tally tally}. */
    void tally(Predicate<Bytes> keys) {
        isTallied = keys;
    }

    /** From now on, adds the keys that are written to {@code stamps}, unless that is null. */
    void reportTo(RecentWrites stamps) {
        recent = stamps;
    }

    /** The tree with the writes so far. */
    Tree tree() {
        return tree;
    }

    private void note(Bytes key) {
        noteForRule(key, key);
        if (stamp != null) {
            stamp.note(key);
        }
    }

    private void noteAll() {
        noteForRule(Bytes.EMPTY, null);
        if (stamp != null) {
            stamp.noteAll();
        }
    }

    private void noteForRule(Bytes first, Bytes last) {
        if (inputs != null) {
            inputs.onRead(first, Optional.ofNullable(last));
        }
    }

    /** Returns the tree with all writes. Later reads and writes throw. */
    Tree end() {
        hasEnded = true;
        return tree;
    }

    /** The writes so far, in their order. */
    List<Change> changes() {
        return changes;
    }

    private void requireOpen() {
        if (hasEnded) {
            throw new IllegalStateException("the map of an operation is used after that operation: keep neither the"
                    + " StateMap nor its iterators in a field");
        } else if (stamp != null) {
            stamp.requireWanted();
        }
        budget.requireKept();
    }

    @Override
    public Optional<Bytes> get(Bytes key) {
        requireOpen();
        Optional<Bytes> value = tree.valueAt(descend(Objects.requireNonNull(key, "key")));
        note(key);
        budget.onRead(value.isPresent() ? key.length() + value.get().length() : 0);
        return value;
    }

    private Descent descend(Bytes key) {
        Descent descent = lastDescent;
        if (descent == null || !descent.key().equals(key)) {
            descent = tree.descend(key);
            lastDescent = at == null ? null : descent; // Several threads may share a read-only map.
        }
        return descent;
    }

    @Override
    public void put(Bytes key, Bytes value) {
        require(key.length(), MAX_KEY_BYTES, "bytes in a key");
        require(value.length(), MAX_VALUE_BYTES, "bytes in a value");
        count(key.length() + value.length());
        write(key, Optional.of(value));
        onWritten(key, Optional.of(value));
    }

    @Override
    public boolean delete(Bytes key) {
        count(key.length());
        long before = tree.size();
        write(key, Optional.empty());
        if (tree.size() == before) {
            return false;
        }
        onWritten(key, Optional.empty());
        return true;
    }

    private void write(Bytes key, Optional<Bytes> value) {
        Tree next = tree.write(key, descend(key), value, at, budget);
        lastDescent = null;
        tree = isTallied.test(key) ? next.tallyingSince(tree) : next;
    }

    private void onWritten(Bytes given, Optional<Bytes> value) {
        Bytes key = given.compact();
        if (!isMigration) {
            changes.add(new Change(at, key, value.map(Bytes::compact)));
        } else {
            firstBytes.set(WatchPermissions.firstByte(key));
        }
        if (recent != null) {
            recent.add(key, at, value.isEmpty());
        }
        afterWrite.accept(tree);
    }

    private void count(int bytes) {
        requireOpen();
        if (at == null) {
            throw new IllegalStateException("the map can be changed only while an operation is executed");
        }
        if (isMigration) {
            return;
        }
        require(writes + 1L, MAX_WRITES, "writes in one operation");
        require(writtenBytes + bytes, MAX_WRITE_BYTES, "bytes written by one operation");
        writes++;
        writtenBytes += bytes;
    }

    private static void require(long actual, int limit, String what) {
        if (actual > limit) {
            throw new LimitException(actual + " " + what + ", but at most " + limit + " are allowed");
        }
    }

    @Override
    public Iterable<Entry> range(Bytes from, Optional<Bytes> to) {
        return walk(from, to, false);
    }

    @Override
    public Iterable<Entry> descending(Bytes from, Optional<Bytes> to) {
        return walk(from, to, true);
    }

    private Iterable<Entry> walk(Bytes from, Optional<Bytes> to, boolean descends) {
        Objects.requireNonNull(from, "from");
        Objects.requireNonNull(to, "to");
        noteForRule(from, to.orElse(null));
        Tree now = tree;
        lender.accept(now);
        return () -> {
            requireOpen();
            budget.onRead(0);
            Iterator<Entry> entries = descends ? now.descending(from, to) : now.range(from, to);
            return whileOpen(now, stamp == null ? entries : stamp.follow(entries, from, to, descends));
        };
    }

    /** The iterator refers to its tree to the end, because that keeps the tree pinned. */
    private Iterator<Entry> whileOpen(Tree read, Iterator<Entry> entries) {
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                requireOpen();
                try {
                    return entries.hasNext();
                } finally {
                    Reference.reachabilityFence(read);
                }
            }

            @Override
            public Entry next() {
                requireOpen();
                try {
                    Entry entry = entries.next();
                    budget.onRead(entry.key().length() + entry.value().length());
                    return entry;
                } finally {
                    Reference.reachabilityFence(read);
                }
            }
        };
    }

    @Override
    public long size() {
        budget.requireKept();
        noteAll();
        return tree.size();
    }

    @Override
    public long bytes() {
        noteAll();
        return tree.bytes();
    }
}
