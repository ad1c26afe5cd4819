/** The deterministic simulator: a whole cluster in one thread on virtual time, from one seed. */
@NullMarked
package dev.quorate.simulator;

import org.jspecify.annotations.NullMarked;
