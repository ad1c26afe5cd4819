/**
 * Decides whom a replica or client asks for the batches and the parts of a state that it lacks.
 *
 * <p>API level: internal.
 */
package dev.quorate.core.smr.fetch;
