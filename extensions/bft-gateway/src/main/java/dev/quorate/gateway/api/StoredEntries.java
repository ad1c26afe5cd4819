package dev.quorate.gateway.api;

import dev.quorate.core.BftClient;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.SequenceNumber;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.Entries;
import dev.quorate.objects.EntryProof;
import dev.quorate.objects.Prefix;
import dev.quorate.objects.ProvenValues;
import dev.quorate.objects.Span;
import dev.quorate.objects.Watch;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** A stored collection of a replicated object. */
record StoredEntries<K, V>(Entries<K, V> entries) implements Watchable<K, V> {
    @Override
    public Type keyType() {
        return entries.keyType();
    }

    @Override
    public Type valueType() {
        return entries.valueType();
    }

    @Override
    public boolean hasPrefixes() {
        return keyType() == String.class
                || (keyType() instanceof Class<?> type && type.isRecord() && type.getRecordComponents().length > 1);
    }

    @Override
    public CompletableFuture<SequenceNumber> now(BftClient client, Keys<K> keys) {
        return components(keys)
                .map(first -> entries.watchAsync(client, first))
                .orElseGet(() -> entries.watchAsync(client, span(keys)))
                .thenApply(Watch::position);
    }

    @Override
    public Supplier<CompletableFuture<Told<K, V>>> watch(
            BftClient client, Keys<K> keys, SequenceNumber after, Duration wait) {
        Watch<K, V> watch = components(keys)
                .map(first -> entries.watch(client, first, after))
                .orElseGet(() -> entries.watch(client, span(keys), after));
        return () -> Futures.map(watch.nextAsync(wait), changes -> new Told<>(watch.position(), changes));
    }

    @Override
    public CompletableFuture<Proof<K, V>> prove(BftClient client, Keys<K> keys) {
        Span<K> span = span(keys);
        Optional<Prefix<K>> prefix = components(keys);
        CompletableFuture<EntryProof> asked =
                prefix.map(first -> entries.prove(client, first, span)).orElseGet(() -> entries.prove(client, span));
        return asked.thenApply(proof -> {
            try {
                ProvenValues<K, V> proven = entries.check(proof, client.cluster());
                return new Proof<>(
                        proven.position().value(),
                        proven.entries().stream()
                                .map(entry -> new Entry<>(entry.getKey(), entry.getValue()))
                                .toList(),
                        prefix.map(first -> proven.covers(first, span)).orElseGet(() -> proven.covers(span)),
                        proof.toText());
            } catch (InvalidProofException e) {
                throw new CompletionException(e);
            }
        });
    }

    @Override
    public CompletableFuture<Entries.Page<K, V>> read(BftClient client, Keys<K> keys, Bytes cursor, int limit) {
        return components(keys)
                .map(first -> entries.read(client, first, cursor, limit))
                .orElseGet(() -> entries.read(client, span(keys), cursor, limit));
    }

    /** The prefix of a record. That of a string is a span. */
    @SuppressWarnings("unchecked") // The prefix was read for the type of the keys.
    private Optional<Prefix<K>> components(Keys<K> keys) {
        return keys.prefix().filter(Object[].class::isInstance).map(first ->
                (Prefix<K>) Prefix.of(((Class<?>) keyType()).asSubclass(Record.class), (Object[]) first));
    }

    @SuppressWarnings("unchecked") // The prefix was read for the type of the keys.
    private Span<K> span(Keys<K> keys) {
        if (keys.key().isPresent()) {
            return Span.key(keys.key().get());
        } else if (keys.prefix().orElse(null) instanceof String text) {
            Span<K> all = (Span<K>) Span.startingWith(text);
            return keys.after()
                            .filter(last -> text.compareTo((String) last) <= 0)
                            .isPresent()
                    ? new Span<>(keys.after(), false, all.to(), false)
                    : all;
        }
        Span<K> start = keys.from()
                .map(Span::from)
                .or(() -> keys.after().map(Span::after))
                .orElseGet(Span::all);
        return keys.to().map(start::before).orElse(start);
    }
}
