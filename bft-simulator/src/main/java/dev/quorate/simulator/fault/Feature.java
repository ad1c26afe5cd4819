package dev.quorate.simulator.fault;

import dev.quorate.core.Protocol;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The table of all that a run may have. A seed draws each row independently, and {@link Swarm} builds the plan from the rows in this
 * order. Of two rows that exclude each other, a forced one wins, or else the earlier one. docs/internals/simulator.md describes each row.
 */
@SuppressWarnings("ImmutableEnumChecker") // Only this table edits a row.
public enum Feature {
    OLD_LEVEL(percent(20).builtIn()),
    MAP(percent(70)),
    FAST_READS(percent(40).mild()),
    FAULTY_CLIENTS(percent(30).mild()),
    LARGE_REQUESTS(percent(30).mild()),

    ATTACKERS(percent(14)),
    UNDISTURBED(percent(55).of(ATTACKERS).mild()),
    SLOWDOWNS(percent(50).of(ATTACKERS).mild()),
    PLAYING_FOR_TIME(percent(50).of(SLOWDOWNS, UNDISTURBED).mild()),
    STRATEGIES(percent(100).of(ATTACKERS).mild().excludes("each has its own limits and its own last phase", SLOWDOWNS)),

    OPERATORS(percent(15).of(MAP).notForUsers().fault()),
    CHANGES(percent(10).mild()),
    UPGRADES(percent(40)
            .of(CHANGES)
            .notForUsers()
            .excludes("operators deploy the flawed program, which has one version", OPERATORS)),

    FAULTY_REPLICAS(percent(70).mild().amongTheF()),
    RANDOM_FAULTS(percent(95).mild().fault()),
    FULL_RESTARTS(percent(20).mild().fault()),
    ROLLING_RESTART(percent(15).mild().fault()),
    DRIFTING_CLOCKS(percent(30).mild().excludes("keeps-tenure could not judge such short timeouts", PLAYING_FOR_TIME)),
    WRONG_CLOCKS(percent(12).mild().fault()),
    FLAPPING_LINKS(percent(12).mild().fault()),
    ONE_WAY_LINK(percent(8).mild().fault()),
    LONG_PAUSES(percent(7).mild().fault()),
    LARGE_STATE(percent(6)
            .mild()
            .fault()
            .excludes("the flawed program keeps all its state in the map", OPERATORS)
            .excludes("hundreds of checkpoints of a large state take too long", ATTACKERS)),
    BROKEN_LINKS(percent(20).fault().amongTheF()),
    SLOW_NETWORK(percent(20).fault()),
    SLOW_USIGS(percent(30).only(Protocol.MINBFT).fault()),
    USIG_BUDGETS(percent(20).only(Protocol.MINBFT).notForUsers().fault()),

    CALL_BUDGETS(percent(30).of(MAP).fromLevel(3).ofRegisters()),
    WRAPPED_MAP(percent(45).of(CALL_BUDGETS).fromLevel(4)),
    MAP_TRANSFERS(percent(55).onVisibleMap().fault()),
    CHECKPOINT_CRASHES(percent(35).onVisibleMap().fault()),
    MAP_DAMAGE(percent(55).onVisibleMap().fault().amongTheF()),
    PROOFS(percent(40).onVisibleMap().builtIn().excludes("true-proofs cannot judge a revised history", OPERATORS)),
    WATCHES(percent(25).onVisibleMap().builtIn().excludes("true-watches cannot judge a revised history", OPERATORS)),

    BACKUPS(percent(25).fromLevel(2)),
    TIMERS_AND_RECEIPTS(percent(30).fromLevel(4).builtIn()),
    PREDICTIONS(percent(20).ofRegisters().excludes("the wrapper does not predict", WRAPPED_MAP)),
    LARGE_RESULTS(percent(12).ofRegisters()),
    DIVERGENCE(percent(35).ofRegisters().fault().amongTheF()),
    MISMATCHES(percent(25).fromLevel(3).ofRegisters().fault()),
    HUNG_SERVICES(percent(10).fault()),

