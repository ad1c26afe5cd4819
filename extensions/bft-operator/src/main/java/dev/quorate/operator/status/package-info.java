/** The commands that show how a running cluster is doing. */
package dev.quorate.operator.status;
