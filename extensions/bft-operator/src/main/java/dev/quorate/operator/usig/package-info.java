/**
 * The commands that enrol and check the trusted counters of MinBFT.
 *
 * <p>API level: internal.
 */
package dev.quorate.operator.usig;
