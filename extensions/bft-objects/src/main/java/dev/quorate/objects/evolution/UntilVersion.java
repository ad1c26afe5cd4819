package dev.quorate.objects.evolution;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Ends a {@code StoredIndex}. From this service version on, its queries are refused, no write updates it, and it erases itself in steps. The
 * field can be deleted once {@code status} no longer mentions it, and each replica has written a checkpoint since.
 *
 * @since 3.0
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.FIELD)
public @interface UntilVersion {
    /** Returns the first service version that lacks the index. */
    int value();
}
