package dev.quorate.simulator.explore;

import dev.quorate.simulator.observation.Invariant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What one party may do in one round. Parties do not affect each other within a round, so each is asked alone, and each answer is
 * remembered. An unknown one is computed by replaying that party's inputs from the start.
 */
final class Reactions {
    /** A choice, and the state that it leads to. */
    record Option(Move.Choice choice, Local state) {}

    private record Live(Stage stage, Party party, Local state) {}

    private final Cast cast;
    private final Map<Integer, Live> lastLive = new HashMap<>();
    private final Map<Long, Local> states = new HashMap<>();
    /** The state after each of some inputs, by the state before and these inputs. */
    private final Map<Long, List<Local>> steps = new HashMap<>();

    private final Map<Long, List<Option>> crashes = new HashMap<>();

    Reactions(Cast cast) {
        this.cast = cast;
    }

    Local initial(int number) {
        Party party = new Stage(cast, 1).add(number);
        return Local.of(party, number, null, -1, List.of(), party.print(), false);
    }

    /** The state after an undisturbed round. */
    Local usual(Local from, Round round, List<List<Letter>> inbox) {
        List<Local> after = steps(from, round, Move.Choice.ALL.inputs(round, inbox));
        return after.isEmpty() ? from : after.getLast();
    }

    /**
     * One option for each different reaction. The party gets one of the lies or none, and its messages sender by sender: any
     * sender may be first, and the delivery may end anywhere. Of choices with the same reaction, the fullest is kept.
     */
    List<Option> options(Local from, Round round, Scene scene, List<Liar.Lie> lies) {
        Map<Long, Option> options = new LinkedHashMap<>();
        for (int i = 0; i <= lies.size(); i++) {
            Optional<Liar.Lie> lie = i < lies.size() ? Optional.of(lies.get(i)) : Optional.empty();
            List<List<Letter>> inbox = scene.inbox(round, from.party(), cast.liar, lie.map(Liar.Lie::letter));
            OptionalLong id = lie.map(one -> OptionalLong.of(one.id())).orElse(OptionalLong.empty());
            for (int first = 0; first < inbox.size(); first++) {
                Move.Choice whole = new Move.Choice(id, first, Integer.MAX_VALUE, Optional.empty());
                List<Local> after = steps(from, round, whole.inputs(round, inbox));
                for (int count = after.size(); count > 0; count--) {
                    Local state = after.get(count - 1);
                    options.putIfAbsent(state.print(), new Option(whole.upTo(count), state));
                }
                if (after.getLast().print() == from.print()) {
                    break; // All messages together cause nothing, so no part of them does.
                }
            }
        }
        options.putIfAbsent(from.print(), new Option(Move.Choice.ALL.upTo(0), from));
        return List.copyOf(options.values());
    }

    /** The different states in which a replica restarts if it crashes at some point of this choice. */
    List<Option> crashes(Local from, Round round, Move.Choice choice, List<List<Letter>> inbox) {
        List<Input> inputs = choice.inputs(round, inbox);
        List<Option> found = crashes.computeIfAbsent(key(from, round, inputs), first -> {
            Map<Long, Option> options = new LinkedHashMap<>();
            for (Input.Crash crash : crashPoints(from, inputs)) {
                Move.Choice crashing = choice.crashing(crash);
                List<Input> all = crashing.inputs(round, inbox);
                Local state = compute(from, round, all, all.size()).get(0);
                options.putIfAbsent(state.print(), new Option(crashing, state));
            }
            return List.copyOf(options.values());
        });
        return found.stream()
                .map(option ->
                        new Option(choice.crashing(option.choice().crash().orElseThrow()), option.state()))
                .toList();
    }

    private List<Input.Crash> crashPoints(Local from, List<Input> inputs) {
        ReplicaParty replica = (ReplicaParty) bring(from).party();
        long operations = replica.diskOperations();
        long sends = replica.sends();
        inputs.forEach(replica::apply);
        List<Input.Crash> points = new ArrayList<>();
        for (int point = 0; point < replica.diskOperations() - operations; point++) {
            points.add(new Input.Crash(Input.Crash.Moment.KILLED_AT_DISK, point));
            points.add(new Input.Crash(Input.Crash.Moment.POWER_LOST_AT_DISK, point));
        }
        for (int point = 0; point <= replica.sends() - sends; point++) {
            points.add(new Input.Crash(Input.Crash.Moment.KILLED_BEFORE_SENDING, point));
            points.add(new Input.Crash(Input.Crash.Moment.POWER_LOST_BEFORE_SENDING, point));
        }
        return points;
    }

    private List<Local> steps(Local from, Round round, List<Input> inputs) {
        return inputs.isEmpty()
                ? List.of()
                : steps.computeIfAbsent(key(from, round, inputs), first -> compute(from, round, inputs, 1));
    }

    private static long key(Local from, Round round, List<Input> inputs) {
        long key = Fingerprints.mix(name(from.party(), from.round(), from.print()), round.index);
        for (Input input : inputs) {
            key = Fingerprints.mix(
                    key,
                    input instanceof Input.Deliver one
                            ? one.letter().exact()
                            : input.toString().hashCode());
        }
        return key;
    }

    private static long name(int party, int round, long print) {
        return Fingerprints.mix(Fingerprints.mix(party, round), print);
    }

    /** The states after {@code least} of the inputs, and after each further one. */
    private List<Local> compute(Local from, Round round, List<Input> inputs, int least) {
        Live live = bring(from);
        Party party = live.party();
        live.stage().enter(round.index);
        long[] prints = new long[inputs.size()];
        Map<Long, Local> fullest = new HashMap<>();
        for (int i = 0; i < inputs.size(); i++) {
            boolean isBroken = !survives(party, inputs.get(i), i + 1 >= least);
            if (i + 1 >= least) {
                // A broken party has no state to compare, so its inputs tell it from others.
                long print = isBroken ? key(from, round, inputs.subList(0, i + 1)) : party.print();
                prints[i] = name(from.party(), round.index, print);
                if (!states.containsKey(prints[i])) {
                    fullest.put(
                            prints[i],
                            Local.of(
                                    party, from.party(), from, round.index, inputs.subList(0, i + 1), print, isBroken));
                }
            }
        }
        states.putAll(fullest);
        Local last = fullest.get(prints[prints.length - 1]);
        if (last != null) {
            lastLive.put(from.party(), new Live(live.stage(), party, last));
        }
        return Arrays.stream(prints).skip(least - 1L).mapToObj(states::get).toList();
    }

    /** A party in this state. The next round usually goes on from the state that was computed last, which needs no replay. */
    @SuppressWarnings("ReferenceEquality") // The very inputs that stand for the state.
    private Live bring(Local state) {
        Live last = lastLive.get(state.party());
        if (last != null && last.state() == state) {
            return lastLive.remove(state.party());
        }
        Stage stage = new Stage(cast, 1);
        return new Live(stage, state.replayOn(stage), state);
    }

    private static boolean survives(Party party, Input input, boolean mustRun) {
        try {
            party.apply(input);
        } catch (RuntimeException e) {
            party.world.violated(Invariant.SURVIVES_INPUT.violated(e.toString()));
        }
        boolean hasStopped =
                party instanceof ReplicaParty replica && replica.status().isEmpty();
        return party.world.violation().isEmpty() && !(mustRun && hasStopped);
    }
}
