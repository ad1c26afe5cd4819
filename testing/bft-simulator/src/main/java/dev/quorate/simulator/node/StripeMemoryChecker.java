package dev.quorate.simulator.node;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.driver.Rounds;
import dev.quorate.core.message.Stripe;
import dev.quorate.core.smr.ReplicaProtocol;
import dev.quorate.core.smr.policy.stripe.Relay;
import dev.quorate.core.wire.Verified;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Situation;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Checks {@code bounded-memory} for one replica's relay and assembler. They report no sizes, so it walks their objects. */
public final class StripeMemoryChecker {
    private static final int POSITIONS_PER_VIEW = 256;
    private static final int LARGEST_PROPOSALS_PER_VIEW = 8;
    private static final int VIEWS_OF_RELAY = 2;
    private static final int VIEWS_OF_ASSEMBLER = 3;
    private static final int STRIPES_BETWEEN_WALKS = 25;

    private final World world;
    private final SimReplica replica;
    private final Rounds rounds;
    private long stripes;

    public StripeMemoryChecker(World world, SimReplica replica, Rounds rounds) {
        this.world = world;
        this.replica = replica;
        this.rounds = rounds;
    }

    /** The protocol has handled a stripe. */
    public void onStripe(ReplicaProtocol protocol) {
        if (++stripes % STRIPES_BETWEEN_WALKS == 0) {
            int needed = Stripe.needed(rounds.epoch().membership().config());
            judge("relay", new HeldStripes(protocol), VIEWS_OF_RELAY, 1, Situation.RELAY_FULL);
            judge("assembler", new HeldStripes(rounds), VIEWS_OF_ASSEMBLER, needed - 1, Situation.ASSEMBLER_FULL);
        }
    }

    private void judge(String holder, HeldStripes held, int views, long stripesPerProposal, Situation full) {
        ClusterConfig config = rounds.epoch().membership().config();
        int largest = Stripe.dataBytes(config.limits().maxProposalBytes(), Stripe.needed(config));
        int maxPositions = views * POSITIONS_PER_VIEW;
        // The length of each stripe is rounded up.
        long maxBytes = stripesPerProposal * ((long) views * LARGEST_PROPOSALS_PER_VIEW * largest + maxPositions);
        if (held.positions > maxPositions || held.bytes > maxBytes) {
            world.violated(Invariant.BOUNDED_MEMORY.violated("The " + holder + " of " + replica.id() + " holds "
                    + held.positions + " positions and " + held.bytes + " bytes of stripes, but its bounds are "
                    + maxPositions + " and " + maxBytes + "."));
        } else if (held.positions >= POSITIONS_PER_VIEW) {
            world.situations().reached(full);
        }
    }

    /** What an owner holds in objects of the package {@code smr.policy.stripe}. */
    private static final class HeldStripes {
        private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        private int positions;
        private long bytes;

        private HeldStripes(Object owner) {
            visitFields(owner);
        }

        private void visit(Object target) {
            if (target instanceof Map<?, ?> map) {
                map.forEach((key, value) -> {
                    positions += key instanceof SequenceNumber && isOfStripes(value) ? 1 : 0;
                    visit(value);
                });
            } else if (target instanceof Collection<?> elements) {
                elements.forEach(this::visit);
            } else if (target instanceof Optional<?> optional) {
                optional.ifPresent(this::visit);
            } else if (target instanceof byte[] data) {
                bytes += data.length;
            } else if (target instanceof Verified<?> kept && kept.message() instanceof Stripe stripe) {
                bytes += stripe.data().length();
            } else if (isOfStripes(target) && seen.add(target)) {
                visitFields(target);
            }
        }

        private static boolean isOfStripes(Object target) {
            return target != null && target.getClass().getPackageName().equals(Relay.class.getPackageName());
        }

        private void visitFields(Object target) {
            for (Class<?> type = target.getClass(); type != null; type = type.getSuperclass()) {
                for (Field field : type.getDeclaredFields()) {
                    if (!Modifier.isStatic(field.getModifiers())
                            && !field.getType().isPrimitive()
                            && field.trySetAccessible()) {
                        try {
                            visit(field.get(target));
                        } catch (IllegalAccessException e) {
                            throw new LinkageError("cannot read " + field, e);
                        }
                    }
                }
            }
        }
    }
}
