/**
 * Estimates what a link has lost and how fast it is, and decides whom a replica or client asks for what it lacks.
 */
package dev.quorate.core.smr.policy.link;
