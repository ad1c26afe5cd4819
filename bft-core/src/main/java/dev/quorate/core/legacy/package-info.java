/**
 * What only the stores of earlier releases need: see docs/internals/storage-format.md. Only the runtime uses this package, when it opens a
 * store and puts a replica together. The rules of the protocols do not depend on anything here.
 */
package dev.quorate.core.legacy;
