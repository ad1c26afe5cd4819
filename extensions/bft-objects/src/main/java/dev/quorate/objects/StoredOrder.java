package dev.quorate.objects;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * States that Quorate's order is meant where it may differ from Java's. Without this annotation, such a service is refused when it
 * is created. It changes no stored data and no call, so it needs no new service version.
 *
 * <ul>
 *   <li>On the field of a stored collection: enums in its keys sort by their stored names, and records component by component,
 *       whatever their {@code compareTo} says. That order decides which keys a {@link Span} contains.
 *   <li>On a method of a replicated interface: a {@link java.util.Collection} in its result or exceptions is sorted by the encoding
 *       of its elements, unless it has an order that Quorate recognises.
 * </ul>
 *
 * <pre>{@code
 * @StoredOrder
 * private final StoredMap<Status, Long> counts = new StoredMap<>();
 * }</pre>
 *
 * @since 2.0
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.METHOD})
public @interface StoredOrder {}
