/** The file system operations that a store needs, abstracted so that they can be simulated. */
package dev.quorate.core.storage.disk;
