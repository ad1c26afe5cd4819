/** {@code tools/benchmark/breadth}, which compares common operations on one large table with PostgreSQL. */
package dev.quorate.benchmark.breadth;
