/**
 * Runs the state machines by turning inputs into events and applying the resulting effects. Production, the simulator
 * and tests all use these classes, which leave threads and clocks to a {@link dev.quorate.core.driver.Host} or a
 * {@link dev.quorate.core.driver.ClientHost}.
 */
package dev.quorate.core.driver;
