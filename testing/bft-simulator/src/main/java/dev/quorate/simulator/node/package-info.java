/** The replicas of a run: hosts of production's driver, with virtual disks, lanes and clocks. */
package dev.quorate.simulator.node;
