package dev.quorate.objects.codec;

import dev.quorate.objects.UnfitException;
import dev.quorate.objects.evolution.ConvertedBy;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** A codec with the converters that {@link ConvertedBy} names. Only {@link Evolution} uses them. */
record Converting(Codec<Object> codec, List<Converter> converters) implements Wrapper<Object> {
    Converting {
        for (Converter converter : converters) {
            if (isSame(converter.earlier().shape(), codec)) {
                throw new UnfitException("its converter takes the type that it returns, so no value shows whether it"
                        + " is converted: convert to another type, such as a record");
            }
        }
    }

    private static boolean isSame(String shape, Codec<?> codec) {
        return Shape.boxed(shape).equals(Shape.boxed(codec.shape()));
    }

    /**
     * Converts values of another version; empty if they need no converter, or none takes them. A converter for exactly their type
     * comes first. Otherwise there must be only one way to read them, because a guess could convert a value twice, or not at all.
     */
    Optional<Decoder<?>> decoder(Shape written, Evolution strict) {
        String shape = written.withoutConstants().toString();
        if (isSame(shape, codec)) {
            return Optional.empty();
        }
        List<Decoder<?>> ways = new ArrayList<>();
        for (Converter converter : converters) {
            if (isSame(shape, converter.earlier())) {
                return Optional.of(converter.after(strict.decoder(written, converter.earlier())));
            }
            strict.attempt(written, converter.earlier()).map(converter::after).ifPresent(ways::add);
        }
        if (ways.size() > 1
                || (ways.size() == 1 && strict.attempt(written, codec).isPresent())) {
            throw new UnfitException(shape + " can be read in several ways: add a converter from exactly this type");
        }
        return ways.stream().findFirst();
    }

    /** Throws an {@link UnfitException} if a client that lacks these converters would take an earlier value for a present one. */
    void requireNoticeable() {
        for (Converter converter : converters) {
            if (Evolution.LENIENT.attempt(Shape.of(converter.earlier()), codec).isPresent()) {
                throw new UnfitException("watches and proofs would show earlier values unconverted: make the values"
                        + " a record, and put @ConvertedBy on that record");
            }
        }
    }

    /** Makes a present value from one of the {@code earlier} type. */
    record Converter(Codec<Object> earlier, Function<Object, Object> function) {
        /** @param codecs gives the codec of the earlier type */
        static Converter of(Class<?> type, Type present, Function<Type, Codec<Object>> codecs) {
            for (Type each : type.getGenericInterfaces()) {
                if (each instanceof ParameterizedType function
                        && function.getRawType() == Function.class
                        && function.getActualTypeArguments()[1].equals(Codecs.boxed(present))) {
                    return new Converter(codecs.apply(function.getActualTypeArguments()[0]), create(type));
                }
            }
            throw new UnfitException("the converter " + type.getSimpleName() + " has to implement Function<Earlier, "
                    + Codecs.boxed(present).getTypeName() + ">");
        }

        private Decoder<?> after(Decoder<Object> decoder) {
            return in -> {
                Object value = decoder.read(in);
                return value == null ? null : function.apply(value);
            };
        }

        @SuppressWarnings("unchecked") // It gets values of its first type argument only.
        private static Function<Object, Object> create(Class<?> type) {
            try {
                return (Function<Object, Object>)
                        Access.open(type.getDeclaredConstructor()).newInstance();
            } catch (ReflectiveOperationException e) {
                throw new UnfitException("the converter " + type.getSimpleName()
                        + " cannot be created: make it a static class with a constructor without parameters");
            }
        }
    }

    @Override
    public Object read(Source in) throws IOException {
        return codec.read(in);
    }

    @Override
    public Fidelity fidelity() {
        return codec.fidelity();
    }
}
