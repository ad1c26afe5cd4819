package dev.quorate.objects;

import dev.quorate.core.ProvenEntries;
import dev.quorate.core.SequenceNumber;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What an {@link EntryProof} proves: the entries of some keys at one checkpoint. They may have changed since. */
public final class ProvenValues<K, V> {
    private final Values<K, V> values;
    private final ProvenEntries proven;

    ProvenValues(Values<K, V> values, ProvenEntries proven) {
        this.values = values;
        this.proven = proven;
    }

    /** The position of the checkpoint. */
    public SequenceNumber position() {
        return proven.position();
    }

    /** The version of the service at that checkpoint. Another version may keep the same data in other collections. */
    public int serviceVersion() {
        return proven.serviceVersion();
    }

    /**
     * The value of a key; empty if the key was absent.
     *
     * @throws IllegalArgumentException if the proof does not {@linkplain #covers cover} the key
     */
    public Optional<V> get(K key) {
        return proven.get(values.layout().encodeKey(key)).map(values::decode);
    }

    /** The proven entries in the order of their keys. A proof has a limit of size, so ask {@link #covers} whether any are missing. */
    public List<Map.Entry<K, V>> entries() {
        return proven.entries().stream()
                .map(entry -> Map.entry(values.layout().decodeKey(entry.key()), values.decode(entry.value())))
                .toList();
    }

    /** Whether the proof has every entry of a span. If not, prove the keys {@linkplain Span#after after} its last entry. */
    public boolean covers(Span<K> span) {
        return covers(Prefix.empty(), span);
    }

    /** Whether the proof has every entry for the keys of a span that have a prefix. */
    public boolean covers(Prefix<K> prefix, Span<K> span) {
        return proven.query().from().compareTo(values.layout().start(prefix, span)) <= 0
                && proven.completeUpTo().orElseThrow().compareTo(values.layout().end(prefix, span)) >= 0;
    }
}
