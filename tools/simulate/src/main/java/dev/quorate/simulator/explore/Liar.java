package dev.quorate.simulator.explore;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.simulator.byzantine.Adversary;
import dev.quorate.simulator.byzantine.grammar.AllChoices;
import dev.quorate.simulator.byzantine.grammar.Choices;
import dev.quorate.simulator.byzantine.grammar.Forger;
import dev.quorate.simulator.byzantine.grammar.Grammar;
import dev.quorate.simulator.byzantine.grammar.Knowledge;
import dev.quorate.simulator.byzantine.grammar.Scope;
import dev.quorate.simulator.crypto.SimulatedUsigs;
import dev.quorate.simulator.network.Packet;
import dev.quorate.simulator.node.SimReplica;
import dev.quorate.usig.Usig;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * What the faulty replica can send in a round: all that the {@link Grammar} assembles and production's validator accepts.
 *
 * <p>The Byzantine replica assembles messages from its own key, forged parts, and anything signed in this or an earlier epoch.
 * <i>Plain</i> messages are well-formed and concern the current view and position, but may be false. <i>Odd</i> messages have one
 * of about 50 defects, such as a missing vote. Each is broadcast once per round, as the last disturbance of the first history
 * that allows it. Random runs use the same grammar as {@code IMPROVISES}.
 */
final class Liar {
    /**
     * @param id the same in all histories in which the liar can make the same claim in the same way
     * @param departure how it is odd; empty if it is plain
     */
    record Lie(long id, Letter letter, String departure) {}

    private record Question(int round, boolean odd) {}

    /** The offers for one question, by what they depend on. */
    private static final class Offers {
        /** The types of messages that the grammar has looked at so far. */
        private final Set<MessageType> ingredients = EnumSet.noneOf(MessageType.class);

        private final Map<Long, List<Lie>> byKnowledge = new HashMap<>();
    }

    private static final Bytes SECRET = Digest.sha256(new byte[0]).toBytes();

    private final Cast cast;
    private final Map<Question, Offers> offers = new HashMap<>();

    Liar(Cast cast) {
        this.cast = cast;
    }

    /** The plain lies, the most honest first, one for each claim. */
    List<Lie> plain(Round round, Scene scene) {
        return offers(round, scene, false);
    }

    /** The odd lies that pass validation. */
    List<Lie> odd(Round round, Scene scene) {
        return offers(round, scene, true);
    }

    /** What the liar sends in an undisturbed round. */
    Optional<Lie> usual(Round round, Scene scene) {
        if (!round.playsAlong) {
            return Optional.empty();
        }
        return plain(round, scene).stream()
                .findFirst()
                .filter(lie -> lie.letter().type() == round.lies.get(0));
    }

    private List<Lie> offers(Round round, Scene scene, boolean odd) {
        if (cast.liar < 0 || round.lies.isEmpty()) {
            return List.of();
        }
        Offers known = offers.computeIfAbsent(new Question(round.index, odd), first -> new Offers());
        List<Lie> lies = known.byKnowledge.get(key(round, scene, known.ingredients));
        if (lies == null) {
            lies = assemble(round, scene, odd, known.ingredients);
            known.byKnowledge.put(key(round, scene, known.ingredients), lies);
        }
        return lies;
    }

    private long key(Round round, Scene scene, Set<MessageType> ingredients) {
        long key = Fingerprints.mix(ingredients.size(), counter(round, scene));
        for (List<Sent> ofParty : scene.sent()) {
            for (Sent sent : ofParty) {
                if (ingredients.contains(sent.letter().type())) {
                    key = Fingerprints.mix(key, sent.letter().exact());
                }
            }
        }
        return Fingerprints.mix(key, config(round, scene).epoch().hashCode());
    }

    private List<Lie> assemble(Round round, Scene scene, boolean odd, Set<MessageType> ingredients) {
        Forger forger = new Keys(config(round, scene), counter(round, scene));
        Scope scope = new Scope(round.view, round.positions, SimReplica.WALL_CLOCK_AT_START, SECRET);
        Map<MessageType, List<Verified<? extends Message>>> seen = new EnumMap<>(MessageType.class);
        Knowledge knowledge = type -> seen.computeIfAbsent(type, scene::messages);
        Map<Long, Lie> lies = new LinkedHashMap<>();
        Set<Bytes> frames = new HashSet<>();
        for (MessageType type : round.lies) {
            Function<Choices, Optional<Verified<? extends Message>>> maker =
                    choices -> Grammar.assemble(type, forger, knowledge, scope, choices);
            for (AllChoices.Made<Verified<? extends Message>> made :
                    odd ? AllChoices.odd(maker) : AllChoices.plain(maker)) {
                if (frames.add(made.value().frame())) {
                    Packet packet =
                            new Packet(cast.peer(cast.liar), made.value().frame());
                    cast.validate(packet, forger.config(), (round.parties >> cast.replicas) != 0)
                            .ifPresent(letter -> add(lies, letter, made.departure()));
                }
            }
        }
        ingredients.addAll(seen.keySet());
        return List.copyOf(lies.values());
    }

    /** Odd lies with the same claim differ in their flaw, so all of them are kept. */
    private static void add(Map<Long, Lie> lies, Letter letter, String departure) {
        long id = Fingerprints.mix(letter.print(), departure.hashCode());
        while (!departure.isEmpty() && lies.containsKey(id)) {
            id++;
        }
        lies.putIfAbsent(id, new Lie(id, letter, departure));
    }

    private ClusterConfig config(Round round, Scene scene) {
        return round.inNextEpoch ? scene.newest() : cast.members.config();
    }

    /** How many counters the liar has used. */
    private int counter(Round round, Scene scene) {
        return round.liesInStream() ? scene.sent().get(cast.liar).size() : 0;
    }

    /** Each message that these keys seal gets the next counter of the liar's stream, because only one of them is sent. */
    private final class Keys implements Forger {
        private final ClusterConfig config;
        private final int counter;

        private Keys(ClusterConfig config, int counter) {
            this.config = config;
            this.counter = counter;
        }

        @Override
        public ClusterConfig config() {
            return config;
        }

        @Override
        public ReplicaId self() {
            return new ReplicaId(cast.liar);
        }

        @Override
        public Sealer sealer() {
            return sealer(cast.liar, SimulatedUsigs.after(cast.liar, counter));
        }

        @Override
        public Sealer sealerAs(int sender) {
            return sealer(sender, SimulatedUsigs.forged(sender));
        }

        private Sealer sealer(int name, Usig usig) {
            return Adversary.sealer(config, name, cast.members.replicas().get(cast.liar), usig);
        }
    }
}
