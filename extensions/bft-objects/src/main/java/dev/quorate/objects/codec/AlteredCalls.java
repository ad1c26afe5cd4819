package dev.quorate.objects.codec;

import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** For simulations: calls of a client whose interface is older than the service's, or was altered on purpose. */
public final class AlteredCalls {
    private static final int MAX_ELEMENTS = 3;

    private final RandomGenerator random;

    public AlteredCalls(RandomGenerator random) {
        this.random = random;
    }

    /** The method with parameters whose records may lack components or have them in another order, and whose integers may be shorter. */
    public MethodShape alter(MethodShape method) {
        return new MethodShape(
                method.name(), method.parameters().stream().map(this::alter).toList(), method.result());
    }

    private Shape alter(Shape shape) {
        if (shape.kind() == Shape.Kind.SIMPLE) {
            return shape.name().equals("long") && random.nextBoolean() ? Shape.parse("int") : shape;
        } else if (shape.kind() != Shape.Kind.RECORD) {
            return new Shape(
                    shape.kind(),
                    shape.name(),
                    shape.labels(),
                    shape.parts().stream().map(this::alter).toList());
        }
        List<Integer> kept = new ArrayList<>();
        for (int i = 0; i < shape.parts().size(); i++) {
            if (random.nextInt(3) > 0) {
                kept.add(random.nextBoolean() ? kept.size() : 0, i);
            }
        }
        return new Shape(
                shape.kind(),
                shape.name(),
                kept.stream().map(shape.labels()::get).toList(),
                kept.stream().map(shape.parts()::get).map(this::alter).toList());
    }

    /** Writes some value of a shape that lists the constants of its enums. */
    public void write(Shape shape, CodedOutputStream out) throws IOException {
        if (shape.kind() == Shape.Kind.SIMPLE) {
            writeSample(Scalars.named(shape.name()), out);
            return;
        }
        boolean isNull = shape.kind() == Shape.Kind.ENUM && shape.labels().isEmpty();
        out.writeBoolNoTag(!isNull);
        if (shape.kind() == Shape.Kind.ENUM) {
            if (!isNull) {
                out.writeStringNoTag(
                        shape.labels().get(random.nextInt(shape.labels().size())));
            }
        } else if (shape.kind() == Shape.Kind.SEALED) {
            int index = random.nextInt(shape.parts().size());
            out.writeUInt32NoTag(index);
            write(shape.parts().get(index), out);
        } else {
            writeParts(shape, out);
        }
    }

    private void writeParts(Shape shape, CodedOutputStream out) throws IOException {
        int times = 1;
        if (shape.kind() == Shape.Kind.GENERIC && !shape.name().equals(OptionalCodec.NAME)) {
            times = random.nextInt(MAX_ELEMENTS);
            out.writeBoolNoTag(false);
            out.writeUInt32NoTag(times);
        }
        for (; times > 0; times--) {
            for (Shape part : shape.parts()) {
                write(part, out);
            }
        }
    }

    private <T> void writeSample(Codec<T> codec, CodedOutputStream out) throws IOException {
        codec.write(codec.sample(random), out);
    }
}
