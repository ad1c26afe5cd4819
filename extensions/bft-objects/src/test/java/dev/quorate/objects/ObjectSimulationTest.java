package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.Protocol;
import dev.quorate.simulator.Simulation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ObjectSimulationTest {
    @Test
    @Tag("long")
    void anObjectSurvivesFaults() {
        ObjectSimulation.of(Accounts.class, Ledger::new).requireHolds(4);
        ObjectSimulation.of(Accounts.class, Ledger::new)
                .protocol(Protocol.MINBFT)
                .requireHolds(4);
    }

    /** The ledger has only plain fields, so any entry in its map belongs to a key. A short run may draw no keyed write. */
    @Test
    @Tag("long")
    void someCallsHaveAKey() {
        List<ObjectService> services = new ArrayList<>();
        Simulation simulation = ObjectSimulation.of(() -> {
                    ObjectService service = ObjectService.of(Accounts.class, Ledger::new);
                    services.add(service);
                    return service;
                })
                .inOneJvm();
        LongStream.range(0, 4).forEach(simulation::run);

        assertThat(services).anyMatch(service -> service.state().size() > 0);
    }

    @Test
    @Tag("long")
    void callsMayBeChosen() {
        ObjectSimulation.of(
                        Accounts.class,
                        () -> ObjectService.of(Accounts.class, Ledger::new),
                        (accounts, random) -> accounts.deposit("ann", random.nextInt(3)))
                .requireHolds(1);
    }

    interface Counter {
        long add(int amount);

        @ReadOnly
        long get(String name);
    }

    /** Notes who reads. */
    private static final class Nosy implements Counter {
        private final SortedMap<String, Integer> readers = new TreeMap<>();
        private long value;

        @Override
        public long add(int amount) {
            value += amount;
            return value;
        }

        @Override
        public long get(String name) {
            readers.merge(String.valueOf(name), 1, Integer::sum);
            return value;
        }
    }

    @Test
    void aReadThatChangesSomethingIsNamed() {
        assertThatThrownBy(() -> ObjectSimulation.of(Counter.class, Nosy::new).requireHolds(3))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining(
                        "Counter.get(String) long is @ReadOnly, and changes the state of the object: Nosy.readers");
    }

    /** Depends on what is in none of its fields. */
    private static final class Forgetful implements Counter {
        private transient long value;

        @Override
        public long add(int amount) {
            value += amount;
            return value;
        }

        @Override
        public long get(String name) {
            return value;
        }
    }

    @Test
    void theReportSpeaksOfCalls() {
        assertThatThrownBy(
                        () -> ObjectSimulation.of(Counter.class, Forgetful::new).requireHolds(30))
                .isInstanceOf(AssertionError.class)
                .satisfies(e -> assertThat(e.getMessage())
                        .containsPattern(
                                "(add|get)\\(.*\\) gives \\S+ in an object that was never restored, but \\S+ in one that was restored")
                        .startsWith("The service fails its own check: ")
                        .doesNotContain("the run:", "virtual seconds")
                        .containsPattern("to repeat it: run\\(\\d+\\) of the same Simulation"));
    }

    record Amount(long cents) {
        Amount {
            if (cents <= 0) {
                throw new IllegalArgumentException("not positive");
            }
        }
    }

    interface Till {
        void take(String name, Amount amount, List<Double> rates);
    }

    private static final class Recording implements Till {
        private final StoredMap<String, Long> sums = new StoredMap<>();
        private final transient Set<Object> seen;
        private long calls;

        private Recording(Set<Object> seen) {
            this.seen = seen;
        }

        @Override
        public void take(String name, Amount amount, List<Double> rates) {
            seen.addAll(Arrays.asList(name, amount));
            seen.addAll(rates);
            sums.put(name, Math.addExact(calls++, amount.cents()));
        }
    }

    @Test
    @Tag("long")
    void hostileValuesReachAnObjectWithStoredCollectionsAndRecordsThatCheck() {
        Set<Object> seen = new HashSet<>();
        ObjectSimulation.of(Till.class, () -> new Recording(seen)).requireHolds(2);
        assertThat(seen).contains(null, "a", new Amount(1), new Amount(Long.MAX_VALUE), Double.NaN);
    }

    /** The order of both differs from process to process. */
    record Team(Set<String> members, Map<String, Integer> shifts) {
        Team {
            members = Set.copyOf(members);
            shifts = Map.copyOf(shifts);
        }
    }

    interface Duty {
        void assign(Team team);
    }

    private static final class FirstMember implements Duty {
        private String onDuty = "";

        @Override
        public void assign(Team team) {
            onDuty = team.members().stream().findFirst().orElse(onDuty);
        }
    }

    private static final class FirstShift implements Duty {
        private final StoredValue<String> onDuty = new StoredValue<>();

        @Override
        public void assign(Team team) {
            team.shifts().keySet().stream().findFirst().ifPresent(onDuty::set);
        }
    }

    private static final class LeastMember implements Duty {
        private final List<Team> teams = new ArrayList<>();
        private String onDuty = "";

        @Override
        public void assign(Team team) {
            teams.add(team);
            onDuty = team.members().stream().sorted().findFirst().orElse(onDuty);
        }
    }

    @Test
    @Tag("long")
    void dependenceOnTheOrderOfAnImmutableSetIsFound() {
        assertThatThrownBy(
                        () -> ObjectSimulation.of(Duty.class, FirstMember::new).requireHolds(3))
                .hasMessageContaining("first differ in assign(Team[")
                .hasMessageContaining("FirstMember.onDuty of Duty differs");
    }

    @Test
    @Tag("long")
    void soIsThatOfAMapButNotAChoiceThatIgnoresTheOrder() {
        assertThatThrownBy(
                        () -> ObjectSimulation.of(Duty.class, FirstShift::new).requireHolds(4))
                .hasMessageContaining("Afterwards, Duty.onDuty");
        ObjectSimulation.of(Duty.class, LeastMember::new).requireHolds(1);
    }
}
