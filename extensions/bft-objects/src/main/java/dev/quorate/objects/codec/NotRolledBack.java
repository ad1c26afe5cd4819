package dev.quorate.objects.codec;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * A method whose changes to plain fields stay if it throws, as they did in the epochs version. The library's own objects of that release
 * need this to replay its logs with the same results.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface NotRolledBack {}
