package dev.quorate.objects.evolution;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks an element that was added in a service version. While an earlier version is in effect, replicas behave exactly as if the
 * element did not exist, so old and new code can run side by side.
 *
 * <ul>
 *   <li>A method of a replicated interface: its calls are refused until then.
 *   <li>A plain field: it is omitted from snapshots until then, and has its initial value when the migration to its version
 *       begins.
 *   <li>A stored collection or {@code StoredTimers}: it stays empty and drops writes until then. A replica refuses a state in which
 *       it has already been written, as releases up to 1.0 allowed: remove the annotation then.
 *   <li>A record component: replicas do not store or return it until then, and read it as its default. So it must be an {@code Optional},
 *       or the record needs a constructor without it. A call whose arguments have another value there is refused until then.
 *   <li>An enum constant, or a permitted type of a sealed interface: a call that takes, stores or returns it is refused until then.
 *   <li>An exception class: it counts as undeclared until then.
 *   <li>A new object needs the annotation on all methods of its interface. It and its stored collections exist from the first of
 *       their versions on.
 * </ul>
 *
 * <p>A service is refused unless its {@code serviceVersions} reach every mark. Keep the annotations in types permanently, because they determine how calls are encoded.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.FIELD, ElementType.TYPE})
public @interface SinceVersion {
    /** Returns the first service version that has the annotated element. */
    int value();
}
