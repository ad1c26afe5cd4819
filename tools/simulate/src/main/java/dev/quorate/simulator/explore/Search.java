package dev.quorate.simulator.explore;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.smr.Notice;
import dev.quorate.crypto.Digest;
import dev.quorate.simulator.node.CoreFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Searches one small world: first its undisturbed history, then all with one disturbed round, then all with two, and so on. So a
 * counterexample has as few disturbances as possible. Not thread-safe.
 */
public final class Search {
    /**
     * All parties before a round.
     *
     * @param locals by party; null for the liar
     * @param stream the liar's messages with a UI
     * @param move what led here from {@code before}; null if the round was undisturbed
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared, and there are millions.
    private record State(int round, Local[] locals, List<Sent> stream, int crashes, State before, Move move) {}

    private final SmallWorld world;
    private final List<Round> rounds;
    private final Cast cast;
    private final Liar liar;
    private final Reactions reactions;
    private final Set<Long> visited = new HashSet<>();
    private final Set<History.OddLie> oddLies = new HashSet<>();
    /** The final states of single parties that some played history has had. */
    private final Set<Long> played = new HashSet<>();

    /** The states that the current depth has reached first. */
    private List<State> reached = new ArrayList<>();

    private boolean goesDeeper;
    private boolean playsAll = true;
    private Counterexample counterexample;
    private volatile long histories;

    public Search(SmallWorld world, CoreFactory cores) {
        this.world = world;
        this.rounds = world.rounds();
        this.cast = new Cast(world, cores);
        this.liar = new Liar(cast);
        this.reactions = new Reactions(cast);
    }

    /** How many histories it has played so far. For any thread. */
    public long histories() {
        return histories;
    }

    /** Searches to this depth, or up to the first violation. Call it once. */
    public Exploration run(Depth limit) {
        return run(limit, () -> false);
    }

    /** Searches as {@link #run(Depth)} does, but may be stopped. The result then names the last depth that it has finished. */
    public Exploration run(Depth limit, BooleanSupplier mustStop) {
        Local[] initial = new Local[cast.size()];
        Arrays.setAll(initial, party -> party == cast.liar ? null : reactions.initial(party));
        int depth = 0;
        goesDeeper = limit.safety() > 0;
        follow(new State(0, initial, List.of(), 0, null, null));
        while (goesDeeper && !reached.isEmpty() && counterexample == null) {
            List<State> last = reached;
            reached = new ArrayList<>();
            goesDeeper = ++depth < limit.safety();
            playsAll = depth <= limit.progress();
            for (int i = 0; i < last.size() && counterexample == null; i++) {
                if (mustStop.getAsBoolean()) {
                    return result(new Depth(depth - 1, limit.progress()));
                }
                disturb(last.get(i));
            }
        }
        int safety = goesDeeper && counterexample == null ? Depth.ALL : depth;
        return result(new Depth(safety, playsAll ? safety : limit.progress()));
    }

    private Exploration result(Depth depth) {
        return new Exploration(world, depth, visited.size(), histories, Optional.ofNullable(counterexample));
    }

    /** The history in which nothing is disturbed. */
    public Counterexample.Replay undisturbed() {
        return replay(new History(Map.of(), Optional.empty()));
    }

    /** Goes on without disturbances, up to a known state or the end. */
    private void follow(State from) {
        for (State state = from; counterexample == null && visited.add(print(state)); state = usual(state)) {
            if (state.round() == rounds.size() || isBroken(state)) {
                if (hasNewParty(state) || isBroken(state) || playsAll || disagrees(state)) {
                    play(history(state, Optional.empty()));
                }
                return;
            }
            if (goesDeeper && !rounds.get(state.round()).calm) {
                reached.add(state);
            }
        }
    }

    private State usual(State state) {
        Round round = rounds.get(state.round());
        Scene scene = scene(state);
        Optional<Letter> lie = liar.usual(round, scene).map(Liar.Lie::letter);
        if (round.liesInStream() && lie.isPresent()) {
            scene = scene.with(cast.liar, lie.get(), round);
            lie = Optional.empty();
        }
        Local[] next = state.locals().clone();
        for (int party = 0; party < next.length; party++) {
            if (next[party] != null && round.includes(party)) {
                next[party] = reactions.usual(next[party], round, scene.inbox(round, party, cast.liar, lie));
            }
        }
        return new State(round.index + 1, next, stream(scene), state.crashes(), state, null);
    }

    // --- disturbances

    private void disturb(State state) {
        Round round = rounds.get(state.round());
        Scene scene = scene(state);
        for (Liar.Lie lie : liar.odd(round, scene)) {
            History.OddLie odd = new History.OddLie(round.index, lie.id());
            if (counterexample == null && oddLies.add(odd)) {
                play(history(state, Optional.of(odd)));
            }
        }
        disturb(state, round, scene, List.of());
    }

