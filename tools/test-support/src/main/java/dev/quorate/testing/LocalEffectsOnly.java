package dev.quorate.testing;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/** Exempts a test's service that blocks or lies on purpose from the service check, which knows this annotation by its name. */
@Retention(RetentionPolicy.RUNTIME)
public @interface LocalEffectsOnly {}
