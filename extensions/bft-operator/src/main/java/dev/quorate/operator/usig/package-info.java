/**
 * The commands that enrol and check the USIGs of MinBFT.
 *
 * <p>API level: internal.
 */
package dev.quorate.operator.usig;
