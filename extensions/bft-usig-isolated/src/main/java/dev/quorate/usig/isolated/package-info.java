/**
 * An example of a custom USIG, which runs in a separate process. The key and the counter are outside the replica's address space,
 * behind a Unix domain socket with a tiny protocol ({@link dev.quorate.usig.isolated.Wire}).
 *
 * <p><b>What it protects against.</b> If it runs as a different user than the replica, sharing only the socket through a group, a
 * compromised replica can ask for counters like any replica, but can neither read the key nor make the counter repeat, skip or go
 * back. Nor can it rejoin with a key of its own: the USIG's first key vouches for those of later generations. If it runs as the
 * same user, which is convenient for experiments, it protects against mistakes that expose the replica's memory, but not against
 * code that runs as that user, which can read the key file.
 *
 * <p><b>What it does not protect against.</b> An attacker who is root or the USIG's user, or a rollback of the whole directory
 * that the replica's log does not reveal. These call for a hardware counter.
 */
package dev.quorate.usig.isolated;
