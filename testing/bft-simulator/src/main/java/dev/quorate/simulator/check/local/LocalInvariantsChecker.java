package dev.quorate.simulator.check.local;

import dev.quorate.core.ClientId;
import dev.quorate.core.ReplicaId;
import dev.quorate.simulator.observation.Checker;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Violation;
import dev.quorate.simulator.observation.Words;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks the invariants of all correct replicas and clients. It has to see every correct replica of the run from its first start on:
 * some invariants depend on what the others have done.
 */
public final class LocalInvariantsChecker implements Checker {
    private final Facts facts;
    private final Map<ReplicaId, ReplicaMonitor> replicas = new HashMap<>();
    private final ClientInvariants clients;

    private Observation current;
    private Optional<Violation> found = Optional.empty();

    /** Everybody who is not among {@code correctClients} may have signed any request. */
    public LocalInvariantsChecker(Set<ClientId> correctClients) {
        this.facts = new Facts(correctClients);
        this.clients = new ClientInvariants(facts, this::breach);
    }

    @Override
    public Optional<Violation> observe(Observation observation) {
        current = observation;
        found = Optional.empty();
        if (observation instanceof Observation.Handled handled) {
            replicas.get(handled.replica()).handled(handled.event());
        } else if (observation instanceof Observation.Applied applied) {
            replicas.get(applied.replica()).applied(applied.effect());
        } else if (observation instanceof Observation.Stored stored) {
            replicas.get(stored.replica()).stored(stored.record());
        } else if (observation instanceof Observation.Kept kept
                && !kept.durable()
                && replicas.containsKey(kept.replica())) {
            replicas.get(kept.replica()).restarts.onUnsynced();
        } else if (observation instanceof Observation.Synced synced) {
            replicas.get(synced.replica()).restarts.onSynced();
        } else if (observation instanceof Observation.PowerLost lost) {
            replicas.get(lost.replica()).restarts.onPowerLost();
        } else if (observation instanceof Observation.ClientHandled handled) {
            clients.handled(handled);
        } else if (observation instanceof Observation.Submitted request) {
            facts.submitted(request.request(), request.operation());
        } else if (observation instanceof Observation.ClientFollowed followed) {
            clients.followed(followed);
        } else if (observation instanceof Observation.KeyShared shared) {
            facts.shareKey(shared.replica());
        } else if (observation instanceof Observation.Began began) {
            facts.addCorrect(began.replica());
            facts.began(began);
            replicas.computeIfAbsent(began.replica(), this::monitorOf).began(began);
        }
        return found;
    }

    private ReplicaMonitor monitorOf(ReplicaId machine) {
        return new ReplicaMonitor(facts, (invariant, what) -> breach(invariant, machine + " " + what));
    }

    private void breach(Invariant invariant, String what) {
        if (found.isEmpty()) {
            found = Optional.of(invariant.violated("At " + Words.at(current.atNanos()) + " " + what + "."));
        }
    }
}
