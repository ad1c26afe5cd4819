package dev.quorate.core.smr.policy.pacing;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.message.Request;
import dev.quorate.core.smr.execution.ChangeKind;
import dev.quorate.core.wire.Verified;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Verifies reconfigurations before they are ordered. That is costly and happens on the protocol's thread, so each client gets one
 * verification in a status interval. Forwarded requests are exempt, or a client could make the primary refuse what its backups wait for.
 */
public final class ChangeVerifier {
    private record Verdict(Request change, ChangeKind kind) {}

    private final ClusterConfig config;
    private final Map<ClientId, Verdict> verdicts = new TreeMap<>();

    public ChangeVerifier(ClusterConfig config) {
        this.config = config;
    }

    /** Empty if the client has had its turn. It will repeat the request. */
    public Optional<ChangeKind> kindOf(Verified<Request> request) {
        Request change = request.message();
        if (request.isForwarded()) {
            return Optional.of(ChangeKind.of(change, config));
        }
        Verdict verdict =
                verdicts.computeIfAbsent(change.client(), first -> new Verdict(change, ChangeKind.of(change, config)));
        return verdict.change.equals(change) ? Optional.of(verdict.kind) : Optional.empty();
    }

    /** A status interval has passed. */
    public void onTick() {
        verdicts.clear();
    }
}
