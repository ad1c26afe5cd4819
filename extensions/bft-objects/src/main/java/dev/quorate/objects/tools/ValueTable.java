package dev.quorate.objects.tools;

import static dev.quorate.objects.tools.legacy.Successor.PART_BYTES;

import dev.quorate.objects.Span;
import dev.quorate.objects.tools.ToolboxCalls.Use;
import dev.quorate.objects.tools.ToolboxCalls.Value;
import dev.quorate.objects.tools.ToolboxState.Account;
import dev.quorate.objects.tools.ToolboxState.Charge;
import dev.quorate.objects.tools.ToolboxState.Content;
import dev.quorate.objects.tools.ToolboxState.Header;
import dev.quorate.objects.tools.ToolboxState.PartKey;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Stores the values of maps, or the items of queues. One that is too long for an entry of the state is stored in parts. */
final class ValueTable {
    /** A call that goes through many values stops when it has read so many bytes. */
    static final int STEP_BYTES = 4 << 20;

    private final ToolboxState state;
    private final boolean isItem;

    ValueTable(ToolboxState state, boolean isItem) {
        this.state = state;
        this.isItem = isItem;
    }

    /** Charges the client, and gives the value a new version. The caller stores the result. */
    Content create(int client, Use use, Header header, String key, byte[] value, Optional<Content> replaced) {
        long type = Math.max(Arguments.bytes(use.type()), Arguments.bytes(header.type()));
        long bytes = type + Arguments.bytes(key) + value.length;
        Charge charge =
                state.catalog().charge(new Account(client, false), use.id(), bytes, replaced.map(Content::charge));
        replaced.ifPresent(this::removeParts);
        long version = state.nextNumber();
        for (int index = 1; index * PART_BYTES < value.length; index++) {
            state.parts.put(new PartKey(isItem, version, index), part(value, index));
        }
        return new Content(use.type(), part(value, 0), version, charge);
    }

    private static byte[] part(byte[] value, int index) {
        return Arrays.copyOfRange(value, index * PART_BYTES, Math.min(value.length, (index + 1) * PART_BYTES));
    }

    static boolean isWhole(Content content) {
        return content.firstPart().length < PART_BYTES;
    }

    Value read(Content content) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.writeBytes(content.firstPart());
        partsOf(content).forEach(part -> bytes.writeBytes(part.getValue()));
        return new Value(content.type(), bytes.toByteArray(), content.version());
    }

    /** Refunds a value that the caller has removed, and returns how many bytes that took to read. */
    long discard(Content content) {
        state.catalog().refund(content.charge());
        return weight(content) + removeParts(content);
    }

    static long weight(Content content) {
        return (long) content.firstPart().length + content.type().length();
    }

    private long removeParts(Content content) {
        long bytes = 0;
        for (Map.Entry<PartKey, byte[]> part : partsOf(content)) {
            state.parts.remove(part.getKey());
            bytes += part.getValue().length;
        }
        return bytes;
    }

    private List<Map.Entry<PartKey, byte[]>> partsOf(Content content) {
        long version = content.version();
        return isWhole(content)
                ? List.of()
                : state.parts
                        .entries(Span.between(
                                new PartKey(isItem, version, 1), new PartKey(isItem, version, Integer.MAX_VALUE)))
                        .toList();
    }
}
