/** Judges the backups of a restore or a recovery, and derives the configuration of a restored cluster. */
package dev.quorate.core.restore;
