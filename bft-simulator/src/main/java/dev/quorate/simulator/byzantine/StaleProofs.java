package dev.quorate.simulator.byzantine;

import dev.quorate.core.ProofQuery;
import dev.quorate.core.message.FetchProof;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.ProofReply;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Verified;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Answers a request for a proof at once, with the first proof that it has made for the same query. That is valid, but old. */
public final class StaleProofs implements Behaviour {
    /** Looked up only, never iterated over. */
    private final Map<RequestId, ProofQuery> queries = new HashMap<>();

    /** Looked up only, never iterated over. */
    private final Map<ProofQuery, Result> first = new HashMap<>();

    @Override
    public List<Outgoing> send(Outgoing original, Adversary adversary) {
        original.as(ProofReply.class)
                .filter(reply -> queries.containsKey(reply.fetch()))
                .ifPresent(reply -> first.putIfAbsent(queries.remove(reply.fetch()), reply.result()));
        return List.of(original);
    }

    @Override
    public List<Outgoing> received(Verified<? extends Message> message, Adversary adversary) {
        if (!(message.message() instanceof FetchProof fetch)) {
            return List.of();
        }
        queries.put(fetch.id(), fetch.query());
        return Stream.ofNullable(first.get(fetch.query()))
                .map(old -> adversary.sealer().seal(new ProofReply(adversary.self(), fetch.id(), old)))
                .map(reply -> Outgoing.of(new Peer.OfClient(fetch.client()), reply))
                .toList();
    }
}
