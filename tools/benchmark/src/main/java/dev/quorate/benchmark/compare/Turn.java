package dev.quorate.benchmark.compare;

import java.util.List;

/**
 * The figures of one contender under one load, in one round.
 *
 * @param cpuMicros for a call, at the busiest member
 * @param totalCpuMicros the same at all members together
 * @param syncs for a call, at each member
 */
record Turn(double callsPerSecond, double p50Millis, double cpuMicros, double totalCpuMicros, List<Double> syncs) {}
