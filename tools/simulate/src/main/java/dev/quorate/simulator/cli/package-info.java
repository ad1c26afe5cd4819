/**
 * The command line of the simulator.
 *
 * <p>API level: internal.
 */
package dev.quorate.simulator.cli;
