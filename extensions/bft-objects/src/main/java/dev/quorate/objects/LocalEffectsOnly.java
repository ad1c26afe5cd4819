package dev.quorate.objects;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks code that reads the machine's clock or randomness only for a log or a metric. {@link ObjectSimulation} then does not scan
 * it or the code it calls. The simulation still fails if a result or a state differs.
 *
 * <p>Without this annotation, such code fails the simulation. It causes only a warning if it also uses a logger, another library,
 * a {@code transient} field, or a static field that is not a constant.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.CONSTRUCTOR, ElementType.TYPE})
public @interface LocalEffectsOnly {}
