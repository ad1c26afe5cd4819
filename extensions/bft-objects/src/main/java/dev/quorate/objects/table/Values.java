package dev.quorate.objects.table;

import dev.quorate.core.BftClient;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.codec.Decoder;
import dev.quorate.objects.codec.Evolution;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Reads the entries of a stored collection at a client, whichever version has written them. Thread-safe. */
public final class Values<K, V> {
    private final Layout<K, V> layout;
    /** By version. */
    private final Map<Bytes, String> declarations = new ConcurrentHashMap<>();

    private final Map<Bytes, Decoder<Object>> decoders = new ConcurrentHashMap<>();

    public Values(Layout<K, V> layout) {
        this.layout = layout;
        learn(layout.declaration());
    }

    public Layout<K, V> layout() {
        return layout;
    }

    /** A declaration needs no trust: a value names the digest of its own. */
    public void learn(String declaration) {
        declarations.put(Layout.versionOf(declaration), declaration);
    }

    /** Learns the declarations of stored values, and returns them. Asks the cluster only for those that are not known yet. */
    public CompletableFuture<SortedSet<String>> fetch(BftClient client, List<Bytes> values) {
        List<Bytes> versions = values.stream().map(Layout::versionOf).distinct().toList();
        CompletableFuture<?>[] answers = versions.stream()
                .filter(version -> !declarations.containsKey(version))
                .map(version -> ObjectClient.of(Declarations.class, Declarations.Later.class, client)
                        .quorateDeclaration(version.toArray())
                        .thenAccept(declaration -> learn(declaration.orElseThrow())))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(answers)
                .thenApply(done ->
                        new TreeSet<>(versions.stream().map(declarations::get).toList()));
    }

    /** The declaration of the value must be known. */
    public V decode(Bytes stored) {
        if (stored.startsWith(layout.version())) {
            return layout.decodeValue(stored);
        }
        return layout.decodeValue(
                stored,
                decoders.computeIfAbsent(
                        Layout.versionOf(stored),
                        version -> layout.decoder(declarations.get(version), Evolution.LENIENT)));
    }
}
