/**
 * Measures durable writes of the sample store beside etcd ({@code compare-etcd}) or another build ({@code compare-cost}).
 */
package dev.quorate.benchmark.compare;
