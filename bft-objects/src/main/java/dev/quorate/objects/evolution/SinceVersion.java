package dev.quorate.objects.evolution;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * A method of a replicated interface that exists from a version of the service on. While an earlier version is in force, replicas
 * refuse its calls exactly as the code without this method does. So old and new code can run side by side.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface SinceVersion {
    /** The first version that has the method. */
    int value();
}
