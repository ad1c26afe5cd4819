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
 * order. Of two rows that exclude each other, a forced one wins, or else the earlier one. docs/internals/simulator.md gives an overview.
 */
@SuppressWarnings("ImmutableEnumChecker") // Only this table edits a row.
public enum Feature {
    /** The cluster begins at the level of the previous release. */
    PREVIOUS_LEVEL(percent(20).builtIn()),
    /**
     * The map has up to 200 keys in three layers, and values of up to 1 MiB. Operations delete ranges, empty the map, and throw after
     * writing. Each start draws cache and write buffer sizes of 0 to 4 MiB, so replicas write nodes at different times. Some replicas that
     * may lose their store run with the durability {@code memory}.
     */
    MAP(percent(70)),
    /** As in a new cluster. Byzantine replicas answer them with stale results, and some sessions read as a gateway does. */
    FAST_READS(percent(70).mild()),
    /** They flood, forge, reserve turns and collude with faulty replicas. */
    FAULTY_CLIENTS(percent(30).mild()),
    /** Faulty clients' requests may fill the window's bytes. */
    LARGE_REQUESTS(percent(30).mild()),

    ATTACKERS(percent(14)),
    UNDISTURBED(percent(55).of(ATTACKERS).mild()),
    /**
     * Attackers keep clients waiting until each has had 20 results after the faults. Clients never give up, and most runs have only one,
     * since another might replace the primary by chance. A correct replica's USIG may stall across several view changes.
     */
    SLOWDOWNS(percent(50).of(ATTACKERS).mild()),
    /** Clients keep calling until each replica could have led. In half of these runs, a snapshot takes one to four view timeouts. */
    PLAYING_FOR_TIME(percent(50).of(SLOWDOWNS, UNDISTURBED).mild()),
    /** Attackers persist after the faults, among at most five replicas. */
    STRATEGIES(percent(100).of(ATTACKERS).mild().excludes("each has its own limits and its own last phase", SLOWDOWNS)),

    OPERATORS(percent(15).of(MAP).notForUsers().fault()),
    CHANGES(percent(10).mild()),
    /** Raises the feature level and then the service version, with a migration each time. */
    UPGRADES(percent(40)
            .of(CHANGES)
            .notForUsers()
            .excludes("operators deploy the flawed program, which has one version", OPERATORS)),
    /** The cluster begins at a level that this release does not serve. Its clients' calls are refused until the raise. */
    AWAITED_RAISE(percent(35).of(UPGRADES).builtIn().excludes("it begins at another level", PREVIOUS_LEVEL)),

    FAULTY_REPLICAS(percent(70).mild().amongTheF()),
    RANDOM_FAULTS(percent(95).mild().fault()),
    FULL_RESTARTS(percent(20).mild().fault()),
    ROLLING_RESTART(percent(15).mild().fault()),
    /** Clocks run at half to double speed. */
    DRIFTING_CLOCKS(percent(30).mild().excludes("keeps-tenure could not judge such short timeouts", PLAYING_FOR_TIME)),
    /** Clocks jump by hours to years. */
    WRONG_CLOCKS(percent(12).mild().fault()),
    FLAPPING_LINKS(percent(12).mild().fault()),
    /** A link fails in one direction while another replica is down. */
    ONE_WAY_LINK(percent(8).mild().fault()),
    LONG_PAUSES(percent(7).mild().fault()),
    /** A replica fetches a state of up to 400 parts over narrow links. */
    LARGE_STATE(percent(6)
            .mild()
            .fault()
            .excludes("the flawed program keeps all its state in the map", OPERATORS)
            .excludes("hundreds of checkpoints of a large state take too long", ATTACKERS)),
    /** One replica's links never heal. */
    BROKEN_LINKS(percent(20).fault().amongTheF()),
    /** All links keep delays of up to 240 ms. */
    SLOW_NETWORK(percent(20).fault()),
    /** A UI takes up to 600 ms during the faults, or up to 20 ms for ever. Crashes come before or after the counter moves. */
    SLOW_USIGS(percent(30).only(Protocol.MINBFT).fault()),
    /** For a while, USIGs gain 1 to 30 UIs a second, with a reserve of 8. Finally, all budgets are spent for 15 seconds under load. */
    USIG_BUDGETS(percent(20).only(Protocol.MINBFT).notForUsers().fault()),

