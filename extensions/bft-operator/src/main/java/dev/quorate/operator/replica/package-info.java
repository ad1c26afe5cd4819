/** The command that runs a replica. */
package dev.quorate.operator.replica;
