/** Moves from view to view when enough replicas ask for it. */
package dev.quorate.core.smr.view;
