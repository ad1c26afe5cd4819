package dev.quorate.operator.data;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallRules;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.KeyRange;
import dev.quorate.core.StateMap;
import dev.quorate.core.Versions;
import dev.quorate.core.runtime.Blocking;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.Span;
import dev.quorate.objects.codec.KeyCodec;
import dev.quorate.objects.table.Layout;
import dev.quorate.objects.table.PageRead;
import dev.quorate.objects.table.Table;
import dev.quorate.objects.table.Values;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.ClientKey;
import dev.quorate.operator.cli.OneLineErrors;
import dev.quorate.operator.cli.Text;
import dev.quorate.operator.json.Json;
import dev.quorate.operator.json.JsonType;
import dev.quorate.operator.json.Mapping;
import dev.quorate.operator.json.Mappings;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Model.CommandSpec;

/** A stored collection of a running cluster, with its keys and values as JSON. */
final class LiveCollection<K, V> {
    private static final int PAGE_ENTRIES = 5000;

    private final Layout<K, V> layout;
    private final Class<?> keyClass;
    private final Mappings mappings = new Mappings();
    private final Mapping keys;
    private final Mapping values;
    private final Type keyType;

    LiveCollection(Table<K, V> table) {
        layout = table.layout();
        keyType = table.types().key();
        keyClass = JsonType.of(keyType).raw();
        keys = mappings.of(keyType);
        values = mappings.of(table.types().value());
    }

    /** Each bound is null if it is absent. */
    KeyRange range(String from, String after, String to) {
        Span<K> start = from != null ? Span.from(key(from)) : after != null ? Span.after(key(after)) : Span.all();
        return range(to == null ? start : start.before(key(to)));
    }

    KeyRange only(String key) {
        return range(Span.key(key(key)));
    }

    @SuppressWarnings("unchecked") // The keys are strings.
    KeyRange withPrefix(String text) {
        if (keyClass == String.class) {
            return range((Span<K>) Span.startingWith(text));
        } else if (!keyClass.isRecord()) {
            throw CliException.mistake("only strings and records have prefixes: use --from and --to");
        }
        List<Object> first = List.of((Object[]) parse(mappings.prefix(keyType), text));
        return layout.range(
                Bytes.wrap(KeyCodec.encodeFirst(keyClass.asSubclass(Record.class), first, Optional.empty())));
    }

    private KeyRange range(Span<K> span) {
        if (layout.start(span).compareTo(layout.end(span)) >= 0) {
            throw CliException.mistake("the range ends before it begins");
        }
        return new KeyRange(layout.start(span), Optional.of(layout.end(span)));
    }

    @SuppressWarnings("unchecked") // The mapping was made for that type.
    private K key(String text) {
        return (K) parse(keys, text);
    }

    private static Object parse(Mapping mapping, String text) {
        try {
            return mapping.parse(text);
        } catch (IllegalArgumentException e) {
            throw CliException.mistake("the key " + Text.escape(text) + " does not fit: " + e.getMessage(), e);
        }
    }

    /** Prints at most so many entries, one in each line, and returns how many. Each page is a call of its own. */
    long print(CommandSpec command, ClientKey key, KeyRange range, long limit, boolean showsKeys)
            throws IOException, InterruptedException {
        try (BftClient client = key.connect(key.config(command))) {
            // Any one answer brings the client up to date, if the directory lacks today's level or rights.
            var _ = Blocking.get(
                    () -> CompletableFuture.anyOf(client.inspect().values().toArray(CompletableFuture<?>[]::new))
                            .exceptionally(_ -> null));
            ClusterConfig config = client.cluster();
            int own = key.client(config);
            boolean usesBackupRight = CallRules.of(config).has(Versions.Feature.SCANS_BY_BACKUP_RIGHT)
                    && config.clients().stream().anyMatch(each -> each.id().value() == own && each.mayBackUp());
            return print(
                    client,
                    new PageRead(range, Bytes.EMPTY, 1, usesBackupRight),
                    limit,
                    showsKeys,
                    command.commandLine().getOut());
        }
    }

    private long print(BftClient client, PageRead first, long limit, boolean showsKeys, PrintWriter out)
            throws InterruptedException {
        Values<K, V> stored = new Values<>(layout);
        long printed = 0;
        for (Optional<Bytes> cursor = Optional.of(Bytes.EMPTY); cursor.isPresent() && printed < limit; ) {
            PageRead read = new PageRead(
                    first.range(),
                    cursor.get(),
                    (int) Math.min(PAGE_ENTRIES, limit - printed),
                    first.usesBackupRight());
            PageRead.Reply page = Blocking.get(() -> read.send(client));
            var _ = Blocking.get(() -> stored.fetch(client, page.values()));
            for (StateMap.Entry entry : page.entries()) {
                V value = stored.decode(entry.value());
                out.write(Json.ascii(json -> {
                            if (showsKeys) {
                                keys.write(
                                        layout.decodeKey(entry.key()),
                                        json.writeStartObject().writeName("key"));
                                values.write(value, json.writeName("value"));
                                json.writeEndObject();
                            } else {
                                values.write(value, json);
                            }
                        })
                        + "\n");
            }
            if (out.checkError() || System.out.checkError()) {
                throw CliException.failure(OneLineErrors.INCOMPLETE);
            }
            printed += page.entries().size();
            cursor = page.next();
        }
        return printed;
    }
}
