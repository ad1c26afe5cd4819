package dev.quorate.objects.codec;

import com.google.protobuf.CodedInputStream;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Rewrites values so that equal collections have equal bytes, whatever their classes: none is marked as sorted, and a declared {@code Set} or
 * {@code Map} is in the order of its bytes. It goes by shapes alone, so none of the service's code runs. The length stays the same.
 *
 * <p>A call is its own normal form if it is malformed or of version 1, if its description exceeds 32,768 characters, or if its
 * sets and maps have more than 65,536 elements in all.
 */
public final class NormalForm {
    /** Any client can make the replicas sort, before a guard or a budget applies. */
    private static final int MAX_SORTED = 1 << 16;

    private int sorted;
    private final byte[] bytes;
    private final CodedInputStream in;

    private NormalForm(byte[] bytes, CodedInputStream in) {
        this.bytes = bytes;
        this.in = in;
    }

    /** The normal form of values, which may be hostile. {@code in} reads {@code written}, and stands before the values. */
    public static Bytes of(List<Shape> shapes, byte[] written, CodedInputStream in) throws IOException {
        NormalForm form = new NormalForm(written.clone(), in);
        for (Shape shape : shapes) {
            Evolution.skipping(shape, form::rewrite).read(new Codec.Source(in, true, true));
        }
        return Bytes.wrap(form.bytes);
    }

    private void rewrite(Shape container, Decoder<?> element, Codec.Source source) throws IOException {
        int flag = in.getTotalBytesRead();
        bytes[flag] = (byte) (bytes[flag] & ~1);
        in.readBool();
        int count = in.readUInt32();
        ByteBuffer out = ByteBuffer.wrap(bytes).position(in.getTotalBytesRead());
        List<byte[]> unordered = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int start = in.getTotalBytesRead();
            element.read(source);
            if (container.name().equals("Set") || container.name().equals("Map")) {
                if (++sorted > MAX_SORTED) {
                    throw new IOException("too many elements for a normal form");
                }
                unordered.add(Arrays.copyOfRange(bytes, start, in.getTotalBytesRead()));
            }
        }
        unordered.sort(Arrays::compareUnsigned);
        unordered.forEach(out::put);
    }
}
