package dev.quorate.core.pbft;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Epoch;
import dev.quorate.core.Limit;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.NewView;
import dev.quorate.core.message.Stable;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Where a replica may have sent a PRE-PREPARE or a PREPARE that a crash has taken from its store (docs/internals/pbft.md, "Abstention after a crash").
 * A replica votes only in a view whose NEW-VIEW is durable, and within the window of a durable STABLE. So this covers all that it
 * may have forgotten, and all that is left of an earlier range.
 *
 * @param epoch its code
 * @param upTo the end of the window
 */
public record AbstentionRange(long epoch, View view, SequenceNumber upTo) {
    /** The name of its cell in the store. */
    public static final String CELL = "doubt";

    /** The range of a replica that has crashed, and has these records of its epoch. */
    public static AbstentionRange after(List<Verified<? extends Message>> records, ClusterConfig config) {
        long view = 0;
        long stable = config.epoch().begin().value();
        for (Verified<? extends Message> record : records) {
            if (record.message() instanceof NewView began) {
                view = Math.max(view, began.view().number());
            } else if (record.message() instanceof Stable proof) {
                stable = Math.max(stable, proof.certificate().sequenceNumber().value());
            }
        }
        return new AbstentionRange(
                config.epoch().code(),
                new View(view),
                new SequenceNumber(stable).plus(config.limits().get(Limit.WINDOW)));
    }

    /** The range in a store's cells, if it concerns this epoch. */
    public static Optional<AbstentionRange> in(Map<String, Bytes> cells, Epoch epoch) {
        return Optional.ofNullable(cells.get(CELL))
                .map(Bytes::unsafeBuffer)
                .map(cell -> new AbstentionRange(
                        cell.getLong(), new View(cell.getLong()), new SequenceNumber(cell.getLong())))
                .filter(range -> range.epoch == epoch.code());
    }

    /** The value of its cell. */
    public Bytes encode() {
        return Bytes.wrap(ByteBuffer.allocate(3 * Long.BYTES)
                .putLong(epoch)
                .putLong(view.number())
                .putLong(upTo.value())
                .array());
    }

    boolean covers(View in, SequenceNumber at) {
        return in.equals(view) && !at.isAfter(upTo);
    }
}
