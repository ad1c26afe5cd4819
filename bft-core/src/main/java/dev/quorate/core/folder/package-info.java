/** Writes the files of a cluster's directory. */
package dev.quorate.core.folder;
