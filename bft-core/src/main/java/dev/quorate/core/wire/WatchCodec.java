package dev.quorate.core.wire;

import static dev.quorate.core.wire.MessageCodec.number;
import static dev.quorate.core.wire.MessageCodec.own;
import static dev.quorate.core.wire.MessageCodec.share;

import dev.quorate.core.ClientId;
import dev.quorate.core.KeyRange;
import dev.quorate.core.MapChanges.Change;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.map.ChangeHistory;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Watch;
import dev.quorate.core.message.WatchReply;
import dev.quorate.core.wire.proto.Wire;
import dev.quorate.crypto.Bytes;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** WATCH and WATCH-REPLY, to payloads and back. */
final class WatchCodec {
    /** By their codes. */
    private static final List<Watch.Kind> KINDS =
            List.of(Watch.Kind.HOLD, Watch.Kind.POLL, Watch.Kind.POSITION, Watch.Kind.CANCEL);

    private static final int REPORT = 1;
    private static final int REFUSAL = 2;
    private static final int OVERLOADED = 3;

    /** In place of the length of a value. */
    private static final int DELETED = -1;

    private WatchCodec() {}

    static Watch watch(int sender, Wire.Watch wire) {
        if (wire.getKind() < 0 || wire.getKind() >= KINDS.size()) {
            throw new IllegalArgumentException("kind of watch " + wire.getKind());
        }
        return new Watch(
                new RequestId(new ClientId(sender), number(wire.getSession()), number(wire.getNumber())),
                KINDS.get(wire.getKind()),
                new KeyRange(own(wire.getFrom()), Optional.of(own(wire.getTo())).filter(end -> !end.isEmpty())),
                position(wire.getAfter()));
    }

    static WatchReply reply(int sender, Wire.WatchReply wire) {
        return new WatchReply(
                new ReplicaId(sender),
                new RequestId(new ClientId(wire.getClient()), number(wire.getSession()), number(wire.getNumber())),
                content(wire));
    }

    private static WatchReply.Content content(Wire.WatchReply wire) {
        boolean hasPositions = (wire.getSince() | wire.getPosition() | wire.getExecuted()) != 0;
        if (wire.getOutcome() == REPORT) {
            return new WatchReply.Report(
                    position(wire.getSince()),
                    changes(wire.getValue().asReadOnlyByteBuffer()),
                    position(wire.getPosition()),
                    position(wire.getExecuted()));
        } else if (wire.getOutcome() == REFUSAL && !hasPositions) {
            return new WatchReply.Refusal(own(wire.getValue()));
        } else if (wire.getOutcome() == OVERLOADED
                && !hasPositions
                && wire.getValue().isEmpty()) {
            return new WatchReply.Overloaded();
        }
        throw new IllegalArgumentException("outcome " + wire.getOutcome() + " with these fields");
    }

    private static SequenceNumber position(long value) {
        return new SequenceNumber(number(value));
    }

    private static List<Change> changes(ByteBuffer in) {
        List<Change> changes = new ArrayList<>();
        long weight = 0;
        try {
            while (in.hasRemaining()) {
                SequenceNumber at = position(in.getLong());
                Bytes key = bytes(in, in.getInt());
                int length = in.getInt();
                Change change =
                        new Change(at, key, length == DELETED ? Optional.empty() : Optional.of(bytes(in, length)));
                weight += ChangeHistory.weight(change);
                if (weight > ChangeHistory.MAX_ANSWER_BYTES) {
                    throw new IllegalArgumentException("more changes than fit into an answer");
                }
                changes.add(change);
            }
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("a truncated change", e);
        }
        return changes;
    }

    private static Bytes bytes(ByteBuffer in, int length) {
        if (length < 0 || length > in.remaining()) {
            throw new IllegalArgumentException("length " + length + " in a change");
        }
        return Bytes.read(in, length);
    }

    static Wire.Watch write(Watch watch) {
        return Wire.Watch.newBuilder()
                .setSession(watch.id().session())
                .setNumber(watch.id().number())
                .setKind(KINDS.indexOf(watch.kind()))
                .setFrom(share(watch.range().from()))
                .setTo(share(watch.range().to().orElse(Bytes.EMPTY)))
                .setAfter(watch.after().value())
                .build();
    }

    static Wire.WatchReply write(WatchReply reply) {
        Wire.WatchReply.Builder wire = Wire.WatchReply.newBuilder()
                .setClient(reply.watch().client().value())
                .setSession(reply.watch().session())
                .setNumber(reply.watch().number());
        if (reply.content() instanceof WatchReply.Report report) {
            wire.setOutcome(REPORT)
                    .setSince(report.since().value())
                    .setPosition(report.position().value())
                    .setExecuted(report.executed().value())
                    .setValue(share(write(report)));
        } else if (reply.content() instanceof WatchReply.Refusal refusal) {
            wire.setOutcome(REFUSAL).setValue(share(refusal.reason()));
        } else {
            wire.setOutcome(OVERLOADED);
        }
        return wire.build();
    }

    private static Bytes write(WatchReply.Report report) {
        ByteBuffer out = ByteBuffer.allocate(Math.toIntExact(report.weight())); // More than is needed.
        for (Change change : report.changes()) {
            out.putLong(change.position().value());
            out.putInt(change.key().length()).put(change.key().unsafeBuffer());
            change.value()
                    .ifPresentOrElse(
                            value -> out.putInt(value.length()).put(value.unsafeBuffer()), () -> out.putInt(DELETED));
        }
        return Bytes.wrap(out.array(), 0, out.position());
    }
}
