/**
 * The application benchmark, {@code tools/benchmark/tpcc}. It is derived from TPC-C, revision 5.11, whose clause numbers the comments cite.
 * It has no think times, no deferred deliveries and no audit, so <b>its results are not comparable with official TPC-C results</b>.
 */
package dev.quorate.benchmark.tpcc;
