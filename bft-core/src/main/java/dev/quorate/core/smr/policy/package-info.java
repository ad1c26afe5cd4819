/**
 * Heuristics that decide when something happens, and never what a replica promises. A fault here can cost time or memory, or stop
 * a replica by throwing, but it cannot break agreement or lose a write. {@code PolicyBoundaryTest} enforces the boundary.
 */
package dev.quorate.core.smr.policy;
