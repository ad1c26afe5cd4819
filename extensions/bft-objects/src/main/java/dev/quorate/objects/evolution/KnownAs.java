package dev.quorate.objects.evolution;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Renames something in Java only: stores and calls keep its original name. It applies to a replicated interface, its methods and
 * exceptions, the fields of an object, records and their components, sealed interfaces, and enums and their constants.
 *
 * <pre>{@code
 * @KnownAs("deposit")
 * long payIn(String account, long cents);
 * }</pre>
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD, ElementType.FIELD, ElementType.RECORD_COMPONENT})
public @interface KnownAs {
    /** Returns the original name, a Java identifier. Keep it permanently, even through further renames. */
    String value();
}
