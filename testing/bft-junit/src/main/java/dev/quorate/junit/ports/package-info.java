/** Reserves ports for tests, also against other builds. */
package dev.quorate.junit.ports;
