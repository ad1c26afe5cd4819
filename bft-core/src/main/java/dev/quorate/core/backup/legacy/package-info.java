/**
 * The guard for logs of release 0.2, whose calls may have another effect today: see docs/operate/earlier-versions.md.
 */
package dev.quorate.core.backup.legacy;
