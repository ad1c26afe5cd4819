/**
 * The clients of a run: what they ask for, and their driver in virtual time.
 *
 * <p>API level: internal.
 */
package dev.quorate.simulator.node.client;
