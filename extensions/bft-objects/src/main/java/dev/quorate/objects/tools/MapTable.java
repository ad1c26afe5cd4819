package dev.quorate.objects.tools;

import static dev.quorate.objects.tools.ToolboxState.each;

import dev.quorate.objects.tools.ToolboxCalls.Keys;
import dev.quorate.objects.tools.ToolboxCalls.Use;
import dev.quorate.objects.tools.ToolboxCalls.Value;
import dev.quorate.objects.tools.ToolboxState.Content;
import dev.quorate.objects.tools.ToolboxState.EntryKey;
import dev.quorate.objects.tools.ToolboxState.Header;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The entries of all maps, at a replica. The caller has checked arguments and permissions. */
final class MapTable {
    private final ToolboxState state;
    private final ValueTable values;

    MapTable(ToolboxState state) {
        this.state = state;
        this.values = new ValueTable(state, false);
    }

    Optional<Value> get(String map, String key) {
        return state.entries.get(new EntryKey(map, key)).map(values::read);
    }

    long put(int client, Use use, Header header, String key, byte[] value, Optional<Long> version) {
        EntryKey entry = new EntryKey(use.id().name(), key);
        Optional<Content> before = state.entries.get(entry);
        if (version.isPresent()
                && !version.get().equals(before.map(Content::version).orElse(0L))) {
            state.catalog().removeIfUnused(use.id());
            return 0;
        }
        Content content = values.create(client, use, header, key, value, before);
        state.entries.put(entry, content);
        return content.version();
    }

    boolean remove(String map, String key) {
        EntryKey entry = new EntryKey(map, key);
        Optional<Content> before = state.entries.get(entry);
        before.ifPresent(content -> remove(entry, content));
        return before.isPresent();
    }

    private long remove(EntryKey entry, Content content) {
        state.entries.remove(entry);
        return values.discard(content);
    }

    Keys keys(String map, Optional<String> after, int limit) {
        List<String> keys = new ArrayList<>();
        long bytes = 0;
        String first = after.map(key -> key + '\0').orElse("");
        for (Map.Entry<EntryKey, Content> entry : each(state.entries.entries(EntryKey.from(map, first)))) {
            if (keys.size() >= Math.min(limit, Arguments.MAX_PAGE) || bytes >= ValueTable.STEP_BYTES) {
                return new Keys(keys, true);
            }
            keys.add(entry.getKey().key());
            bytes += ValueTable.weight(entry.getValue());
        }
        return new Keys(keys, false);
    }

    /** Removes some entries, and returns whether that was all. */
    boolean clear(String map) {
        int count = 0;
        long bytes = 0;
        for (Map.Entry<EntryKey, Content> entry : each(state.entries.entries(EntryKey.from(map, "")))) {
            if (count++ >= Arguments.MAX_PAGE || bytes >= ValueTable.STEP_BYTES) {
                return false;
            }
            bytes += remove(entry.getKey(), entry.getValue());
        }
        return true;
    }
}
