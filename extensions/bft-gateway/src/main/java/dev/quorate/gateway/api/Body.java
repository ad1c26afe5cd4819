package dev.quorate.gateway.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.operator.json.Json;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.IntConsumer;

/** The bytes of a request or an answer, in small pieces. It is written first, and then read once. For one thread at a time. */
public final class Body extends OutputStream {
    /** A connection hands the network one piece at a time. That bounds its direct memory. */
    public static final int PIECE_BYTES = 16 << 10;

    private final Deque<ByteBuffer> pieces = new ArrayDeque<>(1);
    private final IntConsumer reserve;
    private ByteArrayOutputStream last = new ByteArrayOutputStream();
    private long length;

    /** @param reserve gets the size of each write beforehand, and throws to refuse it */
    public Body(IntConsumer reserve) {
        this.reserve = reserve;
    }

    /** Bytes that are few or shared, and so count towards no limit. They are not copied. */
    public static Body of(byte[] bytes) {
        Body body = new Body(more -> {});
        for (int at = 0; at < bytes.length; at += PIECE_BYTES) {
            body.pieces.add(ByteBuffer.wrap(bytes, at, Math.min(PIECE_BYTES, bytes.length - at)));
        }
        body.length = bytes.length;
        return body;
    }

    /** A short text. */
    public static Body of(String text) {
        return of(text.getBytes(UTF_8));
    }

    Body add(String text) {
        byte[] bytes = text.getBytes(UTF_8);
        write(bytes, 0, bytes.length);
        return this;
    }

    Body add(Json.Content content) {
        Json.write(content, this);
        return this;
    }

    @Override
    public void write(int one) {
        write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int count) {
        reserve.accept(count);
        length += count;
        for (int done = 0; done < count; ) {
            int part = Math.min(count - done, PIECE_BYTES - last.size());
            last.write(bytes, offset + done, part);
            done += part;
            if (last.size() == PIECE_BYTES) {
                pieces.add(ByteBuffer.wrap(last.toByteArray()));
                last.reset();
            }
        }
    }

    /** The bytes that have not been taken. */
    public long length() {
        return length;
    }

    /** Removes the first piece. */
    public ByteBuffer take() {
        ByteBuffer piece = pieces.poll();
        if (piece == null) {
            piece = ByteBuffer.wrap(last.toByteArray());
            last = new ByteArrayOutputStream(0);
        }
        length -= piece.remaining();
        return piece;
    }

    /** Removes all pieces. */
    public byte[] takeAll() {
        ByteBuffer all = ByteBuffer.allocate(Math.toIntExact(length));
        while (length > 0) {
            all.put(take());
        }
        return all.array();
    }
}
