package dev.quorate.objects.evolution;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a record's constructor as one that gives defaults to the components that an earlier client does not send. The replicas
 * run it, so it must be deterministic. A constructor that only passes on constants and simple values needs no annotation.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.CONSTRUCTOR)
public @interface Defaults {}
