package dev.quorate.core.wire;

import static dev.quorate.core.wire.MessageCodec.number;
import static dev.quorate.core.wire.MessageCodec.own;
import static dev.quorate.core.wire.MessageCodec.share;

import dev.quorate.core.ClientId;
import dev.quorate.core.ProofQuery;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.FetchProof;
import dev.quorate.core.message.ProofReply;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.wire.proto.Wire;
import dev.quorate.crypto.Bytes;
import java.util.Optional;

/** FETCH-PROOF and PROOF-REPLY, to payloads and back. */
final class ProofCodec {
    private ProofCodec() {}

    static FetchProof fetch(int sender, Wire.FetchProof wire) {
        Optional<Bytes> to = Optional.of(own(wire.getTo())).filter(end -> !end.isEmpty());
        return new FetchProof(
                new RequestId(new ClientId(sender), number(wire.getSession()), number(wire.getNumber())),
                new ProofQuery(own(wire.getFrom()), to, wire.getLimit()),
                new SequenceNumber(number(wire.getNotBefore())),
                number(wire.getSinceEpoch()));
    }

    static ProofReply reply(int sender, Wire.ProofReply wire) {
        return new ProofReply(
                new ReplicaId(sender),
                new RequestId(new ClientId(wire.getClient()), number(wire.getSession()), number(wire.getNumber())),
                new Result(Result.Outcome.ofCode(wire.getOutcome()), own(wire.getValue())));
    }

    static Wire.FetchProof write(FetchProof fetch) {
        return Wire.FetchProof.newBuilder()
                .setSession(fetch.id().session())
                .setNumber(fetch.id().number())
                .setFrom(share(fetch.query().from()))
                .setTo(share(fetch.query().to().orElse(Bytes.EMPTY)))
                .setLimit(fetch.query().limit())
                .setNotBefore(fetch.notBefore().value())
                .setSinceEpoch(fetch.sinceEpoch())
                .build();
    }

    static Wire.ProofReply write(ProofReply reply) {
        return Wire.ProofReply.newBuilder()
                .setClient(reply.fetch().client().value())
                .setSession(reply.fetch().session())
                .setNumber(reply.fetch().number())
                .setOutcome(reply.result().outcome().code())
                .setValue(share(reply.result().value()))
                .build();
    }
}
