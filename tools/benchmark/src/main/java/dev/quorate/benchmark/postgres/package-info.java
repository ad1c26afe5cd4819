/** Runs the PostgreSQL servers with which the benchmarks compare. */
package dev.quorate.benchmark.postgres;
