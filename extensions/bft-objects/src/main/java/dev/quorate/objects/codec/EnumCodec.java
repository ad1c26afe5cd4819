package dev.quorate.objects.codec;

import com.google.protobuf.CodedOutputStream;
import dev.quorate.objects.UnfitException;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** An enum: the name of the constant, so that later versions may add constants anywhere. */
final class EnumCodec implements Codec<Enum<?>> {

    private final String shape;
    /** In the order of their declaration. */
    private final Map<Enum<?>, String> names = new LinkedHashMap<>();

    private final Map<String, Enum<?>> constants = new TreeMap<>();

    EnumCodec(Class<?> type, Version version) {
        this.shape = Names.of(type);
        if (Scalars.named(shape) != null) {
            Warnings.logOnce(
                    "The enum " + type.getName()
                            + " has the name of a built-in type, so receipts, exports and dumps cannot show its values. Rename it before you store any");
        }
        for (Object each : type.getEnumConstants()) {
            Enum<?> constant = (Enum<?>) each;
            Field field = Access.field(type, constant.name());
            if (!version.has(field)) {
                continue;
            }
            String name = Names.of(field);
            names.put(constant, name);
            if (constants.put(name, constant) != null) {
                throw new UnfitException("two constants of " + shape + " are known as " + name + ": rename one");
            }
        }
    }

    /** The stored names of the constants, sorted. */
    List<String> names() {
        return List.copyOf(constants.keySet());
    }

    boolean isDeclaredInOrderOfNames() {
        return List.copyOf(names.values()).equals(names());
    }

    String nameOf(Enum<?> constant) {
        String name = names.get(constant);
        if (name == null) {
            throw Version.tooEarly(shape + "." + constant.name());
        }
        return name;
    }

    Enum<?> named(String name) {
        Enum<?> constant = constants.get(name);
        if (constant == null) {
            throw new UnknownCaseException(shape + " has no constant " + name);
        }
        return constant;
    }

    @Override
    public void write(Enum<?> value, CodedOutputStream out) throws IOException {
        out.writeStringNoTag(nameOf(value));
    }

    @Override
    public Enum<?> read(Source in) throws IOException {
        return named(in.in().readString());
    }

    @Override
    public String shape() {
        return shape;
    }

    @Override
    public boolean isConstant() {
        return true;
    }

    @Override
    public Fidelity fidelity() {
        return Fidelity.EXACT;
    }

    @Override
    public Enum<?> sample(RandomGenerator random) {
        return List.copyOf(names.keySet()).get(random.nextInt(names.size()));
    }
}
