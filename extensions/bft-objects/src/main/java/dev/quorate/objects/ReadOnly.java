package dev.quorate.objects;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a method of a replicated interface that changes nothing. In a cluster with {@code fastReads} the replicas answer it
 * directly, without ordering it: one round trip instead of three phases. The call is linearizable either way.
 *
 * <pre>{@code
 * public interface Accounts {
 *     long deposit(String account, long cents);
 *
 *     @ReadOnly
 *     long balance(String account);
 * }
 * }</pre>
 *
 * <p>A call that changes a field despite this annotation is refused, and changes nothing. A metric belongs in a {@code transient}
 * field.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface ReadOnly {}
