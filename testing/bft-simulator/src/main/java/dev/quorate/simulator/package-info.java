/**
 * The deterministic simulator: a whole cluster in one thread on virtual time, from one seed.
 *
 * <p>API level: stable.
 */
package dev.quorate.simulator;
