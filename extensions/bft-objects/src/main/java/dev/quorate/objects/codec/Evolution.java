package dev.quorate.objects.codec;

import dev.quorate.objects.UnfitException;
import dev.quorate.objects.codec.Shape.Kind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads values that were written with another version of their type, as Avro's schema resolution does. The bytes are read by the
 * {@link Shape} with which they were written, and parts are matched by name. Whether that is possible is decided before any value
 * is read: each method throws an {@link UnfitException} that names the part in the way.
 */
public final class Evolution {
    /** For replicas: refuses to discard anything that is not declared as dropped. */
    public static final Evolution STRICT = new Evolution(Unknown.REFUSED_WITH_ADVICE, false, false);

    /** For clients, which may be older than the writer: skips unknown components, and fails only at a value that it cannot make. */
    public static final Evolution LENIENT = new Evolution(Unknown.SKIPPED, false, false);

    /** Like {@link #LENIENT}, for a client that writes the value back: fails at a component that it would discard. */
    public static final Evolution LOSSLESS = new Evolution(Unknown.FAILS_WHEN_READ, false, false);

    /** What becomes of a component or a case that the reader lacks. */
    private enum Unknown {
        SKIPPED,
        FAILS_WHEN_READ,
        REFUSED,
        /** The reader is the newer side, so the refusal says how to change its types. */
        REFUSED_WITH_ADVICE
    }

    private static final List<String> PRIMITIVE_INTEGERS = List.of("byte", "short", "int", "long");
    private static final List<String> BOXED_INTEGERS = List.of("Byte", "Short", "Integer", "Long");

    private final Unknown unknown;
    private final boolean isStrict;
    /** Whether only {@link PlainConstructors} may give defaults. */
    private final boolean checksConstructors;

    /** Whether messages use stored names, so that replicas before and after a rename refuse a call in the same words. */
    private final boolean usesStoredNames;

    private Evolution(Unknown unknown, boolean checksConstructors, boolean usesStoredNames) {
        this.usesStoredNames = usesStoredNames;
        this.checksConstructors = checksConstructors;
        this.unknown = unknown;
        this.isStrict = unknown == Unknown.REFUSED || unknown == Unknown.REFUSED_WITH_ADVICE;
    }

    /**
     * Like {@link #STRICT}, for the arguments of calls.
     *
     * @param advisesService whether a refusal assumes that the service has lost what the client sends
     */
    public static Evolution forCalls(boolean checksConstructors, boolean usesStoredNames, boolean advisesService) {
        return new Evolution(
                advisesService ? Unknown.REFUSED_WITH_ADVICE : Unknown.REFUSED, checksConstructors, usesStoredNames);
    }

    /** Reads values of the shape {@code written} as values of {@code codec}. */
    @SuppressWarnings("unchecked") // Each case makes values of the codec's type.
    public <T> Decoder<T> decoder(Shape written, Codec<T> codec) {
        return (Decoder<T>) resolve(written, codec);
    }

    /** A decoder for the elements of a container, or the entries of a map; {@code written} is the shape of the whole. */
    @SuppressWarnings("unchecked") // The same.
    public <E> Decoder<E> elements(Shape written, Codec<E> elements) {
        boolean isMap = elements instanceof EntryCodec;
        if (written.kind() != Kind.GENERIC
                || written.name().equals(OptionalCodec.NAME)
                || written.parts().size() != (isMap ? 2 : 1)) {
            throw changed(written, isMap ? "a map" : "a collection");
        } else if (!(elements instanceof EntryCodec<?, ?> entry)) {
            return decoder(written.parts().get(0), elements);
        } else {
            Decoder<?> key = resolve(written.parts().get(0), entry.key());
            Decoder<?> value = resolve(written.parts().get(1), entry.value());
            return in -> (E) Container.OfMap.entry(key.read(in), value.read(in));
        }
    }

    @SuppressWarnings("ReferenceEquality") // The same instance is meant.
    private Decoder<?> resolve(Shape written, Codec<?> codec) {
        return switch (codec) {
            case Converting converting ->
                converting
                        .decoder(written, isStrict ? this : STRICT)
                        .orElseGet(() -> resolve(written, converting.codec()));
            case Frozen frozen -> {
                Decoder<?> container = resolve(written, frozen.codec());
                yield in -> Frozen.freeze(container.read(in));
            }
            case Nullable<?> nullable
            when Scalars.named(codec.shape()) != codec -> {
                Decoder<?> content = composite(written, nullable.codec());
                yield in -> in.in().readBool() ? content.read(in) : null;
            }
            default -> scalar(written, codec);
        };
    }

