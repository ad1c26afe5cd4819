package dev.quorate.core.proof;

import dev.quorate.core.Epoch;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.ProofQuery;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.StateProof;
import dev.quorate.core.map.MapRoot;
import dev.quorate.core.wire.Envelope;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The parts of a proof, unverified, and their encoding. Numbers are big-endian, and their sizes in bytes are in parentheses. A
 * <em>field</em> is a length (4) and that many bytes. A <em>list</em> is a count (4) and that many fields.
 *
 * <pre>
 * header       "quorate-proof" and a zero byte, version (2), length of the whole proof (4)
 * query        from (field), to (field; empty for the end of the map), limit (4)
 * handovers    list of frames, the oldest first
 * stable       field with the frame of a STABLE
 * state        digest of the top (32), {@link MapRoot}
 * nodes        list, in the order in which the query visits them
 * checksum     SHA-256 of all that precedes it (32)
 * </pre>
 *
 * The checksum finds accidents in what no signature covers, such as the query. It is no defense against forgery.
 */
public record ProofContent(
        ProofQuery query, List<Bytes> handovers, Bytes stable, Digest top, MapRoot map, List<Bytes> nodes) {

    private static final byte[] MAGIC = "quorate-proof\0".getBytes(StandardCharsets.US_ASCII);
    private static final int VERSION = 1;
    private static final int HEADER_BYTES = MAGIC.length + Short.BYTES + Integer.BYTES;

    /** Replicas keep half as many. */
    private static final int MAX_HANDOVERS = 64;

    public ProofContent {
        handovers = List.copyOf(handovers);
        nodes = List.copyOf(nodes);
    }

    /** The code of the oldest epoch from which the handovers lead on. A correct replica leaves no gap between them. */
    public long oldestEpoch() {
        long oldest = epochOf(stable);
        for (int i = handovers.size() - 1; i >= 0; i--) {
            long ended = epochOf(handovers.get(i));
            // A renewal stands for all earlier ones of its configuration.
            oldest = Epoch.haveSameNumber(ended, oldest) ? Epoch.numberOf(ended) : ended;
        }
        return oldest;
    }

    private static long epochOf(Bytes frame) {
        return Envelope.unverified(frame).map(Envelope::membershipEpoch).orElse((long) Integer.MAX_VALUE);
    }

    /** This proof without its oldest handover. */
    ProofContent withoutOldestHandover() {
        return new ProofContent(query, handovers.subList(1, handovers.size()), stable, top, map, nodes);
    }

    // --- writing

    /** The length of the encoding. */
    int length() {
        int fields = lengthOf(bounds()) + lengthOf(handovers) + lengthOf(List.of(stable)) + lengthOf(nodes);
        return HEADER_BYTES + fields + 3 * Integer.BYTES + MapRoot.BYTES + 2 * Digest.LENGTH;
    }

    private List<Bytes> bounds() {
        return List.of(query.from(), query.to().orElse(Bytes.EMPTY));
    }

    private static int lengthOf(List<Bytes> fields) {
        return fields.stream().mapToInt(field -> Integer.BYTES + field.length()).sum();
    }

    public Bytes encode() {
        ByteBuffer out = ByteBuffer.allocate(length());
        out.put(MAGIC).putChar((char) VERSION).putInt(out.capacity());
        put(out, bounds());
        out.putInt(query.limit());
        put(out.putInt(handovers.size()), handovers);
        put(out, List.of(stable));
        out.put(top.toArray()).put(map.encode().unsafeBuffer());
        put(out.putInt(nodes.size()), nodes);
        out.put(Digest.sha256(Bytes.wrap(out.array(), 0, out.position())).toArray());
        return Bytes.wrap(out.array());
    }

    private static void put(ByteBuffer out, List<Bytes> fields) {
        fields.forEach(field -> out.putInt(field.length()).put(field.unsafeBuffer()));
    }

    // --- reading

    /** Accepts only what {@link #encode} writes. The parts share the memory of {@code encoded}. */
    public static ProofContent decode(Bytes encoded) throws InvalidProofException {
        requireHeader(encoded);
        byte[] bytes = encoded.unsafeArray();
        int end = bytes.length - Digest.LENGTH;
        if (!Digest.sha256(Bytes.wrap(bytes, 0, end)).toBytes().equals(encoded.last(Digest.LENGTH))) {
            throw new InvalidProofException(
                    RejectionReason.WRONG_DIGEST, "the proof is damaged: its checksum does not match");
        }
        try {
            return read(ByteBuffer.wrap(bytes, HEADER_BYTES, end - HEADER_BYTES));
        } catch (BufferUnderflowException e) {
            throw malformed("the proof is malformed: a part reaches beyond its end");
        } catch (IllegalArgumentException e) {
            throw malformed("the proof is malformed: " + e.getMessage());
        }
    }

    private static void requireHeader(Bytes encoded) throws InvalidProofException {
        if (encoded.length() > StateProof.MAX_BYTES) {
            throw new InvalidProofException(
                    RejectionReason.OVERSIZE, "too large: a proof has at most " + StateProof.MAX_BYTES + " bytes");
        }
        ByteBuffer in = encoded.unsafeBuffer();
        if (!in.hasRemaining()) {
            throw malformed("not a proof: it is empty");
        }
        for (int i = 0; i < MAGIC.length && in.hasRemaining(); i++) {
            if (in.get() != MAGIC[i]) {
                throw malformed(
                        "not a proof: it has no line BEGIN-QUORATE-PROOF, and does not begin with \"quorate-proof\" and a zero byte");
            }
        }
        if (encoded.length() < HEADER_BYTES + Digest.LENGTH) {
            throw malformed("the proof is cut short: it has only " + encoded.length() + " bytes");
        }
        int version = in.getChar();
        if (version != VERSION) {
            throw new InvalidProofException(
                    RejectionReason.UNKNOWN_TYPE,
                    "the proof has version " + version + ", but this release reads version " + VERSION);
        }
        long length = Integer.toUnsignedLong(in.getInt());
        if (length != encoded.length()) {
            throw malformed("the proof " + (length > encoded.length() ? "is cut short" : "has extra bytes")
                    + ": it has " + encoded.length() + " bytes, but its header says " + length);
        }
    }

    private static ProofContent read(ByteBuffer in) {
        ProofQuery query = new ProofQuery(field(in), Optional.of(field(in)).filter(to -> !to.isEmpty()), in.getInt());
        List<Bytes> handovers = list(in, MAX_HANDOVERS, "handovers");
        Bytes stable = field(in);
        Digest top = Digest.of(slice(in, Digest.LENGTH).toArray());
        MapRoot map = MapRoot.read(in);
        List<Bytes> nodes = list(in, QueryRun.MAX_NODES, "nodes");
        if (in.hasRemaining()) {
            throw new IllegalArgumentException("bytes follow its last node");
        }
        return new ProofContent(query, handovers, stable, top, map, nodes);
    }

    private static List<Bytes> list(ByteBuffer in, int max, String what) {
        int count = in.getInt();
        if (count < 0 || count > max) {
            throw new IllegalArgumentException("it has more than " + max + " " + what);
        }
        List<Bytes> fields = new ArrayList<>();
        while (fields.size() < count) {
            fields.add(field(in));
        }
        return fields;
    }

    private static Bytes field(ByteBuffer in) {
        return slice(in, in.getInt());
    }

    /** Unlike {@link Bytes#read}, this copies nothing: the fields share the memory of the encoded proof. */
    private static Bytes slice(ByteBuffer in, int length) {
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        Bytes taken = Bytes.wrap(in.array(), in.arrayOffset() + in.position(), length);
        in.position(in.position() + length);
        return taken;
    }

    private static InvalidProofException malformed(String message) {
        return new InvalidProofException(RejectionReason.MALFORMED, message);
    }
}
