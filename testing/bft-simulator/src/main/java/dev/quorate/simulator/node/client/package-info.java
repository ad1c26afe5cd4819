/** The clients of a run: what they ask for, and their driver in virtual time. */
package dev.quorate.simulator.node.client;
