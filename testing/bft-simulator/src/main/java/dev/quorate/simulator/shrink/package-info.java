/** Reduces a failing run to the faults that it needs. */
package dev.quorate.simulator.shrink;
