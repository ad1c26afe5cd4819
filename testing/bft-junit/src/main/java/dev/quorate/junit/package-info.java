/** Runs real replicas of a service in a test's process: see {@link dev.quorate.junit.TestCluster}. */
@NullMarked
package dev.quorate.junit;

import org.jspecify.annotations.NullMarked;