    TRIGGERED_FAULTS(percent(50).fault()),
    ABSENCE(percent(25)
            .of(CHANGES)
            .notForUsers()
            .fault()
            .excludes("the simulated parties are the first members", OPERATORS)),
    RARE_LIMITS(percent(85)),
    ARBITRARY_HEURISTICS(percent(10).builtIn()),

    BULK_CALLS(percent(18).ofRegisters()),
    THIN_LINKS(percent(15)),
    SLOW_MACHINES(percent(10)),
    STRIPES(percent(25).fromLevel(5).notForUsers().excludes("only the newest level has stripes", OLD_LEVEL));

    /** What the replicas of a simulation run. Each has all features of those before it. */
    public enum Service {
        USERS,
        APPLICATION,
        BUILT_IN
    }

    private final Row row;

    Feature(Row row) {
        this.row = row;
    }

    /** Its name on the command line and in reports. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** The feature with this {@link #label}. Throws {@link IllegalArgumentException} if there is none. */
    public static Feature labelled(String label) {
        return Stream.of(values())
                .filter(feature -> feature.label().equals(label))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "unknown feature " + label + "; known: " + labels(List.of(values()))));
    }

    /** The labels, separated by commas. */
    public static String labels(Collection<Feature> features) {
        return features.stream().map(Feature::label).collect(Collectors.joining(","));
    }

    public boolean appliesTo(Service service) {
        return withNeeds().allMatch(feature -> service.compareTo(feature.row.service) >= 0);
    }

    /** Why no run can have both features, even if they are forced; empty if some run of the campaign must have both. */
    public Optional<String> whyNotWith(Feature other) {
        return withNeeds()
                .flatMap(one -> other.withNeeds()
                        .flatMap(two -> Stream.of(one.row.exclusions.get(two), two.row.exclusions.get(one))))
                .filter(Objects::nonNull)
                .findFirst();
    }

    /** Whether a run may begin below this feature's level, provided that an upgrade raises the level. */
    boolean awaitsItsLevel() {
        return this == TIMERS_AND_RECEIPTS;
    }

    /** This feature and all that it needs. */
    Stream<Feature> withNeeds() {
        return Stream.concat(Stream.of(this), row.needs.stream().flatMap(Feature::withNeeds));
    }

    Row row() {
        return row;
    }

    private static Row percent(int percent) {
        return new Row(percent);
    }

    /** The columns of the table. The percentage is of the runs that meet the row's conditions. */
    static final class Row {
        final int percent;
        final Map<Feature, String> exclusions = new LinkedHashMap<>();
        List<Feature> needs = List.of();
        List<Protocol> protocols = List.of(Protocol.values());
        Service service = Service.USERS;
        int level = 1;
        boolean isMild;

        private Row(int percent) {
            this.percent = percent;
        }

        private Row of(Feature... needed) {
            needs = List.of(needed);
            return this;
        }

        private Row excludes(String reason, Feature other) {
            exclusions.put(other, reason);
            return this;
        }

        private Row fromLevel(int minimum) {
            level = minimum;
            return this;
        }

        /** The protocol with which the run must begin. */
        private Row only(Protocol protocol) {
            protocols = List.of(protocol);
            return this;
        }

        /** Mild runs draw it, too. */
        private Row mild() {
            isMild = true;
            return this;
        }

        /** It tests nothing of a user's service, or needs the service's cooperation. */
        private Row notForUsers() {
            service = Service.APPLICATION;
            return this;
        }

        private Row builtIn() {
            service = Service.BUILT_IN;
            return this;
        }

        private Row ofRegisters() {
            return builtIn()
                    .excludes("it varies the registers, and operators deploy the flawed program instead", OPERATORS);
        }

        private Row onVisibleMap() {
            return of(MAP).excludes("the wrapper hides the map from the replicas", WRAPPED_MAP);
        }

        private Row fault() {
            return excludes("a fault might replace the faulty primary by chance", UNDISTURBED);
        }

        private Row amongTheF() {
            return excludes("the attackers are f faulty replicas already", ATTACKERS);
        }
    }
}
