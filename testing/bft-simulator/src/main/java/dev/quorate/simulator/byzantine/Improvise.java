package dev.quorate.simulator.byzantine;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.simulator.byzantine.grammar.Choices;
import dev.quorate.simulator.byzantine.grammar.Grammar;
import dev.quorate.simulator.byzantine.grammar.Scope;
import dev.quorate.simulator.byzantine.grammar.Subject;
import dev.quorate.simulator.kernel.Randomness;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Sends messages that the {@link Grammar} assembles at random: beside or instead of its own, and out of the blue. They are about
 * the view and the position of its last honest message, so they arrive when they can do harm.
 */
final class Improvise implements Behaviour {
    private static final int KEPT_OF_EACH_TYPE = 16;
    private static final double CHANCE_OF_DEPARTURE = 0.1;
    private static final int ATTEMPTS = 4;
    /** Only another lie of this replica names a view or a position from here on. Counting on from it could overflow. */
    private static final long HUGE = Long.MAX_VALUE / 2;

    /** What it sends to replicas out of the blue. Key changes, watches, large answers and backups concern only clients. */
    private static final List<MessageType> TYPES = List.copyOf(EnumSet.complementOf(EnumSet.of(
            MessageType.FETCH_PROOF,
            MessageType.PROOF_REPLY,
            MessageType.WATCH,
            MessageType.WATCH_REPLY,
            MessageType.FETCH_ANSWER,
            MessageType.ANSWER_PART,
            MessageType.FETCH_BACKUP,
            MessageType.BACKUP_PART)));

    private static final Bytes SECRET = Digest.sha256(new byte[0]).toBytes();

    /** Messages that are sent rarely. It always lies about these. */
    private static final Set<MessageType> RARE = EnumSet.of(
            MessageType.VIEW_CHANGE,
            MessageType.NEW_VIEW,
            MessageType.MIN_ACCEPT,
            MessageType.MIN_BEGIN,
            MessageType.HANDOVER);

    private final double chance;
    private final boolean liesWhenIdle;
    private final Map<MessageType, List<Verified<? extends Message>>> seen = new EnumMap<>(MessageType.class);
    private View view = View.ZERO;
    private SequenceNumber position = new SequenceNumber(1);
    private long timeMillis;

    /**
     * @param chance of a lie for each message that it sends
     * @param liesWhenIdle whether it also sends lies out of the blue
     */
    Improvise(double chance, boolean liesWhenIdle) {
        this.chance = chance;
        this.liesWhenIdle = liesWhenIdle;
    }

    @Override
    public List<Outgoing> send(Outgoing original, Adversary adversary) {
        if (original.message().isEmpty()) {
            return List.of(original);
        }
        Verified<? extends Message> honest = original.message().get();
        MessageType type = honest.message().type();
        Subject subject = Subject.of(honest.message());
        view = subject.view().filter(named -> named.number() < HUGE).orElse(view);
        position = subject.position().filter(named -> named.value() < HUGE).orElse(position);
        remember(honest);
        Randomness random = adversary.random();
        List<Outgoing> sent = new ArrayList<>();
        if (RARE.contains(type) || random.chance(chance)) {
            lie(type, adversary).ifPresent(lie -> sent.addAll(send(lie, List.of(original.to()), adversary)));
        }
        if (sent.isEmpty() || type.proof() == MessageType.Proof.UI || random.chance(0.7)) {
            sent.add(original);
        }
        return List.copyOf(sent);
    }

    @Override
    public List<Outgoing> received(Verified<? extends Message> message, Adversary adversary) {
        remember(message);
        return List.of();
    }

    @Override
    public List<Outgoing> idle(Adversary adversary) {
        if (!liesWhenIdle) {
            return List.of();
        }
        Randomness random = adversary.random();
        MessageType type = random.pick(TYPES);
        if (type.proof() == MessageType.Proof.UI && !random.chance(chance)) {
            return List.of();
        }
        return lie(type, adversary)
                .map(lie -> send(lie, random.some(adversary.others(), 0.7), adversary))
                .orElse(List.of());
    }

    /** A message with a UI goes to all: otherwise the gap in its stream would silence this replica. */
    private static List<Outgoing> send(Verified<? extends Message> lie, List<Peer> to, Adversary adversary) {
        return (lie.message().type().proof() == MessageType.Proof.UI ? adversary.others() : to)
                .stream().map(peer -> Outgoing.of(peer, lie)).toList();
    }

    private Optional<Verified<? extends Message>> lie(MessageType type, Adversary adversary) {
        if (!adversary.config().hasReplica(adversary.self().value())) {
            return Optional.empty(); // It signs with the number of its machine, which is no id in a smaller cluster.
        }
        Scope scope = new Scope(view, List.of(position, position.next()), timeMillis, SECRET);
        Optional<Verified<? extends Message>> lie = Optional.empty();
        for (int i = 0; i < ATTEMPTS && lie.isEmpty(); i++) {
            Choices choices = Choices.random(adversary.random(), CHANCE_OF_DEPARTURE);
            lie = Grammar.assemble(type, adversary, known -> seen.getOrDefault(known, List.of()), scope, choices);
        }
        return lie;
    }

    private void remember(Verified<? extends Message> message) {
        List<Verified<? extends Message>> last =
                seen.computeIfAbsent(message.message().type(), first -> new ArrayList<>());
        if (!last.contains(message)) {
            last.add(message);
        }
        if (last.size() > KEPT_OF_EACH_TYPE) {
            last.remove(0);
        }
        Optional<Batch> batch = message.message() instanceof PrePrepare proposal
                ? proposal.batch()
                : message.message() instanceof MinPrepare prepare ? prepare.batch() : Optional.empty();
        batch.ifPresent(
                proposed -> timeMillis = Math.max(timeMillis, proposed.values().timeMillis()));
    }
}
