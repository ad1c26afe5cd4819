/** The formats of keyed calls, and the outcomes that a map keeps for them. */
package dev.quorate.core.keyed;
