package dev.quorate.simulator.explore;

import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ReplicaId;
import dev.quorate.simulator.check.Invariants;
import dev.quorate.simulator.check.LinearizabilityChecker;
import dev.quorate.simulator.check.ServiceModel;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Violation;
import dev.quorate.simulator.workload.SimService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Plays one history from its start, with all parties in one cluster and under all checkers. Then the liar falls silent, and
 * progress is demanded. Each message in it was really sent, so a violation here is no artefact of the fingerprints.
 */
final class Playback {
    static final long MAX_STEPS = 200_000;

    /** The longest that the cluster may take after the last round, in virtual time. */
    private static final Duration PROGRESS_TIMEOUT = Duration.ofMinutes(1);

    private final Cast cast;
    private final Liar liar;
    private final Stage stage;
    private final World world;
    private final List<Party> parties = new ArrayList<>();
    private List<Sent> stream = List.of();

    /** @param kept how many of the last events the journal keeps */
    Playback(Cast cast, Liar liar, int kept) {
        this.cast = cast;
        this.liar = liar;
        this.stage = new Stage(cast, kept);
        this.world = stage.world;
        ClusterConfig config = cast.members.config();
        Set<ClientId> clients =
                config.clients().stream().map(ClusterConfig.ClientInfo::id).collect(Collectors.toSet());
        Invariants.of(config, clients).forEach(world::check);
        world.check(
                new LinearizabilityChecker<>(new ServiceModel(cast.model, CallRules.of(config), SimService::keyOf, 0)));
    }

    World world() {
        return world;
    }

    Optional<Violation> play(List<Round> rounds, History history) {
        try {
            for (int party = 0; party < cast.size(); party++) {
                if (party != cast.liar) {
                    parties.add(stage.add(party));
                }
            }
            for (int i = 0; i < rounds.size() && world.violation().isEmpty(); i++) {
                play(rounds.get(i), history);
            }
            demandProgress();
            world.finish();
        } catch (RuntimeException e) {
            world.violated(Invariant.SURVIVES_INPUT.violated(e
                    + Arrays.stream(e.getStackTrace())
                            .findFirst()
                            .map(place -> " at " + place)
                            .orElse("")));
        }
        return world.violation();
    }

    private void play(Round round, History history) {
        stage.enter(round.index);
        Scene scene = scene();
        Optional<Move> move = Optional.ofNullable(history.moves().get(round.index));
        Optional<Liar.Lie> odd = history.oddLie()
                .filter(lie -> lie.round() == round.index)
                .flatMap(lie -> find(liar.odd(round, scene()), lie.id()));
        note(round, move.isPresent(), odd);
        Optional<Letter> toAll = move.isPresent()
                ? Optional.empty()
                : odd.or(() -> liar.usual(round, scene())).map(Liar.Lie::letter);
        if (round.liesInStream()) {
            scene = withStream(round, scene, move, toAll);
            toAll = Optional.empty();
        }
        Map<Party, List<Input>> inputs = new LinkedHashMap<>();
        for (int party = 0; party < cast.size(); party++) {
            if (party != cast.liar && round.includes(party)) {
                Move.Choice choice = move.isPresent() ? move.get().choices().get(party) : Move.Choice.ALL;
                Optional<Letter> lie = choice.lie().isEmpty() ? toAll : choice.lieAmong(liar.plain(round, scene));
                List<List<Letter>> inbox = scene.inbox(round, party, cast.liar, lie);
                Collections.rotate(inbox, odd.isPresent() ? 1 : 0);
                inputs.put(stage.party(party), choice.inputs(round, inbox));
            }
        }
        inputs.forEach((party, all) -> all.forEach(input -> {
            if (world.violation().isEmpty()) {
                party.apply(input);
            }
        }));
    }

    private Scene withStream(Round round, Scene before, Optional<Move> move, Optional<Letter> toAll) {
        Scene scene = toAll.map(lie -> before.with(cast.liar, lie, round)).orElse(before);
        for (long id : move.map(Move::stream).orElse(List.of())) {
            Optional<Liar.Lie> lie = find(liar.plain(round, scene), id);
            if (lie.isPresent()) {
                scene = scene.with(cast.liar, lie.get().letter(), round);
            }
        }
        stream = cast.liar < 0 ? stream : scene.sent().get(cast.liar);
        return scene;
    }

    private void note(Round round, boolean isDisturbed, Optional<Liar.Lie> odd) {
        if (isDisturbed) {
            world.note("round is disturbed", "round " + round.index, "is disturbed: " + round);
        }
        odd.ifPresent(lie -> world.note(
                "odd lie", new ReplicaId(cast.liar), "sends a " + lie.letter().type() + " " + lie.departure()));
    }

    private static Optional<Liar.Lie> find(List<Liar.Lie> lies, long id) {
        return lies.stream().filter(lie -> lie.id() == id).findFirst();
    }

    private Scene scene() {
        List<List<Sent>> sent = new ArrayList<>();
        ClusterConfig newest = cast.members.config();
        for (int party = 0; party < cast.size(); party++) {
            sent.add(party == cast.liar ? stream : stage.party(party).sent());
            newest = party == cast.liar
                    ? newest
                    : Scene.newer(newest, stage.party(party).config());
        }
        return new Scene(sent, newest);
    }

    // --- after the last round

    /** Every invocation has to end, and a new one, too. All correct replicas have to execute the same. */
    private void demandProgress() {
        if (world.violation().isPresent()) {
            return;
        }
        world.note("heal", "the network", "is timely from now on, and the liar is silent");
        stage.heal();
        stage.party(cast.replicas).apply(new Input.Invoke("get x"));
        long deadline = world.now() + PROGRESS_TIMEOUT.toNanos();
        while (world.violation().isEmpty() && !isDone()) {
            if (!world.scheduler().step(deadline) || world.scheduler().executed() > MAX_STEPS) {
                world.violated(Invariant.LIVENESS.violated("No progress for a virtual minute: " + standings()));
            }
        }
    }

    private boolean isDone() {
        for (int i = parties.size() - 1; i >= 0; i--) {
            if (parties.get(i).unfinished().isPresent()) {
                return false;
            }
        }
        return parties.stream()
                        .filter(ReplicaParty.class::isInstance)
                        .map(party -> List.of(
                                party.config().epoch(),
                                ((ReplicaParty) party).status().orElseThrow().executed()))
                        .distinct()
                        .count()
                == 1;
    }

    private String standings() {
        List<String> standings = new ArrayList<>();
        for (Party party : parties) {
            party.unfinished().ifPresent(what -> standings.add(party.peer + " " + what));
            if (party instanceof ReplicaParty replica) {
                replica.status()
                        .ifPresent(status -> standings.add(
                                party.peer + " is in " + party.config().epoch() + ", " + status.view()
                                        + ", and has executed up to " + status.executed()));
            }
        }
        return String.join("; ", standings);
    }
}
