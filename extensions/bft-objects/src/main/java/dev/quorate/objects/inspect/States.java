package dev.quorate.objects.inspect;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.CodedInputStream;
import dev.quorate.core.ProvenEntries;
import dev.quorate.core.SnapshotReader;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.codec.Codec;
import dev.quorate.objects.codec.ObjectFormat;
import dev.quorate.objects.codec.Shape;
import dev.quorate.objects.codec.Untyped;
import dev.quorate.objects.journal.store.JournalScan;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Shows the parts of one verified state as {@link Untyped} values, or as bytes if they are not of replicated objects. Not thread-safe. */
public final class States {
    private final Map<Bytes, Declared> versions = new TreeMap<>();
    private final JournalScan journal = new JournalScan();
    private boolean hasCollections;

    /** The plain fields in a snapshot, by name; empty for the snapshot of another kind of service. */
    public Optional<Map<String, Object>> fields(SnapshotReader in) {
        Map<String, Object> fields = Untyped.object();
        List<String> objects = new ArrayList<>();
        try {
            in.readLong(); // The position of the last change.
            for (int left = in.readInt(); left > 0; left--) {
                String object = in.readString();
                objects.add(object);
                for (int count = object.equals(ObjectFormat.MAP_IN_USE) ? 0 : in.readInt(); count > 0; count--) {
                    fields.put(object + "." + in.readString(), field(Shape.parse(in.readString()), in));
                }
            }
            require(in.read() < 0);
        } catch (IOException | RuntimeException e) {
            return Optional.empty();
        }
        hasCollections = objects.contains(ObjectFormat.MAP_IN_USE);
        return hasCollections || !fields.isEmpty() ? Optional.of(fields) : Optional.empty();
    }

    private static Object field(Shape shape, SnapshotReader in) throws IOException {
        if (shape.kind() != Shape.Kind.GENERIC || Untyped.isOptional(shape)) {
            Codec.Source source = source(in.readByteArray());
            Object value = Untyped.read(shape, source);
            require(source.in().isAtEnd());
            return value;
        }
        require(!shape.parts().isEmpty());
        List<List<Object>> elements = new ArrayList<>();
        for (byte[] run = in.readByteArray(); run.length > 0; run = in.readByteArray()) {
            for (Codec.Source source = source(run); !source.in().isAtEnd(); ) {
                elements.add(Untyped.readAll(shape.parts(), source));
            }
        }
        return Untyped.containerOf(shape, elements);
    }

    /** The next entry of the map, in the order of keys and after {@link #fields}; empty for what the library keeps for itself. */
    public Optional<Map<String, Object>> entry(Bytes key, Bytes value) {
        if (!hasCollections) {
            return Optional.of(Declared.bytes(key, value));
        } else if (key.at(0) == ObjectFormat.DECLARATION) {
            learn(new String(value.unsafeArray(), UTF_8));
        } else if (key.at(0) == ObjectFormat.ENTRY) {
            Declared declared = versions.get(Declared.version(value));
            Map<String, Object> shown = Untyped.object("collection", declared.name());
            shown.putAll(declared.entry(key, value));
            return Optional.of(shown);
        }
        return journal.next(key, value).map(entry -> Map.of("journal", JournalEntries.show(entry)));
    }

    /** The names of the collections whose declarations it has met. */
    public SortedSet<String> collections() {
        return new TreeSet<>(versions.values().stream().map(Declared::name).toList());
    }

    /** A declaration needs no trust, because keys and values name their own by its digest. */
    public void learn(String declaration) {
        versions.put(Declared.version(Declared.digest(declaration)), Declared.parse(declaration));
    }

    /** The collection, the range and the entries of a proof. They are bytes unless the declarations are known. */
    public Map<String, Object> proven(ProvenEntries proven) {
        Bytes from = proven.query().from();
        Bytes to = proven.completeUpTo().orElse(null);
        Optional<Declared> collection = versions.values().stream()
                .filter(each -> to != null && each.holds(from, to))
                .findAny();
        Map<String, Object> shown = collection
                .map(declared -> Untyped.object("collection", declared.name(), "range", declared.range(from, to)))
                .orElseGet(() -> Untyped.object("range", Untyped.object("fromBytes", from, "toBytes", to)));
        shown.put(
                "entries",
                proven.entries().stream()
                        .map(entry -> collection
                                .map(any -> versions.get(Declared.version(entry.value())))
                                .map(declared -> declared.entry(entry.key(), entry.value()))
                                .orElseGet(() -> Declared.bytes(entry.key(), entry.value())))
                        .toList());
        shown.put("complete", proven.rest().isEmpty());
        return shown;
    }

    /** The types of the key and value of an entry that {@link #proven} has decoded. */
    public List<Shape> entryTypes(Bytes value) {
        Declared declared = versions.get(Declared.version(value));
        return List.of(declared.keys(), declared.values());
    }

    /** Whether these declarations differ from the type of such an entry by more than additions, so that a converter may apply. */
    public boolean isOutdated(Bytes value, List<String> declarations) {
        Declared stored = versions.get(Declared.version(value));
        return declarations.stream()
                .map(Declared::parse)
                .anyMatch(current -> current.name().equals(stored.name())
                        && current.values().resultConflict(stored.values()).isPresent());
    }

    /** For bytes that the replicas have written. */
    static Codec.Source source(byte[] bytes) {
        return new Codec.Source(CodedInputStream.newInstance(bytes), false);
    }

    private static void require(boolean fits) throws IOException {
        if (!fits) {
            throw new IOException("replicated objects do not write these bytes");
        }
    }
}
