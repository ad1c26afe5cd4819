/**
 * What happens in a run, one record for each event: for the digest, for people, and for whoever wants to listen.
 *
 * <p>API level: internal.
 */
package dev.quorate.simulator.journal;
