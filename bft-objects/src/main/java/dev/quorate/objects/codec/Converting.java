package dev.quorate.objects.codec;

import dev.quorate.objects.evolution.ConvertedBy;
import java.io.IOException;
import java.lang.invoke.MethodType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.List;
import java.util.function.Function;

/** A codec with the converters that {@link ConvertedBy} names. Only {@link Evolution} uses them. */
record Converting(Codec<Object> codec, List<Converter> converters) implements Wrapper<Object> {
    /** Makes a present value from one of the {@code earlier} type. */
    record Converter(Codec<Object> earlier, Function<Object, Object> function) {
        /** @param codecs gives the codec of the earlier type */
        static Converter of(Class<?> type, Type present, Function<Type, Codec<Object>> codecs) {
            for (Type each : type.getGenericInterfaces()) {
                if (each instanceof ParameterizedType function
                        && function.getRawType() == Function.class
                        && function.getActualTypeArguments()[1].equals(boxed(present))) {
                    return new Converter(codecs.apply(function.getActualTypeArguments()[0]), create(type));
                }
            }
            throw new UnfitException("the converter " + type.getSimpleName() + " has to implement Function<Earlier, "
                    + boxed(present).getTypeName() + ">");
        }

        private static Type boxed(Type type) {
            return type instanceof Class<?> simple
                    ? MethodType.methodType(simple).wrap().returnType()
                    : type;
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
}