    /** Some calls exceed their budget, and must leave the map's size unchanged. */
    CALL_BUDGETS(percent(30).of(MAP).ofRegisters().needsServedLevel()),
    /** A plain service wraps the {@code MapService}. */
    WRAPPED_MAP(percent(45).of(CALL_BUDGETS)),
    /** A replica falls behind, and is stopped or cut off while it fetches nodes. */
    MAP_TRANSFERS(percent(55).onVisibleMap().fault()),
    /** A replica stops after its engine has the map, but before its store has the state. */
    CHECKPOINT_CRASHES(percent(35).onVisibleMap().fault()),
    /**
     * Some or all records change or disappear, the engine reports corruption, or a byte of its file changes. The replica may be running,
     * down, fetching a state or ending an epoch.
     */
    MAP_DAMAGE(percent(55).onVisibleMap().fault().amongTheF()),
    /** Clients often ask for a checkpoint, as a backup does first. */
    CHECKPOINT_REQUESTS(percent(40)
            .onVisibleMap()
            .builtIn()
            .excludes("recent-checkpoints cannot judge a revised history", OPERATORS)),
    /** Clients watch keys and ranges. Byzantine replicas hide, alter and invent changes, claim gaps, and refuse. */
    WATCHES(percent(25)
            .needsServedLevel()
            .onVisibleMap()
            .builtIn()
            .excludes("true-watches cannot judge a revised history", OPERATORS)),

    /**
     * An extra client takes backups into memory, and others ask without the right. After catch-up it takes two to five in a row: some
     * from a new session, some right after a reconfiguration, and some whose first END to every replica is lost.
     */
    BACKUPS(percent(25).needsServedLevel()),
    TIMERS_AND_RECEIPTS(percent(30).needsServedLevel().builtIn()),
    PREDICTIONS(percent(20).ofRegisters().excludes("the wrapper does not predict", WRAPPED_MAP)),
    LARGE_RESULTS(percent(12).ofRegisters()),
    DIVERGENCE(percent(35).ofRegisters().fault().amongTheF()),
    /** Some replicas restart with other declarations for a while. */
    MISMATCHES(percent(25).ofRegisters().fault()),
    HUNG_SERVICES(percent(10).fault()),

    /** Faults of up to 1.5 seconds strike at protocol events, such as a VIEW-CHANGE, a state transfer or a new epoch. */
    TRIGGERED_FAULTS(percent(50).fault()),
    /** A replica is removed while it is down, and must find out. Byzantine replicas tell everyone who asks that it was removed. */
    ABSENCE(percent(25)
            .of(CHANGES)
            .notForUsers()
            .fault()
            .excludes("the simulated parties are the first members", OPERATORS)),
    /** Timeouts and sizes vary too. Only maxFrameBytes and quotaMib never do. */
    RARE_LIMITS(percent(85).needsServedLevel()),
    /**
     * Requests outlive their deadlines: half of these runs have the shortest lifetime, time jumps by up to three lifetimes, and
     * Byzantine replicas release requests late.
     */
    LATE_REQUESTS(percent(25).needsServedLevel().builtIn().fault()),
    /**
     * Replicas ignore or invent complaints, and draw their allowances and cool-downs at random. Calls may take longer, but must
     * complete.
     */
    ARBITRARY_HEURISTICS(percent(10).builtIn()),

    /** After half of their calls, correct clients also read from one replica, which may be a Byzantine one. */
    LOCAL_READS(percent(25).needsServedLevel().excludes("true-local-reads cannot judge a revised history", OPERATORS)),
    /** A quarter of the correct calls have 17 to 40 KiB, so their clients reserve turns. */
    BULK_CALLS(percent(18).ofRegisters()),
    /** Some or all replicas have 1 to 100 Mbit/s in each direction. */
    THIN_LINKS(percent(15)),
    /** Some or all replicas need 0.05 to 2 ms for each incoming frame, and for each 16 KiB. */
    SLOW_MACHINES(percent(10)),
    /** Stripes all proposals, or those above a few hundred bytes. Each change of the limits switches stripes off or on. */
    STRIPES(percent(25).needsServedLevel().notForUsers()),
    /** A call, timer or fast read takes up to 30 ms. Some clients alternate between much cheaper and costlier ones. */
    SLOW_SERVICE(percent(15)),
    /** While the faults last, external signers take up to 250 ms, and fail for a while. */
    SLOW_SIGNERS(percent(20).fault()),
    /** Sessions, batches and checkpoints have a new cluster's limits, and one client keeps up to 512 calls in flight. */
    NEW_LIMITS(percent(10)
            .excludes("they have their own limits", ATTACKERS)
            .excludes("a replica would not fall behind a checkpoint", LARGE_STATE));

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

        private Row needsServedLevel() {
            return excludes("it needs limits or queries that an old level lacks", AWAITED_RAISE);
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
