package dev.quorate.simulator.byzantine;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.map.Node;
import dev.quorate.core.map.NodeId;
import dev.quorate.core.message.FetchState;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.StatePart;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.kernel.Randomness;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Answers requests for the nodes of a map with almost the right ones, and asks for nodes that no correct replica would. */
final class NodeLies implements Behaviour {
    private static final long MAX_DELAY_NANOS = 2_000_000_000;

    private final double share;

    /** The last request for nodes that it has seen; empty before the first. */
    private Optional<FetchState> seen = Optional.empty();

    /** @param share of the answers in which it lies */
    NodeLies(double share) {
        this.share = share;
    }

    @Override
    public List<Outgoing> send(Outgoing original, Adversary adversary) {
        Randomness random = adversary.random();
        Optional<StatePart> part =
                original.as(StatePart.class).filter(found -> !found.nodes().isEmpty());
        if (part.isEmpty() || !random.chance(share)) {
            return List.of(original);
        } else if (random.chance(0.2)) {
            return List.of(original.later(random.skewed(1_000_000, MAX_DELAY_NANOS)));
        }
        Outgoing lie = original.saying(adversary.seal(answer(part.get(), adversary.self(), random)));
        return random.chance(0.7) ? List.of(lie) : List.of(lie, original);
    }

    /** An answer that differs from the true one in its content, or in the nodes that it names. */
    private static StatePart answer(StatePart truth, ReplicaId sender, Randomness random) {
        byte[] content = truth.content().toArray();
        List<NodeId> nodes = new ArrayList<>(truth.nodes());
        int first = Math.min(content.length, nodes.get(0).length());
        switch (content.length == 0 ? 0 : random.below(6)) {
            case 0 -> content = Arrays.copyOf(content, content.length + 1);
            case 1, 2 -> content[random.below(content.length)] ^= 1;
            case 3 -> content = Arrays.copyOf(content, random.below(content.length));
            case 4 -> { // The first node comes last.
                content = ByteBuffer.allocate(content.length)
                        .put(content, first, content.length - first)
                        .put(content, 0, first)
                        .array();
                Collections.rotate(nodes, -random.below(2));
            }
            default -> { // Only the first node.
                content = Arrays.copyOf(content, first);
                nodes = random.chance(0.5) ? nodes : nodes.subList(0, 1);
            }
        }
        return new StatePart(sender, truth.sequenceNumber(), truth.part(), Bytes.wrap(content), nodes);
    }

    @Override
    public List<Outgoing> received(Verified<? extends Message> message, Adversary adversary) {
        if (message.message() instanceof FetchState fetch && !fetch.nodes().isEmpty()) {
            seen = Optional.of(fetch);
        }
        return List.of();
    }

    @Override
    public List<Outgoing> idle(Adversary adversary) {
        Randomness random = adversary.random();
        FetchState like = seen.orElseGet(
                () -> new FetchState(adversary.self(), SequenceNumber.ZERO, 0, List.of(invented(1, random))));
        return List.of(
                Outgoing.of(random.pick(adversary.others()), adversary.seal(request(like, adversary.self(), random))));
    }

    /** A request like a true one: for its nodes again, for one of them many times, or for nodes that nobody has. */
    private static FetchState request(FetchState truth, ReplicaId sender, Randomness random) {
        NodeId one = random.pick(truth.nodes());
        List<NodeId> nodes = switch (random.below(4)) {
            case 0 -> truth.nodes();
            case 1 ->
                Collections.nCopies(
                        (int) random.skewed(
                                1, Math.min(FetchState.MAX_NODES, Node.MAX_BYTES / Math.max(1, one.length()))),
                        one);
            case 2 -> List.of(one, invented(0, random));
            default -> List.of(invented(random.pick(List.of(0, 1, 4_000, Node.MAX_BYTES)), random));
        };
        SequenceNumber at =
                random.chance(0.5) ? truth.sequenceNumber() : Mutations.near(truth.sequenceNumber(), random);
        return new FetchState(sender, at, random.pick(List.of(0, truth.part(), Integer.MAX_VALUE)), nodes);
    }

    private static NodeId invented(int length, Randomness random) {
        ByteBuffer id = ByteBuffer.allocate(NodeId.BYTES)
                .putLong(random.nextLong())
                .putInt(length | (random.chance(0.5) ? Integer.MIN_VALUE : 0))
                .put(Mutations.digest(random).toArray());
        return NodeId.split(Bytes.wrap(id.array())).get(0);
    }
}
