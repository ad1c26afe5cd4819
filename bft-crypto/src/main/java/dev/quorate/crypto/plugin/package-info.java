/** Finds plug-ins, and defines the one that speeds up signatures. */
package dev.quorate.crypto.plugin;
