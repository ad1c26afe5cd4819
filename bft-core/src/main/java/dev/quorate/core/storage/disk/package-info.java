/** The file system operations that a store needs, abstracted so that they can be simulated. */
@NullMarked
package dev.quorate.core.storage.disk;

import org.jspecify.annotations.NullMarked;
