package dev.quorate.objects;

import dev.quorate.core.ProvenEntries;
import dev.quorate.core.SequenceNumber;
import dev.quorate.objects.table.Values;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The entries that an {@link EntryProof} proves, as of one position. They may have changed since. */
public final class ProvenValues<K, V> {
    private final Values<K, V> values;
    private final ProvenEntries proven;

    ProvenValues(Values<K, V> values, ProvenEntries proven) {
        this.values = values;
        this.proven = proven;
    }

    /** Returns the position at which the collection had these entries. */
    public SequenceNumber position() {
        return proven.position();
    }

    /** Returns the service version at that position. Another version may keep the same data in other collections. */
    public int serviceVersion() {
        return proven.serviceVersion();
    }

    /**
     * Returns the value of a key; empty if the key was absent.
     *
     * @throws IllegalArgumentException if the proof does not {@linkplain #covers cover} the key
     */
    public Optional<V> get(K key) {
        return proven.get(values.layout().encodeKey(key)).map(values::decode);
    }

    /**
     * Returns the proven entries in key order. A proof's size is limited, so use {@link #covers} to check whether any are
     * missing.
     */
    public List<Map.Entry<K, V>> entries() {
        return proven.entries().stream()
                .map(entry -> Map.entry(values.layout().decodeKey(entry.key()), values.decode(entry.value())))
                .toList();
    }

    /**
     * Returns whether the proof includes every entry of a span. If not, prove the keys {@linkplain Span#after after} its last
     * entry.
     */
    public boolean covers(Span<K> span) {
        return covers(Prefix.empty(), span);
    }

    /** Returns whether the proof includes every entry in a span whose key has the given prefix. */
    public boolean covers(Prefix<K> prefix, Span<K> span) {
        return proven.query().from().compareTo(values.layout().start(prefix.bytes(), span)) <= 0
                && proven.completeUpTo().orElseThrow().compareTo(values.layout().end(prefix.bytes(), span)) >= 0;
    }
}
