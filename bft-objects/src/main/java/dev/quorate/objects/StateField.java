package dev.quorate.objects;

import com.google.protobuf.CodedInputStream;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.objects.codec.Codec;
import dev.quorate.objects.codec.Container;
import dev.quorate.objects.codec.Decoder;
import dev.quorate.objects.codec.Evolution;
import dev.quorate.objects.codec.Names;
import dev.quorate.objects.codec.Shape;
import java.io.IOException;
import java.lang.reflect.Field;

/** A field that is part of an object's state. */
interface StateField {
    /** Names it in snapshots. */
    String name();

    /** The type of what it holds, in words. */
    String shape();

    void write(Object object, SnapshotWriter out) throws IOException;

    /** The type with the constants of its enums, for descriptions. */
    Shape fullShape();

    /** Gives the field of an object what was written. */
    interface Reader {
        void read(Object object, SnapshotReader in) throws IOException;
    }

    /** Reads what a version with this shape wrote. Throws an {@code UnfitException} if this version cannot. */
    Reader reader(Shape written);

    /** What the field holds. */
    static Object get(Field field, Object object) {
        try {
            return field.get(object);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(field + " was opened", e);
        }
    }

    /** A field that gets another value when it changes. */
    record OfValue(Field field, Codec<Object> codec) implements StateField {
        @Override
        public String name() {
            return Names.of(field);
        }

        @Override
        public String shape() {
            return codec.shape();
        }

        @Override
        public void write(Object object, SnapshotWriter out) throws IOException {
            out.writeByteArray(codec.encode(get(field, object)));
        }

        @Override
        public Shape fullShape() {
            return Shape.of(codec);
        }

        @Override
        public Reader reader(Shape written) {
            Decoder<Object> decoder = Evolution.STRICT.decoder(written, codec);
            return (object, in) -> read(object, decoder, in);
        }

        private void read(Object object, Decoder<Object> decoder, SnapshotReader in) throws IOException {
            Codec.Source source = new Codec.Source(CodedInputStream.newInstance(in.readByteArray()), false);
            try {
                field.set(object, decoder.read(source));
            } catch (IllegalAccessException e) {
                throw new IllegalStateException(field + " was opened", e);
            }
        }
    }

    /** A collection or a map that always stays the same one: it is filled again, and keeps its comparator. */
    record OfContainer<C, E>(Field field, String shape, Container<C, E> container, Runs<E> runs) implements StateField {
        @Override
        public String name() {
            return Names.of(field);
        }

        @Override
        public void write(Object object, SnapshotWriter out) throws IOException {
            runs.write(container.elements(of(object)), out);
        }

        @Override
        public Shape fullShape() {
            return Shape.ofContainer(field.getType().getSimpleName(), runs.codec());
        }

        @Override
        public Reader reader(Shape written) {
            Decoder<E> elements = Evolution.STRICT.elements(written, runs.codec());
            return (object, in) -> {
                C filled = of(object);
                container.clear(filled);
                Runs.read(in, elements, element -> container.add(filled, element));
            };
        }

        @SuppressWarnings("unchecked") // It was made for the type of the field.
        private C of(Object object) {
            return (C) get(field, object);
        }
    }
}
