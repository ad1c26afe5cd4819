/** Turns a run's journal into a trace. */
package dev.quorate.simulator.trace;
