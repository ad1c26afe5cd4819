package dev.quorate.simulator.byzantine;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Answer;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.ReadReply;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.Result;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.simulator.kernel.Randomness;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.stream.Stream;

/** False values for the fields of a message. */
final class Mutations {
    private Mutations() {}

    /** The time in a proposal, so that another batch does not give itself away by it. */
    static long timeOf(Optional<Batch> proposed) {
        return proposed.map(batch -> batch.values().timeMillis()).orElse(0L);
    }

    /** A copy of a message in another replica's name. A reply loses its signature for a receipt, or its obstacle. */
    static Message rename(Message message, ReplicaId sender) {
        if (message instanceof Reply r) {
            return new Reply(sender, r.view(), r.request(), r.answer());
        } else if (message instanceof ReadReply r) {
            return new ReadReply(sender, r.read(), r.stamp(), r.answer());
        }
        RecordComponent[] components = message.getClass().getRecordComponents();
        Class<?>[] types = Stream.of(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
        Object[] values = new Object[components.length];
        try {
            for (int i = 0; i < values.length; i++) {
                values[i] = components[i].getName().equals("replica")
                        ? sender
                        : components[i].getAccessor().invoke(message);
            }
            return message.getClass().getConstructor(types).newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("cannot rename a " + message.type(), e);
        }
    }

    static SequenceNumber near(SequenceNumber at, Randomness random) {
        return switch (random.below(6)) {
            case 0 -> new SequenceNumber(Long.MAX_VALUE - random.below(2));
            case 1 -> SequenceNumber.ZERO;
            case 2 -> new SequenceNumber(Math.max(0, at.value() - random.between(1, 20)));
            default ->
                new SequenceNumber(Math.addExact(Math.min(at.value(), Long.MAX_VALUE / 2), random.between(1, 20)));
        };
    }

    static View near(View view, Randomness random) {
        return switch (random.below(6)) {
            case 0 -> new View(Long.MAX_VALUE - random.below(2));
            case 1 -> View.ZERO;
            case 2 -> view;
            default -> new View(Math.min(view.number(), Long.MAX_VALUE / 2) + random.between(1, 8));
        };
    }

    static Digest digest(Randomness random) {
        byte[] bytes = new byte[Digest.LENGTH];
        random.nextBytes(bytes);
        return Digest.of(bytes);
    }

    /** A result that is not the right one, but might be. */
    static Result wrong(Answer right, Randomness random) {
        return wrong(right.whole().orElse(Result.ok(Bytes.EMPTY)), random);
    }

    /** A result that is not the right one, but might be. */
    static Result wrong(Result right, Randomness random) {
        if (random.chance(0.2)) {
            return Result.error(Result.Outcome.ofCode(1 + random.between(1, Result.Outcome.REFUSED.code() - 1)));
        }
        String[] plausible = {"0", "1", "2", "ok", "true", "false"};
        Result wrong =
                Result.ok(Bytes.wrap(plausible[random.below(plausible.length)].getBytes(StandardCharsets.US_ASCII)));
        return wrong.equals(right) ? Result.ok(Bytes.EMPTY) : wrong;
    }
}
