/** The vocabulary that nodes, faults and checkers share: what happened, where, and which invariant it violates. */
package dev.quorate.simulator.observation;
