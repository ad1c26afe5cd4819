package dev.quorate.transport.channel;

import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.runtime.ReplicaNames;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** One member's dialers, one for each replica that it dials. Thread-safe. */
public record Dialers(List<Dialer> all) {
    public static final Dialers NONE = new Dialers(List.of());

    /**
     * The dialers for another epoch. Keeps those whose replica has not moved, and closes the others. Returns at once.
     *
     * @param dials creates a dialer
     */
    public Dialers goOn(ChannelSetup setup, List<ReplicaInfo> replicas, Function<ReplicaInfo, Dialer> dials) {
        List<Dialer> left = new ArrayList<>(all);
        List<Dialer> next = new ArrayList<>();
        for (ReplicaInfo replica : replicas) {
            Optional<Dialer> same =
                    left.stream().filter(dialer -> dialer.leadsTo(replica)).findFirst();
            Dialer dialer = same.orElseGet(() -> dials.apply(replica));
            next.add(dialer);
            if (left.remove(dialer)) {
                dialer.goOn(setup, replica);
            } else {
                dialer.start();
            }
        }
        left.forEach(Dialer::close);
        return new Dialers(List.copyOf(next));
    }

    public void pause() {
        all.forEach(Dialer::pause);
    }

    public void close() {
        all.forEach(Dialer::close);
    }

    /**
     * The replicas that refuse this client or that it refuses, by reason; empty if there are none. A faulty replica may
     * refuse a client for no reason, so this explains a failure but is not one itself.
     */
    public Optional<String> refusals() {
        Map<String, List<ReplicaInfo>> byReason = new LinkedHashMap<>();
        for (Dialer dialer : all) {
            dialer.refusal()
                    .ifPresent(why -> byReason.computeIfAbsent(why, reason -> new ArrayList<>())
                            .add(dialer.target()));
        }
        return byReason.entrySet().stream()
                .map(entry -> names(entry.getValue()) + ": " + entry.getKey())
                .reduce((one, other) -> one + "; " + other);
    }

    /** Why this side has no connection to one replica, if either end refuses the other. */
    public Optional<String> refusal(ReplicaId replica) {
        return all.stream()
                .filter(dialer -> dialer.target().id().equals(replica))
                .findFirst()
                .flatMap(Dialer::refusal);
    }

    /** Returns how many replicas currently refuse this client's key. */
    public int keyRefusals() {
        return (int) all.stream().filter(Dialer::isKeyRefused).count();
    }

    private static String names(List<ReplicaInfo> replicas) {
        return replicas.stream().map(ReplicaNames::of).collect(Collectors.joining(", "));
    }
}
