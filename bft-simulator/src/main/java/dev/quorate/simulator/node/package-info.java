/**
 * The replicas of a run: drivers of the production state machines in virtual time, with virtual disks, service
 * threads, timers and clocks.
 *
 * <p>API level: internal.
 */
package dev.quorate.simulator.node;
