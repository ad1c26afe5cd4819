/**
 * Finds behaviour of a user's service that differs between machines, which replicas in one JVM cannot show.
 *
 * <p>A {@code Recording} holds the calls of one run. {@code Replayer} repeats them on a single service, and then fires its pending
 * timers. {@code Comparison} has child JVMs do the same, each as another {@code Machine} and with an {@code ObjectCopy} of the
 * service's factory.
 */
package dev.quorate.simulator.determinism;
