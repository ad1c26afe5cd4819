/** Operator commands that create, monitor and reconfigure clusters of any service. */
@NullMarked
package dev.quorate.operator;

import org.jspecify.annotations.NullMarked;
