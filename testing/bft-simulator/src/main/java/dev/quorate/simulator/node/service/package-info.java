/** Wrappers that give the service of a run a map, a large state, large results or mistakes. */
package dev.quorate.simulator.node.service;
