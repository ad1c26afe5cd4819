/**
 * Reads what only earlier releases wrote, when a store opens: see docs/storage-format.md. The rules of the protocols do not
 * depend on anything here.
 */
package dev.quorate.core.legacy;
