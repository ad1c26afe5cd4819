package dev.quorate.objects;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks code whose effects stay at one replica, such as a method that reads the clock for a metric. The check of a service's code
 * skips it and all that it calls, so keep the service's own work outside. {@link ObjectSimulation} still compares results and states.
 *
 * <p>A byte-level service may use it too, or an annotation of its own with this name and retention.
 *
 * <p>On a record or its canonical constructor, it also makes replicas refuse any call whose components that constructor changes.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.CONSTRUCTOR, ElementType.TYPE})
public @interface LocalEffectsOnly {}
