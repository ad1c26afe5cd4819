/**
 * Measurements with JMH: {@code mvn -pl benchmark -am -DskipTests package}, then {@code java -jar
 * tools/benchmark/target/benchmarks.jar}.
 *
 * <p>API level: internal.
 */
package dev.quorate.benchmark;
