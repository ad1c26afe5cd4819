/** The services and programs that a run exercises. */
package dev.quorate.simulator.workload;
