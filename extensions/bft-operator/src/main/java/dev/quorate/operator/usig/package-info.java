/** The commands that enrol and check the USIGs of MinBFT. */
package dev.quorate.operator.usig;
