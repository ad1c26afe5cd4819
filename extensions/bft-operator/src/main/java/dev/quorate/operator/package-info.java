/** Operator commands that create, monitor and reconfigure clusters of any service. */
package dev.quorate.operator;