    /** Tries to make a {@link #decoder}; empty if that is impossible. */
    Optional<Decoder<Object>> attempt(Shape written, Codec<Object> codec) {
        try {
            return Optional.of(decoder(written, codec));
        } catch (UnfitException e) {
            return Optional.empty();
        }
    }

    /** Integers may grow, and primitives may be boxed. */
    @SuppressWarnings("ReferenceEquality") // The same instance is meant.
    private static Decoder<?> scalar(Shape written, Codec<?> codec) {
        Codec<?> earlier = written.kind() == Kind.SIMPLE ? Scalars.named(written.name()) : null;
        if (earlier == codec || (earlier != null && Shape.boxed(written.name()).equals(codec.shape()))) {
            return earlier;
        }
        int from = width(written.name());
        int to = width(codec.shape());
        if (earlier == null || from < 0 || to < from || (earlier instanceof Nullable && !(codec instanceof Nullable))) {
            throw changed(written, codec.shape());
        }
        return in -> {
            Number number = (Number) earlier.read(in);
            return number == null ? null : widened(number, to);
        };
    }

    private static int width(String integer) {
        return Math.max(PRIMITIVE_INTEGERS.indexOf(integer), BOXED_INTEGERS.indexOf(integer));
    }

    private static Object widened(Number number, int width) {
        return List.<Object>of(number.byteValue(), number.shortValue(), number.intValue(), number.longValue())
                .get(width);
    }

    private Decoder<?> composite(Shape written, Codec<?> codec) {
        Shape present = Shape.of(codec);
        if (!written.name().equals(present.name())) {
            throw changed(written, codec.shape());
        } else if (codec instanceof EnumCodec && written.withoutConstants().kind() == Kind.SIMPLE) {
            requireConstants(written, present);
            return codec;
        } else if (written.kind() != present.kind()) {
            throw changed(written, codec.shape());
        } else if (codec instanceof ContainerCodec<?, ?> container) {
            return container(written, container);
        } else if (codec instanceof RecordCodec<?> record) {
            return record(written, record);
        } else if (codec instanceof SealedCodec<?> sealed) {
            return sealed(written, sealed);
        } else if (codec instanceof OptionalCodec optional && written.parts().size() == 1) {
            Decoder<?> content = resolve(written.parts().get(0), optional.content());
            return in -> Optional.ofNullable(content.read(in));
        }
        throw changed(written, codec.shape());
    }

    private <C, E> Decoder<C> container(Shape written, ContainerCodec<C, E> codec) {
        Decoder<E> elements = elements(written, codec.element());
        if (written.withoutConstants().toString().equals(codec.shape())) {
            return in -> codec.read(in, elements);
        }
        return in -> {
            int[] count = {0};
            C read = codec.read(in, same -> {
                count[0]++;
                return elements.read(same);
            });
            if (count[0] != (read instanceof Map<?, ?> map ? map.size() : ((Collection<?>) read).size())) {
                throw new IllegalArgumentException("this version would lose entries that now have equal keys");
            }
            return read;
        };
    }

    private void requireConstants(Shape written, Shape present) {
        for (String constant : written.labels()) {
            if (isStrict && !present.labels().contains(constant)) {
                throw new UnfitException(present.name() + " no longer has the constant " + constant
                        + ": keep it, or rename it with @KnownAs");
            }
        }
    }

    private Decoder<?> sealed(Shape written, SealedCodec<?> codec) {
        Shape present = Shape.of(codec);
        List<String> names = present.partNames();
        boolean isInPlace = present.beginsWithPartsOf(written);
        if (!isInPlace) {
            requireDistinct(written.partNames(), codec);
            requireDistinct(names, codec);
        }
        List<Decoder<?>> decoders = new ArrayList<>();
        for (Shape permitted : written.parts()) {
            int index = isInPlace ? decoders.size() : names.indexOf(permitted.name());
            String missing = codec.name() + " does not permit " + permitted.name();
            if (index >= 0) {
                decoders.add(resolve(permitted, codec.codecs().get(index)));
            } else if (isStrict) {
                throw lacking(missing, "keep it, or rename it with @KnownAs");
            } else {
                decoders.add(in -> {
                    throw new UnknownCaseException(missing + " in this version");
                });
            }
        }
        return in -> decoders.get(in.in().readUInt32()).read(in);
    }

