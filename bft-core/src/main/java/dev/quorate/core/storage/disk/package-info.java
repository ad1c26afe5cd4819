/**
 * The file system operations that a store needs, abstracted so that they can be simulated.
 *
 * <p>API level: stable.
 */
package dev.quorate.core.storage.disk;
