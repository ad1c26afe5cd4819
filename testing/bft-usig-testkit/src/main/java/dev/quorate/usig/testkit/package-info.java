/**
 * The contract of a USIG as tests. To run them all on your implementation, extend
 * {@link dev.quorate.usig.testkit.UsigContract} and supply the provider.
 */
@NullMarked
package dev.quorate.usig.testkit;

import org.jspecify.annotations.NullMarked;
