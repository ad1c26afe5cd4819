package dev.quorate.objects;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * A method of a replicated interface that changes nothing. In a cluster with {@code fastReads} the replicas answer it at once,
 * without ordering it: one round trip instead of three phases. Linearizable either way.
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
 * <p>A method that changes something in spite of its annotation lets the replicas' states diverge in a cluster with {@code
 * fastReads}. A simulation finds it.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface ReadOnly {}