    private static void requireDistinct(List<String> names, SealedCodec<?> codec) {
        Names.repeated(names).ifPresent(name -> {
            throw new UnfitException(codec.name() + " permits two types named " + name
                    + ": keep the order of its permitted types, and add new ones at the end");
        });
    }

    private Decoder<?> record(Shape written, RecordCodec<?> codec) {
        List<Decoder<?>> decoders = new ArrayList<>();
        for (int i = 0; i < written.parts().size(); i++) {
            decoders.add(component(written.labels().get(i), written.parts().get(i), codec));
        }
        RecordMaker maker = new RecordMaker(codec, written.labels(), checksConstructors, usesStoredNames);
        int defaults = (int) codec.names().stream()
                .filter(name -> !written.labels().contains(name))
                .count();
        return in -> {
            in.defaults().spend(defaults, 0);
            return maker.make(Decoder.readAll(decoders, in), in.defaults());
        };
    }

    private Decoder<?> component(String name, Shape written, RecordCodec<?> codec) {
        String record = codec.name(usesStoredNames);
        int index = codec.names().indexOf(name);
        if (index < 0 && unknown != Unknown.SKIPPED && !Names.isDropped(codec.type(), name)) {
            String missing = record + " has no component " + name;
            if (isStrict) {
                throw lacking(missing, "rename it with @KnownAs, or name it in @Dropped");
            }
            return in -> {
                throw new UnfitException(missing);
            };
        }
        try {
            return index < 0
                    ? dropping(name, written, codec)
                    : resolve(written, codec.components().get(index));
        } catch (UnfitException e) {
            throw new UnfitException(record + "." + name + ": " + e.getMessage());
        }
    }

    private static Decoder<?> dropping(String name, Shape written, RecordCodec<?> codec) {
        Decoder<?> skip = skipping(written, Evolution::skipElements);
        return Names.isDropped(codec.type(), name)
                ? skip
                : in -> {
                    if (skip.read(in) != null) {
                        Losses.onDropped(codec.name(true), name);
                    }
                    return null;
                };
    }

    private UnfitException lacking(String what, String advice) {
        return new UnfitException(unknown == Unknown.REFUSED_WITH_ADVICE ? what + " any more: " + advice : what);
    }

    /** Reads past a collection or a map that is not null. */
    interface Containers {
        void skip(Shape container, Decoder<?> element, Codec.Source in) throws IOException;
    }

    private static void skipElements(Shape container, Decoder<?> element, Codec.Source in) throws IOException {
        in.in().readBool();
        for (int left = in.in().readUInt32(); left > 0; left--) {
            element.read(in);
        }
    }

    /**
     * Reads past a value of any shape, and returns null if it was null or an empty {@code Optional}. Each value takes at least a byte, so
     * the time is bounded by the input.
     */
    static Decoder<?> skipping(Shape written, Containers containers) {
        Codec<?> scalar = written.kind() == Kind.SIMPLE ? Scalars.named(written.name()) : null;
        if (scalar != null && !written.name().startsWith(Scalars.SIZED)) {
            return scalar;
        } else if (written.kind() == Kind.GENERIC && written.parts().isEmpty()) {
            throw new UnfitException(written + " has no type arguments");
        }
        List<Decoder<?>> parts = new ArrayList<>();
        written.parts().forEach(part -> parts.add(skipping(part, containers)));
        Decoder<?> allParts = in -> {
            for (Decoder<?> part : parts) {
                part.read(in);
            }
            return written;
        };
        return in -> {
            if (!in.in().readBool()) {
                return null;
            } else if (written.kind() == Kind.SIMPLE || written.kind() == Kind.ENUM) {
                return in.in().readString();
            } else if (written.kind() == Kind.SEALED) {
                return parts.get(in.in().readUInt32()).read(in);
            } else if (written.kind() != Kind.GENERIC) {
                return allParts.read(in);
            } else if (written.name().equals(OptionalCodec.NAME)) {
                return parts.size() == 1 ? parts.getFirst().read(in) : allParts.read(in);
            }
            containers.skip(written, allParts, in);
            return written;
        };
    }

    private static UnfitException changed(Shape written, String present) {
        return new UnfitException("it was " + written.withoutConstants() + ", and is " + present
                + " now: keep the type, rename it with @KnownAs, or convert it with @ConvertedBy");
    }
}
