/** Ways to compute SHA-256 in parts. */
package dev.quorate.crypto.hash;
