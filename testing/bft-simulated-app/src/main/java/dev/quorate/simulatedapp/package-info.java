/**
 * An application that the simulator runs: production's object clients and Toolbox, on virtual time. It checks what their guides promise.
 *
 * <p>API level: internal.
 */
package dev.quorate.simulatedapp;
