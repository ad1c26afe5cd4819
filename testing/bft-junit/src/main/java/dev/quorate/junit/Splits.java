package dev.quorate.junit;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.Trouble;
import dev.quorate.core.runtime.ControlledReplica;
import dev.quorate.core.service.CallLog;
import dev.quorate.core.service.ServiceRunner;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Finds out that more than <i>f</i> replicas differ from the others, which no cluster repairs. Replicas compare their calls only once a
 * second, and a test may be over by then. So this reads their checksums directly.
 */
final class Splits {
    private Splits() {}

    /**
     * @param isInCalls whether the checksums of the batch at that position show it. Otherwise only the checkpoint does
     * @param witnesses the replicas that were running when it was found
     */
    record Split(
            String description,
            SequenceNumber at,
            boolean isInCalls,
            ClusterConfig config,
            List<ControlledReplica> witnesses) {
        /** Whether the cluster has left the epoch, as after a recovery, or a quorum agrees on the position. */
        boolean isOver(ClusterConfig now, List<ControlledReplica> replicas) {
            List<CallLog.Entry> calls = batches(replicas).get(at);
            return !now.clusterId().equals(config.clusterId())
                    || now.epoch().number() > config.epoch().number()
                    || replicas.stream()
                            .anyMatch(replica -> !at.isAfter(replica.status().stable()))
                    || (isInCalls
                            && calls != null
                            && calls.size() - outsideLargestGroup(calls) >= config.n() - config.f());
        }

        /** Every repair begins with the stop of a replica. */
        boolean isUntouched() {
            return witnesses.stream().allMatch(ControlledReplica::isRunning);
        }
    }

    /** The first split among running replicas. */
    static Optional<Split> among(List<ControlledReplica> replicas) {
        if (replicas.isEmpty()) {
            return Optional.empty();
        }
        ClusterConfig config = replicas.get(0).cluster();

        List<Trouble> stalls = replicas.stream()
                .flatMap(replica -> replica.status().trouble().stream())
                .filter(trouble -> trouble.kind() == Trouble.Kind.STATES_DIFFER)
                .toList();
        return batches(replicas).entrySet().stream()
                .filter(at -> outsideLargestGroup(at.getValue()) > config.f())
                .findFirst()
                .map(at -> new Split(
                        describe(at.getKey(), at.getValue(), replicas.get(0).runner()),
                        at.getKey(),
                        true,
                        config,
                        replicas))
                .or(() -> stalls.stream()
                        .skip(config.f())
                        .findFirst()
                        .map(stall -> new Split(
                                "their states differ at position "
                                        + stall.position().value(),
                                stall.position(),
                                false,
                                config,
                                replicas)));
    }

    /** Whether some replicas differ in a batch that others have yet to execute. */
    static boolean mayFollow(List<ControlledReplica> replicas) {
        return batches(replicas).values().stream()
                .anyMatch(same -> same.size() < replicas.size() && outsideLargestGroup(same) > 0);
    }

    private static SortedMap<SequenceNumber, List<CallLog.Entry>> batches(List<ControlledReplica> replicas) {
        SortedMap<SequenceNumber, List<CallLog.Entry>> batches = new TreeMap<>();
        for (ControlledReplica replica : replicas) {
            replica.runner()
                    .calls()
                    .after(SequenceNumber.ZERO)
                    .forEach((at, batch) -> batches.computeIfAbsent(at, any -> new ArrayList<>())
                            .add(batch));
        }
        return batches;
    }

    private static long outsideLargestGroup(List<CallLog.Entry> batches) {
        return batches.size()
                - Collections.max(batches.stream()
                        .collect(Collectors.groupingBy(CallLog.Entry::checksum, Collectors.counting()))
                        .values());
    }

    private static String describe(SequenceNumber at, List<CallLog.Entry> batches, ServiceRunner runner) {
        CallLog.Entry one = batches.get(0);
        return "their results or writes differ in "
                + firstDifference(batches, CallLog.Entry::calls)
                        .map(index -> one.call(at, index).toString())
                        .orElse("the batch at position " + at.value())
                + firstDifference(batches, CallLog.Entry::writes)
                        .map(one::key)
                        .map(key -> ", at the key " + runner.describeKey(key).orElseGet(key::toHex))
                        .orElse("");
    }

    /** An index into the checksums of the first batch. */
    private static Optional<Integer> firstDifference(
            List<CallLog.Entry> batches, Function<CallLog.Entry, List<Integer>> checksums) {
        List<List<Integer>> all = batches.stream().map(checksums).toList();
        return IntStream.range(0, all.get(0).size())
                .filter(i -> all.stream()
                        .anyMatch(other -> i >= other.size()
                                || !other.get(i).equals(all.get(0).get(i))))
                .boxed()
                .findFirst();
    }
}
