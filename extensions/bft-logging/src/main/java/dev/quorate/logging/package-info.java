/** Sets up Logback for a program that has the operator commands. */
package dev.quorate.logging;
