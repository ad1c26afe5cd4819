/**
 * The commands that change a running cluster, and collect the signatures for that.
 *
 * <p>API level: internal.
 */
package dev.quorate.operator.change;
