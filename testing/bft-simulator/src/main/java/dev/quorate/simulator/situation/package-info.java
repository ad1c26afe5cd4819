/** The rare situations that a campaign has to reach, and how a run detects them. */
package dev.quorate.simulator.situation;