    /** With these lies in the liar's stream, and with all that it may add to them. */
    private void disturb(State state, Round round, Scene scene, List<Long> stream) {
        List<Liar.Lie> lies = liar.plain(round, scene);
        List<Liar.Lie> single = round.liesInStream() ? List.of() : lies;
        List<List<Reactions.Option>> options = new ArrayList<>();
        for (int party = 0; party < cast.size(); party++) {
            Local local = state.locals()[party];
            options.add(
                    local != null && round.includes(party)
                            ? reactions.options(local, round, scene, single)
                            : List.of(new Reactions.Option(Move.Choice.ALL, local)));
        }
        combine(state, scene, stream, options, state.crashes());
        for (int party = 0; party < cast.replicas && state.crashes() < world.crashes(); party++) {
            if (party != cast.liar && round.includes(party)) {
                List<List<Reactions.Option>> crashing = new ArrayList<>(options);
                crashing.set(party, crashes(state.locals()[party], round, scene, options.get(party), single));
                combine(state, scene, stream, crashing, state.crashes() + 1);
            }
        }
        if (round.liesInStream() && stream.size() < round.longestLie) {
            for (Liar.Lie lie : lies) {
                List<Long> longer = new ArrayList<>(stream);
                longer.add(lie.id());
                disturb(state, round, scene.with(cast.liar, lie.letter(), round), longer);
            }
        }
    }

    private List<Reactions.Option> crashes(
            Local local, Round round, Scene scene, List<Reactions.Option> options, List<Liar.Lie> lies) {
        List<Reactions.Option> crashes = new ArrayList<>();
        for (Reactions.Option option : options) {
            Optional<Letter> lie = option.choice().lieAmong(lies);
            crashes.addAll(reactions.crashes(
                    local, round, option.choice(), scene.inbox(round, local.party(), cast.liar, lie)));
        }
        return crashes;
    }

    /** Follows every combination of one option for each party. */
    private void combine(
            State state, Scene scene, List<Long> stream, List<List<Reactions.Option>> options, int crashes) {
        int combinations = options.stream().mapToInt(List::size).reduce(1, Math::multiplyExact);
        for (int combination = 0; combination < combinations; combination++) {
            Local[] locals = new Local[cast.size()];
            List<Move.Choice> choices = new ArrayList<>(cast.size());
            int rest = combination;
            for (List<Reactions.Option> ofParty : options) {
                Reactions.Option option = ofParty.get(rest % ofParty.size());
                rest /= ofParty.size();
                locals[choices.size()] = option.state();
                choices.add(option.choice());
            }
            follow(new State(state.round() + 1, locals, stream(scene), crashes, state, new Move(stream, choices)));
        }
    }

    // --- states

    private Scene scene(State state) {
        List<List<Sent>> sent = new ArrayList<>();
        ClusterConfig newest = cast.members.config();
        for (Local local : state.locals()) {
            sent.add(local == null ? state.stream() : local.sent());
            newest = local == null ? newest : Scene.newer(newest, local.config());
        }
        return new Scene(sent, newest);
    }

    private List<Sent> stream(Scene scene) {
        return cast.liar < 0 ? List.of() : scene.sent().get(cast.liar);
    }

    /** After the last round the liar is silent, so what no replica has got of its stream does not matter. */
    private long print(State state) {
        long print = Fingerprints.mix(state.round(), state.crashes());
        for (Local local : state.locals()) {
            print = Fingerprints.mix(print, local == null ? 0 : local.print());
        }
        for (Sent sent : state.round() == rounds.size() ? List.<Sent>of() : state.stream()) {
            print = Fingerprints.mix(print, sent.letter().print());
        }
        return print;
    }

    private static boolean isBroken(State state) {
        for (Local local : state.locals()) {
            if (local != null && local.isBroken()) {
                return true;
            }
        }
        return false;
    }

    private boolean hasNewParty(State state) {
        int before = played.size();
        for (Local local : state.locals()) {
            if (local != null) {
                played.add(Fingerprints.mix(local.party(), local.print()));
            }
        }
        return played.size() > before;
    }

    private static boolean disagrees(State state) {
        Map<SequenceNumber, Digest> committed = new HashMap<>();
        for (Local local : state.locals()) {
            for (Notice.Committed batch : local == null ? List.<Notice.Committed>of() : local.committed()) {
                if (!committed
                        .computeIfAbsent(batch.sequenceNumber(), first -> batch.digest())
                        .equals(batch.digest())) {
                    return true;
                }
            }
        }
        return false;
    }

    // --- histories

    private static History history(State last, Optional<History.OddLie> oddLie) {
        Map<Integer, Move> moves = new HashMap<>();
        for (State state = last; state != null; state = state.before()) {
            if (state.move() != null) {
                moves.put(state.round() - 1, state.move());
            }
        }
        return new History(moves, oddLie);
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // Only this thread writes.
    private void play(History history) {
        histories++;
        new Playback(cast, liar, 1)
                .play(rounds, history)
                .ifPresent(violation -> counterexample = new Counterexample(violation, replay(history)));
    }

    private Counterexample.Replay replay(History history) {
        return (events, watcher) -> {
            Playback playback = new Playback(cast, liar, events);
            watcher.accept(playback.world());
            playback.play(rounds, history);
            return playback.world().journal().lastInWords();
        };
    }
}
