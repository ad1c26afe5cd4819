/**
 * The command that runs a replica.
 *
 * <p>API level: internal.
 */
package dev.quorate.operator.replica;
