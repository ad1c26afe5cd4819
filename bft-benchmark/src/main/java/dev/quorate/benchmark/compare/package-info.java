/**
 * {@code bft-benchmark/compare-etcd}: measures durable writes of the sample store beside etcd.
 *
 * <p>API level: internal.
 */
package dev.quorate.benchmark.compare;
