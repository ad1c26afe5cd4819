package dev.quorate.simulator.byzantine;

import dev.quorate.core.message.Answer;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.ProofReply;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.Result;
import dev.quorate.crypto.Bytes;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Signs false statements, spoils its signature beside true ones, and offers wrong changes of keys. All such liars sign the same lie. */
final class ReceiptLies implements Behaviour {
    @Override
    public List<Outgoing> send(Outgoing original, Adversary adversary) {
        Optional<Message> lie = original.as(Reply.class)
                .filter(reply -> !reply.signature().isEmpty())
                .<Message>map(reply -> lie(reply, adversary))
                .or(() -> original.as(ProofReply.class)
                        .filter(offer -> offer.fetch().isQuestion())
                        .map(offer -> new ProofReply(
                                adversary.self(),
                                offer.fetch(),
                                Result.ok(flipped(
                                        offer.result().value(),
                                        adversary.random().below(1 << 20))))));
        return List.of(
                lie.map(message -> original.saying(adversary.seal(message))).orElse(original));
    }

    private static Reply lie(Reply truth, Adversary adversary) {
        Answer answer = truth.answer();
        Bytes signature = Bytes.EMPTY;
        switch (adversary.random().below(4)) {
            case 0 -> signature = flipped(truth.signature(), 0);
            case 1 -> answer = answer.digestOnly();
            default -> {
                answer = Answer.whole(new Result(
                        Result.Outcome.STATED,
                        flipped(answer.value(), answer.value().length() - 1)));
                signature = adversary.sealer().signStatement(answer.digest());
            }
        }
        return new Reply(adversary.self(), truth.view(), truth.request(), answer, signature);
    }

    private static Bytes flipped(Bytes bytes, int place) {
        byte[] copy = Arrays.copyOf(bytes.toArray(), Math.max(1, bytes.length()));
        copy[Math.floorMod(place, copy.length)] ^= 1;
        return Bytes.wrap(copy);
    }
}
