/** Runs real replicas of a service in a test's process: see {@link dev.quorate.junit.TestCluster}. */
package dev.quorate.junit;
