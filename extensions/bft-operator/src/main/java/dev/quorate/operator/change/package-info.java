/** The commands that change a running cluster, and collect the signatures for that. */
package dev.quorate.operator.change;
