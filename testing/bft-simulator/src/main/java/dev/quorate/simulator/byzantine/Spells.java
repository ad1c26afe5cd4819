package dev.quorate.simulator.byzantine;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.message.Message;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Verified;
import dev.quorate.simulator.kernel.Randomness;
import java.util.List;
import java.util.OptionalLong;

/** When a faulty member follows one of its strategies: always, or on and off. So several strategies act in turns and together. */
public final class Spells {
    static final Spells ALWAYS = new Spells(Long.MAX_VALUE, 0);

    private final long lengthNanos;
    private final long offsetNanos;

    private Spells(long lengthNanos, long offsetNanos) {
        this.lengthNanos = lengthNanos;
        this.offsetNanos = offsetNanos;
    }

    /** A spell and a break each last for about one or two tenures, unless there are no breaks. */
    public static Spells draw(Randomness random, Limits limits) {
        long length = random.between(2, 7) * limits.period(Limit.VIEW_TIMEOUT).toNanos();
        return random.chance(0.6) ? ALWAYS : new Spells(length, random.between(0, 2 * length));
    }

    boolean isOn(long nowNanos) {
        return (nowNanos + offsetNanos) / lengthNanos % 2 == 0;
    }

    /** The behaviour, but it sends nothing out of the blue during a break. */
    public Behaviour of(Behaviour behaviour) {
        return new Behaviour() {
            @Override
            public List<Outgoing> send(Outgoing original, Adversary adversary) {
                return behaviour.send(original, adversary);
            }

            @Override
            public OptionalLong delayNanos(Verified<? extends Message> message, Peer from, Adversary adversary) {
                return behaviour.delayNanos(message, from, adversary);
            }

            @Override
            public List<Outgoing> received(Verified<? extends Message> message, Adversary adversary) {
                return behaviour.received(message, adversary);
            }

            @Override
            public List<Verified<? extends Message>> hear(Verified<? extends Message> message, Adversary adversary) {
                return behaviour.hear(message, adversary);
            }

            @Override
            public List<Outgoing> idle(Adversary adversary) {
                return isOn(adversary.nowNanos()) ? behaviour.idle(adversary) : List.of();
            }
        };
    }
}
