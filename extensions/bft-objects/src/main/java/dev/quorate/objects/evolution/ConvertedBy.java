package dev.quorate.objects.evolution;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.function.Function;

/**
 * Specifies how to convert values that were stored, or are still sent, with an earlier type. It applies to a record component, a
 * parameter, a field, or every use of a record, an enum or a sealed interface. On a field that holds a collection, it applies to
 * the elements, or to the values of a map.
 *
 * <pre>{@code
 * record Order(String to, @ConvertedBy(FromCents.class) Money amount) {}
 *
 * static final class FromCents implements Function<Long, Money> {
 *     public Money apply(Long cents) {
 *         return new Money(cents, "EUR");
 *     }
 * }
 * }</pre>
 *
 * <p>A converter must be deterministic, and accept every value that may have been stored. It is not called for null.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.FIELD, ElementType.RECORD_COMPONENT, ElementType.PARAMETER})
public @interface ConvertedBy {
    /**
     * Returns one converter class for each earlier type. It must implement {@code Function<Earlier, Present>} directly, and have
     * a no-argument constructor.
     */
    Class<? extends Function<?, ?>>[] value();
}
