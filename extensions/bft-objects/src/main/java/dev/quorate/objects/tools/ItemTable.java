package dev.quorate.objects.tools;

import static dev.quorate.objects.tools.ToolboxState.each;

import dev.quorate.objects.StoredSet;
import dev.quorate.objects.tools.ToolboxCalls.Fate;
import dev.quorate.objects.tools.ToolboxCalls.Value;
import dev.quorate.objects.tools.ToolboxState.Content;
import dev.quorate.objects.tools.ToolboxState.Slot;

/** The items of one queue, during one call. Each is free, held or rejected. Its {@link LineTable} saves the totals. */
final class ItemTable {
    private final ToolboxState state;
    private final ValueTable values;
    private final ObjectId id;
    private long free;
    private long rejected;

    ItemTable(ToolboxState state, ObjectId id, LineState before) {
        this.state = state;
        this.values = new ValueTable(state, true);
        this.id = id;
        this.free = before.free();
        this.rejected = before.rejected();
    }

    long free() {
        return free;
    }

    long rejected() {
        return rejected;
    }

    Value read(long number) {
        return values.read(state.items.get(new Slot(id, number)).orElseThrow());
    }

    /** Hands out the first free item, and returns its number. */
    long holdFirst() {
        Slot first = state.freeItems.elements(Slot.after(id, 0)).findFirst().orElseThrow();
        state.freeItems.remove(first);
        free--;
        return first.number();
    }

    void enqueue(Content item) {
        Slot slot = new Slot(id, item.version());
        state.items.put(slot, item);
        state.freeItems.add(slot);
        free++;
    }

    /** Returns some rejected items to their places, or deletes them. Returns how many. */
    int takeRejected(boolean retries) {
        int count = take(state.rejectedItems, retries);
        rejected -= count;
        return count;
    }

    /** Deletes some items that nobody holds, and returns whether that was all. */
    boolean clear() {
        int count = take(state.freeItems, false);
        free -= count;
        return count == 0 && takeRejected(false) == 0;
    }

    private int take(StoredSet<Slot> from, boolean frees) {
        int count = 0;
        long bytes = 0;
        for (Slot slot : each(from.elements(Slot.after(id, 0)))) {
            from.remove(slot);
            bytes += dispose(slot.number(), frees ? Fate.RETURNED : Fate.DONE);
            if (++count == Arguments.MAX_PAGE || bytes >= ValueTable.STEP_BYTES) {
                break;
            }
        }
        return count;
    }

    /** Decides on an item that is neither held, free nor rejected now. Returns how many bytes that took to read. */
    long dispose(long number, Fate fate) {
        Slot item = new Slot(id, number);
        if (fate == Fate.DONE) {
            Content content = state.items.get(item).orElseThrow();
            state.items.remove(item);
            return values.discard(content);
        } else if (fate == Fate.RETURNED) {
            state.freeItems.add(item);
            free++;
        } else {
            state.rejectedItems.add(item);
            rejected++;
        }
        return 0;
    }
}
