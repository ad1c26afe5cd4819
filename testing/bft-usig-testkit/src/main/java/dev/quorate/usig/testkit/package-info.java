/**
 * The contract of a USIG as tests. To run them all on your implementation, extend
 * {@link dev.quorate.usig.testkit.UsigContract} and supply the provider.
 */
package dev.quorate.usig.testkit;
