/**
 * The commands that show how a running cluster is doing.
 *
 * <p>API level: internal.
 */
package dev.quorate.operator.status;
