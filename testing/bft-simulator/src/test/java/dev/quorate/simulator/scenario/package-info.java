/**
 * Scripted runs, in which a test controls messages, delays and crashes to stage histories that random runs would not find.
 */
package dev.quorate.simulator.scenario;
