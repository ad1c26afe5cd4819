/**
 * Operator commands that create, monitor and reconfigure clusters of any service.
 *
 * <p>API level: internal, except for {@link dev.quorate.operator.OperatorCommand}, which is stable.
 */
package dev.quorate.operator;
