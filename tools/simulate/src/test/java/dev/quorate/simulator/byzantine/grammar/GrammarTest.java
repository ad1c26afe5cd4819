package dev.quorate.simulator.byzantine.grammar;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.pbft.PbftRules;
import dev.quorate.core.wire.MessageValidator;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.simulator.byzantine.Adversary;
import dev.quorate.simulator.byzantine.Loot;
import dev.quorate.simulator.explore.Search;
import dev.quorate.simulator.explore.SmallWorld;
import dev.quorate.simulator.explore.SmallWorlds;
import dev.quorate.simulator.journal.SimEvent;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.node.CoreFactory;
import dev.quorate.simulator.node.Members;
import dev.quorate.simulator.node.World;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Replica 1 has seen two runs of a small world, and leads view 1. */
final class GrammarTest {
    private static final ReplicaId LIAR = new ReplicaId(1);
    private static final Set<MessageType> ONLY_PASSED_ON = EnumSet.of(
            MessageType.READ,
            MessageType.FETCH_PROOF,
            MessageType.FETCH_ANSWER,
            MessageType.ANSWER_PART,
            MessageType.FETCH_BACKUP,
            MessageType.WATCH,
            MessageType.COMPLAINT,
            MessageType.CROSS_CHECK,
            MessageType.INSPECT,
            MessageType.INSPECTION);

    private final List<Verified<? extends Message>> seen = new ArrayList<>();
    private World cluster;

    private void watch(String... worlds) {
        for (SmallWorld world : SmallWorlds.all()) {
            if (List.of(worlds).contains(world.name())) {
                new Search(world, CoreFactory.PRODUCTION).undisturbed().play(1, this::listen);
            }
        }
    }

    private void listen(World world) {
        cluster = world;
        world.journal().listen(event -> {
            if (event instanceof SimEvent.Delivered delivered
                    && delivered.validation() instanceof Validation.Accepted ok) {
                seen.add(ok.message());
            }
        });
    }

    private Function<Choices, Optional<Verified<? extends Message>>> maker(MessageType type, long view) {
        Members members = cluster.members();
        cluster.usigs().share(LIAR);
        Forger keys = new Adversary(
                members.config(), LIAR, members.replicas().get(1), cluster.usigs(), new Loot(), new Randomness(0));
        List<Verified<? extends Message>> known = seen.stream().distinct().toList();
        Knowledge knowledge = wanted ->
                known.stream().filter(one -> one.message().type() == wanted).toList();
        Scope scope = new Scope(new View(view), List.of(new SequenceNumber(1)), 1, Parts.INVENTED.toBytes());
        return choices -> Grammar.assemble(type, keys, knowledge, scope, choices);
    }

    private boolean isAccepted(Verified<? extends Message> message) {
        ClusterConfig config = cluster.members().config();
        return new MessageValidator(config, new PbftRules(config)).validate(message.frame(), new Peer.OfReplica(LIAR))
                instanceof Validation.Accepted;
    }

    @Test
    void assemblesEveryTypeOfMessage() {
        Set<MessageType> missing = EnumSet.complementOf(EnumSet.copyOf(ONLY_PASSED_ON));
        for (String protocol : List.of("pbft", "minbft")) {
            seen.clear();
            watch(
                    protocol + "/one-view-change/liar-1",
                    protocol + "/epoch-transfer/liar-1",
                    protocol + "/transfer/liar-1",
                    protocol + "/client/liar-0");
            missing.removeIf(type -> !AllChoices.plain(maker(type, 0)).isEmpty()
                    || !AllChoices.plain(maker(type, 1)).isEmpty()
                    || !AllChoices.odd(maker(type, 1)).isEmpty());
        }

        assertThat(missing).isEmpty();
    }

    @Test
    void plainNewViewsAreValidAndEachFlawOfACertificateIsRefused() {
        watch("pbft/one-view-change/liar-1");

        assertThat(AllChoices.plain(maker(MessageType.NEW_VIEW, 1)))
                .isNotEmpty()
                .allMatch(lie -> isAccepted(lie.value()));
        List<String> flaws = List.of(
                "with a vote too few",
                "with a vote too many",
                "with one vote twice",
                "with one wrong vote",
                "with votes in reverse order",
                "with forged votes",
                "with a forged proposal",
                "with a proposal by a backup",
                "with a wrong proposal",
                "with a proposal too few",
                "with a proposal too many",
                "without its own VIEW-CHANGE");
        List<AllChoices.Made<Verified<? extends Message>>> odd = AllChoices.odd(maker(MessageType.NEW_VIEW, 1));
        for (String flaw : flaws) {
            assertThat(odd)
                    .as(flaw)
                    .filteredOn(lie -> lie.departure().equals(flaw))
                    .isNotEmpty()
                    .noneMatch(lie -> isAccepted(lie.value()));
        }
    }
}
