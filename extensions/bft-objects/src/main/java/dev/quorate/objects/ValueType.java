package dev.quorate.objects;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;

/**
 * Captures a generic value type for {@link Entries}, which a {@code Class} cannot express: {@code new ValueType<List<String>>()
 * {}}.
 */
public abstract class ValueType<V> {
    protected ValueType() {}

    final Type type() {
        if (getClass().getGenericSuperclass() instanceof ParameterizedType generic
                && generic.getRawType() == ValueType.class) {
            return generic.getActualTypeArguments()[0];
        }
        throw new UnfitException("a ValueType needs its type argument, as in new ValueType<List<String>>() {}");
    }
}
