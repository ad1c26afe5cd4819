/** The sample: a replicated key-value store, its client and its command line. */
@NullMarked
package dev.quorate.sample.kv;

import org.jspecify.annotations.NullMarked;
