package dev.quorate.core.wire;

import com.google.protobuf.CodedOutputStream;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.ProposedValues;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Makes batches of what is verified already. */
public final class Batches {
    private static final byte[] SEED_DOMAIN = "quorate-seed\0".getBytes(StandardCharsets.US_ASCII);
    private static final Batch NULL_BATCH = encode(Optional.empty(), List.of(), ProposedValues.NONE);

    private Batches() {}

    /** The batch with nothing in it, which fills a sequence number for which there is nothing to order. */
    public static Batch nullBatch() {
        return NULL_BATCH;
    }

    /**
     * A batch; the null batch if there are no requests.
     *
     * @param timeMillis the primary's wall-clock time
     * @param secret known to the primary only: what its proposed seeds derive from
     * @param prediction what its service predicted
     */
    public static Batch of(List<Verified<Request>> requests, long timeMillis, Bytes secret, Bytes prediction) {
        return of(requests, timeMillis, secret, prediction, 0);
    }

    /** The same, with a {@linkplain ProposedValues#timerTurn turn for timers}. */
    public static Batch of(
            List<Verified<Request>> requests, long timeMillis, Bytes secret, Bytes prediction, int timerTurn) {
        return requests.isEmpty()
                ? NULL_BATCH
                : encode(
                        Optional.empty(),
                        requests,
                        new ProposedValues(timeMillis, seed(requests, timeMillis, secret), prediction, timerTurn));
    }

    /** The pulse for a position. Its seed differs from that of another position's pulse, even in the same millisecond. */
    public static Batch pulse(SequenceNumber at, long timeMillis, Bytes secret) {
        return pulse(at, timeMillis, secret, 0);
    }

    /** The same, with a {@linkplain ProposedValues#timerTurn turn for timers}. */
    public static Batch pulse(SequenceNumber at, long timeMillis, Bytes secret, int timerTurn) {
        byte[] place = ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(timeMillis)
                .putLong(at.value())
                .array();
        Bytes seed = Digest.sha256(SEED_DOMAIN, secret.unsafeArray(), place).toBytes();
        return encode(Optional.empty(), List.of(), new ProposedValues(timeMillis, seed, Bytes.EMPTY, timerTurn));
    }

    /** A batch that holds a replica's message instead of client requests. */
    public static Batch of(Verified<? extends ReplicaMessage> ofReplica) {
        return encode(Optional.of(ofReplica), List.of(), ProposedValues.NONE);
    }

    /**
     * A copy of the batch, backed by {@code place}, which is a copy of its encoding. The original batch and its request
     * frames can then be freed.
     */
    static Batch within(Batch batch, Bytes place) {
        List<Request> requests = new ArrayList<>();
        try {
            int count = batch.requests().size();
            List<Bytes> frames = count == 0
                    ? List.of()
                    : MessageCodec.openBatch(place, count).requestFrames();
            for (int i = 0; i < count; i++) {
                Request request = batch.requests().get(i);
                Bytes payload = MessageCodec.decodeEnvelope(frames.get(i)).payload();
                // Only the kind, the span and the deadline follow the operation.
                int length = request.operation().length();
                int after = fieldBytes(MessageCodec.kindOf(request))
                        + fieldBytes(request.span())
                        + fieldBytes(request.deadline());
                requests.add(
                        !request.isForService()
                                ? request
                                : new Request(
                                        request.id(),
                                        payload.last(length + after).first(length),
                                        request.kind(),
                                        request.span(),
                                        request.deadline(),
                                        request.asksForWrites()));
            }
        } catch (RejectedException e) {
            throw new IllegalArgumentException("not the encoding of " + batch, e);
        }
        return new Batch(batch.ofReplica(), requests, batch.values(), place, batch.digest(), batch.authentic());
    }

    /** A tag and a number, or nothing for 0. */
    private static int fieldBytes(long value) {
        return value == 0 ? 0 : 1 + CodedOutputStream.computeUInt64SizeNoTag(value);
    }

    private static Bytes seed(List<Verified<Request>> requests, long timeMillis, Bytes secret) {
        ByteBuffer ids = ByteBuffer.allocate(Long.BYTES + requests.size() * (Integer.BYTES + 2 * Long.BYTES));
        ids.putLong(timeMillis);
        for (Verified<Request> request : requests) {
            RequestId id = request.message().id();
            ids.putInt(id.client().value()).putLong(id.session()).putLong(id.number());
        }
        return Bytes.wrap(
                Digest.sha256(SEED_DOMAIN, secret.unsafeArray(), ids.array()).toArray());
    }

    private static Batch encode(
            Optional<Verified<? extends ReplicaMessage>> ofReplica,
            List<Verified<Request>> requests,
            ProposedValues values) {
        List<Bytes> frames = new ArrayList<>(requests.size() + 1);
        ofReplica.ifPresent(one -> frames.add(one.frame()));
        requests.forEach(request -> frames.add(request.frame()));
        Bytes encoded = MessageCodec.encodeBatch(frames, values);
        return new Batch(
                ofReplica.map(Verified::message),
                requests.stream().map(Verified::message).toList(),
                values,
                encoded,
                MessageCodec.batchDigest(encoded));
    }
}
