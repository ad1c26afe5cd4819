package dev.quorate.simulator.byzantine;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Stripe;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.core.smr.policy.stripe.Striper;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.byzantine.grammar.Subject;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.observation.Places;
import java.util.ArrayList;
import java.util.List;

/** The behaviours of faulty relays and coders. */
final class StripeLies {
    private StripeLies() {}

    /** Withholds, stalls, replays or corrupts the stripes that it should relay, and leaves all other messages alone. */
    static final class BadRelay implements Behaviour {
        private final Behaviour fault;

        BadRelay(Randomness random) {
            Behaviour replay = new Behaviour() {
                @Override
                public List<Outgoing> send(Outgoing original, Adversary adversary) {
                    return List.of(original, original.later(adversary.random().skewed(1_000_000, 5_000_000_000L)));
                }
            };
            fault = random.pick(List.of(
                    new Meddling.Withhold(1),
                    new Meddling.Withhold(0.5),
                    ByzantineKind.DELAYS.create(random),
                    new Meddling.Corrupt(1),
                    replay));
        }

        @Override
        public List<Outgoing> send(Outgoing original, Adversary adversary) {
            return original.as(Stripe.class).isPresent() ? fault.send(original, adversary) : List.of(original);
        }
    }

    /** Codes the proposal that the earlier behaviours have left for each backup, so an equivocator mixes stripes of two proposals. */
    record BadCoder(double shareSpoiled) implements Behaviour {
        @Override
        public List<Outgoing> send(Outgoing original, Adversary adversary) {
            List<Verified<Stripe>> stripes = original.message()
                    .filter(message -> Subject.of(message.message())
                            .view()
                            .filter(view -> leads(view, adversary))
                            .isPresent())
                    .map(new Striper(adversary.config(), adversary.sealer())::stripesOf)
                    .orElse(List.of());
            for (Verified<Stripe> stripe : stripes) {
                if (relayOf(stripe.message(), adversary).equals(original.to())) {
                    return (adversary.random().chance(shareSpoiled)
                                    ? spoil(stripe, stripes, adversary)
                                    : List.of(stripe))
                            .stream().map(original::saying).toList();
                }
            }
            return List.of(original);
        }

        private static List<Verified<Stripe>> spoil(
                Verified<Stripe> right, List<Verified<Stripe>> all, Adversary adversary) {
            Randomness random = adversary.random();
            Stripe stripe = right.message();
            int bytes = stripe.proposalBytes();
            Verified<Stripe> wrong = adversary.seal(random.pick(List.of(
                    with(stripe, bytes, random.pick(all).message().data()),
                    with(stripe, bytes, zeros(bytes / 2, adversary.config())),
                    with(stripe, 2 * bytes, zeros(2 * bytes, adversary.config())),
                    with(stripe, random.pick(List.of(bytes - 1, bytes + 1, Integer.MAX_VALUE)), stripe.data()))));
            return random.pick(
                    List.of(List.of(wrong), List.of(wrong, right), List.of(right, wrong), random.some(all, 0.5)));
        }

        private static Stripe with(Stripe stripe, int proposalBytes, Bytes data) {
            return new Stripe(
                    stripe.replica(), stripe.view(), stripe.sequenceNumber(), proposalBytes, stripe.index(), data);
        }
    }

    /** As the present or the next primary, sends one stripe each of more proposals than a replica may hold. */
    static final class Flood implements Behaviour {
        private static final int BURSTS = 15;

        private final boolean isLargest;
        private int bursts;

        /** @param isLargest whether it exceeds the bound on bytes, instead of the bound on positions */
        Flood(boolean isLargest) {
            this.isLargest = isLargest;
        }

        @Override
        public List<Outgoing> idle(Adversary adversary) {
            ClusterConfig config = adversary.config();
            int bytes = isLargest
                    ? config.limits().maxProposalBytes()
                    : config.limits().get(Limit.STRIPE_BYTES);
            ProtocolStatus status = adversary.status().orElse(null);
            if (status == null || bursts == BURSTS || !Stripe.isUsedFor(bytes, config)) {
                return List.of();
            }
            View view = adversary.isPrimary() ? status.view() : status.view().next();
            List<Outgoing> flood = new ArrayList<>();
            if (leads(view, adversary)) {
                int count = isLargest ? 3 : 60;
                for (int i = 1; i <= count; i++) {
                    SequenceNumber at = new SequenceNumber(status.ordered().value() + (long) bursts * count + i);
                    Stripe stripe = new Stripe(adversary.self(), view, at, bytes, 0, zeros(bytes, config));
                    flood.add(Outgoing.of(relayOf(stripe, adversary), adversary.seal(stripe)));
                }
                bursts++;
            }
            return List.copyOf(flood);
        }
    }

    private static boolean leads(View view, Adversary adversary) {
        return view.primary(adversary.config().n()).equals(adversary.self());
    }

    private static Peer relayOf(Stripe stripe, Adversary adversary) {
        return new Places(adversary.config()).of(stripe.relay(adversary.config().n()));
    }

    private static Bytes zeros(int proposalBytes, ClusterConfig config) {
        return Bytes.wrap(new byte[Stripe.dataBytes(proposalBytes, Stripe.needed(config))]);
    }
}
