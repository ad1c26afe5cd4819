package dev.quorate.sample.kv.workload;

import dev.quorate.crypto.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What clients did with one key. It is linearizable (Herlihy and Wing 1990) if the calls can be put into one order that
 * keeps real time and explains every result. A store is linearizable if each of its keys is.
 *
 * <p>A client has one call at a time, and none after one without a result. So at most as many calls overlap as there are
 * clients, and all orders of them can be tried.
 *
 * @param calls in the order of their invocations
 * @param fromStart whether the key was absent before the first call; otherwise it may have had any value
 */
public record KeyHistory(List<Call> calls, boolean fromStart) {
    /** Stands for all values that no call mentions: they make no difference. */
    private static final Bytes OTHER = Bytes.wrap("a value that no call mentions".getBytes(StandardCharsets.UTF_8));

    /** What the key may be like: its value, and which clients' open calls have taken effect, as bits. */
    private record State(Optional<Bytes> value, long applied) {
        boolean has(Call call) {
            return (applied & 1L << call.client()) != 0;
        }

        State with(Call call) {
            return new State(call.after(value), applied | 1L << call.client());
        }

        State without(Call call) {
            return new State(value, applied & ~(1L << call.client()));
        }
    }

    /** From an absent key on. */
    static KeyHistory of(List<Call> calls) {
        return new KeyHistory(
                calls.stream()
                        .sorted(Comparator.comparingLong(Call::invokedNanos))
                        .toList(),
                true);
    }

    /** Empty if this history is linearizable; otherwise a small part of it that is not. */
    Optional<KeyHistory> violation() {
        return firstUnexplained()
                .map(this::until)
                .map(KeyHistory::withLateStart)
                .map(KeyHistory::withoutReads);
    }

    private boolean isLinearizable() {
        return firstUnexplained().isEmpty();
    }

    /**
     * The first call, by the time of its result, whose result no order explains. Follows all states that the key may be
     * in from one result to the next (just-in-time linearization, Lowe 2017).
     */
    private Optional<Call> firstUnexplained() {
        Set<State> states = new HashSet<>();
        startValues().forEach(value -> states.add(new State(value, 0)));
        Map<Integer, Call> open = new TreeMap<>();
        int invoked = 0;
        for (Call returned : returns()) {
            // What begins in the moment in which another call ends may overlap it.
            while (invoked < calls.size() && calls.get(invoked).invokedNanos() <= returned.returnedNanos()) {
                Call call = calls.get(invoked++);
                open.put(call.client(), call);
            }
            Set<State> next = apply(returned, states, open.values().stream().toList());
            if (next.isEmpty()) {
                return Optional.of(returned);
            }
            states.clear();
            states.addAll(next);
            open.remove(returned.client());
        }
        return Optional.empty();
    }

    private List<Call> returns() {
        return calls.stream()
                .filter(call -> call.result().isPresent())
                .sorted(Comparator.comparingLong(Call::returnedNanos))
                .toList();
    }

    private Stream<Optional<Bytes>> startValues() {
        return fromStart
                ? Stream.of(Optional.empty())
                : Stream.concat(
                        Stream.of(Optional.empty(), Optional.of(OTHER)),
                        calls.stream().map(Call::requiredValue));
    }

    /** The states in which the call has taken effect, perhaps after other open ones. */
    private static Set<State> apply(Call returned, Set<State> states, List<Call> open) {
        Set<State> applied = new HashSet<>();
        Set<State> seen = new HashSet<>(states);
        Deque<State> rest = new ArrayDeque<>(states);
        while (!rest.isEmpty()) {
            State state = rest.remove();
            if (state.has(returned)) {
                applied.add(state.without(returned));
                continue;
            }
            for (Call call : open) {
                if (!state.has(call) && call.fits(state.value()) && seen.add(state.with(call))) {
                    rest.add(state.with(call));
                }
            }
        }
        return applied;
    }

    /** Leaves out what was invoked when that call had returned: it was not needed to find out. */
    private KeyHistory until(Call last) {
        return new KeyHistory(
                calls.stream()
                        .filter(call -> call.invokedNanos() <= last.returnedNanos())
                        .toList(),
                fromStart);
    }

    /** Leaves out what came before a moment without an open call, if the rest is wrong whatever the key's value was. */
    private KeyHistory withLateStart() {
        KeyHistory shortest = this;
        long returned = Long.MIN_VALUE;
        for (int i = 0; i < calls.size(); i++) {
            if (i > 0 && returned < calls.get(i).invokedNanos()) {
                KeyHistory later = new KeyHistory(calls.subList(i, calls.size()), false);
                if (later.isLinearizable()) {
                    break; // And so is any part of it that begins later.
                }
                shortest = later;
            }
            returned = Math.max(returned, calls.get(i).returnedNanos());
        }
        return shortest;
    }

    /** Leaves out reads that are not needed to see that something is wrong: they explain nothing. */
    private KeyHistory withoutReads() {
        KeyHistory shortest = this;
        for (Call call : calls) {
            if (call.isRead()) {
                List<Call> others = new ArrayList<>(shortest.calls);
                others.remove(call);
                KeyHistory without = new KeyHistory(List.copyOf(others), fromStart);
                shortest = without.isLinearizable() ? shortest : without;
            }
        }
        return shortest;
    }
}
