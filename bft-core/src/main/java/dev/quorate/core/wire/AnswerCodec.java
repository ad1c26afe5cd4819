package dev.quorate.core.wire;

import static dev.quorate.core.wire.MessageCodec.digest;
import static dev.quorate.core.wire.MessageCodec.number;
import static dev.quorate.core.wire.MessageCodec.own;
import static dev.quorate.core.wire.MessageCodec.share;

import dev.quorate.core.ClientId;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.AnswerPart;
import dev.quorate.core.message.FetchAnswer;
import dev.quorate.core.message.HeldAnswer;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.wire.proto.Wire;

/** FETCH-ANSWER and ANSWER-PART, to payloads and back. */
final class AnswerCodec {
    private AnswerCodec() {}

    static FetchAnswer fetch(int sender, Wire.FetchAnswer wire) {
        RequestId call = new RequestId(new ClientId(sender), number(wire.getSession()), number(wire.getNumber()));
        HeldAnswer answer = new HeldAnswer(type(wire.getType()), call, digest(wire.getDigest()), wire.getBytes());
        return new FetchAnswer(answer, wire.getOffset(), wire.getLength(), wire.getMillisLeft());
    }

    static AnswerPart part(int sender, Wire.AnswerPart wire) {
        RequestId call =
                new RequestId(new ClientId(wire.getClient()), number(wire.getSession()), number(wire.getNumber()));
        HeldAnswer answer = new HeldAnswer(type(wire.getType()), call, digest(wire.getDigest()), wire.getBytes());
        return new AnswerPart(new ReplicaId(sender), answer, wire.getOffset(), own(wire.getContent()));
    }

    private static MessageType type(int code) {
        return MessageType.ofCode(code).orElseThrow(() -> new IllegalArgumentException("type " + code));
    }

    static Wire.FetchAnswer write(FetchAnswer fetch) {
        HeldAnswer answer = fetch.answer();
        return Wire.FetchAnswer.newBuilder()
                .setSession(answer.call().session())
                .setNumber(answer.call().number())
                .setType(answer.type().code())
                .setDigest(share(answer.digest().toBytes()))
                .setBytes(answer.bytes())
                .setOffset(fetch.offset())
                .setLength(fetch.length())
                .setMillisLeft(fetch.millisLeft())
                .build();
    }

    static Wire.AnswerPart write(AnswerPart part) {
        HeldAnswer answer = part.answer();
        return Wire.AnswerPart.newBuilder()
                .setClient(answer.call().client().value())
                .setSession(answer.call().session())
                .setNumber(answer.call().number())
                .setType(answer.type().code())
                .setDigest(share(answer.digest().toBytes()))
                .setBytes(answer.bytes())
                .setOffset(part.offset())
                .setContent(share(part.content()))
                .build();
    }
}
