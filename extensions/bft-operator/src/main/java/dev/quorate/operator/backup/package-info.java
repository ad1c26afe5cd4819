/** The commands that take, check and restore backups, and verify stores. */
package dev.quorate.operator.backup;
