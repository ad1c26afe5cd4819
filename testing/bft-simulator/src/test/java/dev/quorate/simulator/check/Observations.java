package dev.quorate.simulator.check;

import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.Operation;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.core.smr.ViewPatience;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.simulator.observation.Checker;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.OperationsDigest;
import dev.quorate.simulator.observation.Violation;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Observations in few words. All clients use session 1; a request's operation is its name unless said otherwise. */
final class Observations {
    private Observations() {}

    static Bytes bytes(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    static RequestId request(int client, long number) {
        return new RequestId(new ClientId(client), 1, number);
    }

    static Observation.Executed executed(int replica, long s, RequestId... requests) {
        List<Operation> operations = Arrays.stream(requests)
                .map(r -> Operation.of(r.client(), new SequenceNumber(s), bytes(r.toString()), CallRules.newest()))
                .toList();
        return new Observation.Executed(
                s, new ReplicaId(replica), new SequenceNumber(s), List.of(requests), OperationsDigest.of(operations));
    }

    static Observation.Executed executedOther(int replica, long s, String operation, RequestId request) {
        Operation altered = Operation.of(request.client(), new SequenceNumber(s), bytes(operation), CallRules.newest());
        return new Observation.Executed(
                s,
                new ReplicaId(replica),
                new SequenceNumber(s),
                List.of(request),
                OperationsDigest.of(List.of(altered)));
    }

    static Observation restarted(int replica) {
        return new Observation.Restarted(0, new ReplicaId(replica), true);
    }

    static Observation checkpoint(int replica, long s, String state) {
        return new Observation.CheckpointTaken(
                s, new ReplicaId(replica), new SequenceNumber(s), Digest.sha256(bytes(state)));
    }

    static Observation submitted(RequestId request) {
        return new Observation.Submitted(0, request, bytes(request.toString()));
    }

    /** An invocation of the operation that becomes {@code request}; its ticket is 100 more than the number. */
    static Observation invoked(RequestId request) {
        return new Observation.Invoked(0, request.client(), 1, request.number() + 100, bytes(request.toString()));
    }

    static Observation completed(RequestId request) {
        return completed(request, Result.ok(bytes("done")));
    }

    static Observation completed(RequestId request, Result result) {
        return new Observation.Completed(9, request.client(), 1, request.number() + 100, result, Optional.of(request));
    }

    static Observation gaveUp(RequestId request) {
        return new Observation.GaveUp(9, request.client(), 1, request.number() + 100);
    }

    static Observation status(int replica, long ordered, long executed, long stable, int pending, int log) {
        return status(replica, 0, ordered, executed, stable, pending, log, 0, 0);
    }

    /** How many bytes a replica holds that stands at the stable checkpoint {@code stable}. */
    static Observation held(long view, long stable, long pendingBytes, long logBytes) {
        return status(0, view, stable, stable, stable, 0, 0, pendingBytes, logBytes);
    }

    private static Observation status(
            int replica,
            long view,
            long ordered,
            long executed,
            long stable,
            int pending,
            int log,
            long pendingBytes,
            long logBytes) {
        return new Observation.StatusSampled(
                7,
                new ReplicaId(replica),
                new ProtocolStatus(
                        new View(view),
                        new ReplicaId(0),
                        new SequenceNumber(ordered),
                        new SequenceNumber(executed),
                        new SequenceNumber(stable),
                        pending,
                        pending > 0,
                        log,
                        pendingBytes,
                        logBytes,
                        0,
                        ViewPatience.NONE,
                        Optional.empty()));
    }

    /** What the checker says first, if anything, including at the end. */
    static Optional<Violation> run(Checker checker, Observation... run) {
        for (Observation observation : run) {
            Optional<Violation> violation = checker.observe(observation);
            if (violation.isPresent()) {
                return violation;
            }
        }
        return checker.finish();
    }
}
