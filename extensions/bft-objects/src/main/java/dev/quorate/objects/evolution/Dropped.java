package dev.quorate.objects.evolution;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Names the components that a record no longer has, or the plain fields that an object's class no longer has. Their values are
 * discarded on reading. Without this annotation, such a version is refused, because it would lose data.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Dropped {
    /** Returns the stored names of the dropped components or fields. */
    String[] value();
}
