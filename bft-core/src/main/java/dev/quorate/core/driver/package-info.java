/**
 * Runs the state machines: turns what happens into events, and carries out their effects. Production, the simulator and tests all
 * run these classes. They start no thread and read no clock, but ask a {@link dev.quorate.core.driver.Host} or a
 * {@link dev.quorate.core.driver.ClientHost}.
 *
 * <p>API level: internal.
 */
package dev.quorate.core.driver;
