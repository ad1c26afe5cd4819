/**
 * The commands with which operators set up, watch and change a cluster, whatever its service is.
 *
 * <p>API level: internal, except for {@link dev.quorate.operator.OperatorCommand}, which is stable.
 */
package dev.quorate.operator;
