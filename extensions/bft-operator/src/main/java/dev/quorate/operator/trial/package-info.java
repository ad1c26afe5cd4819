/** Runs all processes of a cluster on this machine. */
package dev.quorate.operator.trial;
