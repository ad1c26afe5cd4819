/** Decides how long a view lasts, and how long a replica waits before it rejoins or reports a stall. */
package dev.quorate.core.smr.policy.timeout;
