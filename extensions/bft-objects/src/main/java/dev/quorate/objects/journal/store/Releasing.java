package dev.quorate.objects.journal.store;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a method that returns true if it has given back what an earlier call took. Such a call needs no space in the journal,
 * because the earlier calls bound their number. The method must change only stored collections.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Releasing {}
