package dev.quorate.simulator.byzantine;

import dev.quorate.core.ClientId;
import dev.quorate.core.message.FetchLog;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Request;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Verified;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Strategies of a replica that tells no lie, but leaves out a part of its duties for good. */
final class Refusals {
    private Refusals() {}

    /** Ignores all requests of some clients. As the primary, it still orders the rest, and what replicas ask for. */
    static final class Censor implements Behaviour {
        private final double share;
        private final Map<ClientId, Boolean> ignored = new TreeMap<>();

        /** @param share of the clients */
        Censor(double share) {
            this.share = share;
        }

        @Override
        public List<Verified<? extends Message>> hear(Verified<? extends Message> message, Adversary adversary) {
            boolean ignores = message.message() instanceof Request request
                    && ignored.computeIfAbsent(
                            request.id().client(), client -> adversary.random().chance(share));
            return ignores ? List.of() : List.of(message);
        }
    }

    /** Takes part in ordering, but answers no client, signs no checkpoint for others, and helps no replica that is behind. */
    static final class HelpNobody implements Behaviour {
        private static final Set<MessageType> HELP = EnumSet.of(
                MessageType.COMMITTED,
                MessageType.BATCH_BODY,
                MessageType.STATE_PART,
                MessageType.CHECKPOINT,
                MessageType.STABLE);

        @Override
        public List<Outgoing> send(Outgoing original, Adversary adversary) {
            boolean helps = original.to() instanceof Peer.OfClient
                    || original.message()
                            .filter(sent -> HELP.contains(sent.message().type()))
                            .isPresent();
            return helps ? List.of() : List.of(original);
        }
    }

    /**
     * MinBFT: never shows one message of its stream to anybody, so that all later ones wait behind a gap.
     *
     * @param counter of the hidden message, in each generation of its USIG
     */
    record LeaveGap(long counter) implements Behaviour {
        @Override
        public List<Outgoing> send(Outgoing original, Adversary adversary) {
            boolean hides = original.message()
                    .filter(sent -> adversary.hasCertified(sent) && sent.ui().counter() == counter)
                    .isPresent();
            return hides ? List.of() : List.of(original);
        }

        /** It would answer with all that follows the gap, again and again, which only slows the run down. */
        @Override
        public List<Verified<? extends Message>> hear(Verified<? extends Message> message, Adversary adversary) {
            boolean asksForIt =
                    message.message() instanceof FetchLog fetch && fetch.of().equals(adversary.self());
            return asksForIt ? List.of() : List.of(message);
        }
    }

    /** As the primary, keeps its pulses to itself. */
    static final class IgnoreTimers implements Behaviour {
        @Override
        public List<Outgoing> send(Outgoing original, Adversary adversary) {
            boolean isPulse = original.as(PrePrepare.class)
                    .flatMap(PrePrepare::batch)
                    .or(() -> original.as(MinPrepare.class).flatMap(MinPrepare::batch))
                    .filter(batch -> batch.hasTime() && batch.requests().isEmpty())
                    .isPresent();
            return isPulse ? List.of() : List.of(original);
        }
    }
}
