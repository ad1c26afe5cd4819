/**
 * The commands that take, check and restore backups, and verify stores.
 *
 * <p>API level: internal.
 */
package dev.quorate.operator.backup;
