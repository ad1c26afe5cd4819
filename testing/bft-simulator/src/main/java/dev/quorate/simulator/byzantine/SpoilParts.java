package dev.quorate.simulator.byzantine;

import dev.quorate.core.Limit;
import dev.quorate.core.message.AnswerPart;
import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.stream.Stream;

/** Offers large answers, and then wastes the time of the clients that fetch them. */
public record SpoilParts(Way way) implements Behaviour {
    /** What becomes of the parts. */
    public enum Way {
        WITHHOLDS,
        TRICKLES,
        WITHHOLDS_LAST,
        STARTS_OVER,
        CORRUPTS_LAST
    }

    @Override
    public List<Outgoing> send(Outgoing original, Adversary adversary) {
        return original.as(AnswerPart.class)
                .filter(part -> !part.content().isEmpty() && part.replica().equals(adversary.self()))
                .map(part -> spoil(part, original, adversary))
                .orElse(List.of(original));
    }

    private List<Outgoing> spoil(AnswerPart part, Outgoing original, Adversary adversary) {
        boolean isLast =
                part.offset() + part.content().length() == part.answer().bytes();
        return switch (way) {
            case WITHHOLDS -> List.of();
            case TRICKLES ->
                List.of(original.later(
                        adversary.config().limits().period(Limit.CLIENT_RETRY).toNanos()));
            case WITHHOLDS_LAST -> isLast ? List.of() : List.of(original);
            case STARTS_OVER ->
                isLast
                        ? Stream.of(
                                        AnswerPart.withdrawal(part.replica(), part.answer()),
                                        AnswerPart.offer(part.replica(), part.answer()))
                                .map(lie -> original.saying(adversary.seal(lie)))
                                .toList()
                        : List.of(original);
            case CORRUPTS_LAST -> List.of(isLast ? original.saying(adversary.seal(corrupted(part))) : original);
        };
    }

    private static AnswerPart corrupted(AnswerPart part) {
        byte[] content = part.content().toArray();
        content[content.length / 2]++;
        return new AnswerPart(part.replica(), part.answer(), part.offset(), Bytes.wrap(content));
    }
}
