package dev.quorate.objects.plain;

import com.google.protobuf.CodedInputStream;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.objects.codec.Access;
import dev.quorate.objects.codec.Codec;
import dev.quorate.objects.codec.Codecs;
import dev.quorate.objects.codec.Decoder;
import dev.quorate.objects.codec.Evolution;
import dev.quorate.objects.codec.Shape;
import dev.quorate.objects.codec.Version;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.Collection;
import java.util.Collections;
import java.util.List;

/** A plain field that gets another value when it changes. */
record ValueField(Field field, Codec<Object> codec, Contents none) implements StateField {
    ValueField(Field field, Codec<Object> codec) {
        this(field, codec, Contents.empty(codec, false));
    }

    @Override
    public StateField in(Version version) {
        return new ValueField(field, Codecs.of(field.getGenericType(), field, version));
    }

    @Override
    public String shape() {
        return codec.shape();
    }

    @Override
    public Shape fullShape() {
        return Shape.of(codec);
    }

    @Override
    public Collection<?> elements(Object object) {
        return Collections.singletonList(Access.get(field, object));
    }

    @Override
    public void fill(Object object, List<Object> elements) {
        try {
            field.set(object, elements.get(0));
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(field + " was opened", e);
        }
    }

    @Override
    public Saved settle(Object object, Saved before) {
        Object value = Access.get(field, object);
        if (field.getType().isPrimitive() && !isNaN(value)) {
            return before.contents().size() == 1
                            && value.equals(before.contents().element(0))
                    ? new Saved(before.contents())
                    : new Saved(none.with(List.of(value)));
        }
        Contents.Update update = before.contents().update(Collections.singletonList(value));
        if (update.replacesKeys()) {
            fill(object, update.contents().elements());
        }
        return new Saved(update.contents(), null, List.of(), update.replacesKeys());
    }

    /** The only primitives that are not read back bit for bit. */
    private static boolean isNaN(Object value) {
        return value instanceof Number number && Double.isNaN(number.doubleValue());
    }

    @Override
    public void write(Contents contents, SnapshotWriter out) throws IOException {
        out.writeByteArray(Codec.bytesOf(coded -> contents.write(0, coded)));
    }

    @Override
    public Reader reader(Shape written) {
        Decoder<Object> decoder = Evolution.STRICT.decoder(written, codec);
        return in -> Collections.singletonList(
                decoder.read(new Codec.Source(CodedInputStream.newInstance(in.readByteArray()), false)));
    }
}
