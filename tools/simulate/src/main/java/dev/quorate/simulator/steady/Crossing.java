package dev.quorate.simulator.steady;

import static dev.quorate.simulator.steady.Part.AMBUSHES;
import static dev.quorate.simulator.steady.Part.CHATTERS;
import static dev.quorate.simulator.steady.Part.CLINGS;
import static dev.quorate.simulator.steady.Part.DEAF;
import static dev.quorate.simulator.steady.Part.EXPIRES;
import static dev.quorate.simulator.steady.Part.FEIGNS;
import static dev.quorate.simulator.steady.Part.FLOODS;
import static dev.quorate.simulator.steady.Part.HIDES_PADDING;
import static dev.quorate.simulator.steady.Part.HOARDS;
import static dev.quorate.simulator.steady.Part.HOLDS;
import static dev.quorate.simulator.steady.Part.LAGS;
import static dev.quorate.simulator.steady.Part.LINGERS;
import static dev.quorate.simulator.steady.Part.MUTE;
import static dev.quorate.simulator.steady.Part.NIBBLES;
import static dev.quorate.simulator.steady.Part.PACES;
import static dev.quorate.simulator.steady.Part.PADS;
import static dev.quorate.simulator.steady.Part.RATIONS;
import static dev.quorate.simulator.steady.Part.REJOINS;
import static dev.quorate.simulator.steady.Part.REJOINS_TO_LEAD;
import static dev.quorate.simulator.steady.Part.RESIGNS;
import static dev.quorate.simulator.steady.Part.SLOWS;
import static dev.quorate.simulator.steady.Part.SPINS;
import static dev.quorate.simulator.steady.Part.STARVES;
import static dev.quorate.simulator.steady.Part.STUFFS;
import static dev.quorate.simulator.steady.Part.SURPRISES;
import static dev.quorate.simulator.steady.Part.TRICKLES;
import static dev.quorate.simulator.steady.Part.UNSEATS;
import static dev.quorate.simulator.steady.Part.USES_UP_TRIALS;
import static dev.quorate.simulator.steady.Part.WITHHOLDS_VOTES;

import dev.quorate.core.Limits;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Crosses every {@link Attack} with every {@link Scene}. A case is called {@code PART,PART@SCENE}, and lasts for two or three rotations of
 * long tenures. Its goal follows from who attacks (docs/internals/tenures.md, "The bound").
 *
 * <p>Its calls are compared with those of a control without the attack. There, a correct client sends any bulk that the attack does,
 * and a replica that is {@code mute} or {@code resigns} still is or does.
 */
final class Crossing {
    /** A case lasts for the fewest whole rotations that fill this time. */
    private static final int LEAST_SECONDS = 180;

    private static final int TENURE_SECONDS = 20;
    private static final String HEALTHY = "healthy";

    /** @param isStrict whether no call may fail, and each single client has to keep its share */
    private record Named(String name, Attack attack, Scene scene, boolean isStrict) {}

    /** Each attack in the scene where it does most harm. */
    private static final List<Named> NAMED = List.of(
            named("rotation-on-slow-machines", Scene.SLOW_MACHINES),
            named("rotation-with-slow-service", Scene.SLOW_SERVICE),
            named("primary-feigns-slow-service", Scene.SLOW_SERVICE, HOLDS, CHATTERS, UNSEATS),
            named("client-unseats-slow-signers", Scene.SLOW_SIGNERS, UNSEATS),
            named("rotation-on-lossy-links", Scene.LOSSY),
            named("rotation-on-full-links", Scene.CROWD),
            named("rotation-with-stripes", Scene.STRIPED),
            named("rotation-under-overload", Scene.OVERLOAD),
            named("small-beside-largest", Scene.MIXED),
            named("primary-paces", Scene.MEDIUM_CALLS, PACES),
            named("primary-rations-turns", Scene.BULK, RATIONS, SLOWS),
            named("backup-pads-with-batches", Scene.THIN, PADS, RESIGNS, MUTE),
            named("backup-feigns-lag", Scene.CROWD, LAGS),
            strict("backup-rejoins", Scene.SMALL_CALLS, REJOINS),
            strict("backup-rejoins-to-lead", Scene.SMALL_CALLS, REJOINS_TO_LEAD, DEAF),
            named("backup-rejoins-beside-largest", Scene.LARGEST, REJOINS),
            strict("client-complains", Scene.SMALL_CALLS, UNSEATS),
            named("clients-reserve-in-vain", Scene.RARE_HUGE_CALLS, HOARDS, NIBBLES),
            named("client-hoards-turns", Scene.FULL, HOARDS, FLOODS),
            strict("primary-feigns-full-uplink", Scene.SMALL_CALLS, HOLDS, FEIGNS, CHATTERS, UNSEATS),
            strict("primary-just-in-time-and-reservation", Scene.SMALL_CALLS, LINGERS, FEIGNS),
            named("client-and-lingering-replica", Scene.SMALL_CALLS, LINGERS, USES_UP_TRIALS, UNSEATS),
            named("client-and-rationing-replica", Scene.BULK, RATIONS, SLOWS, UNSEATS),
            named("client-and-starving-replica", Scene.THIN, STARVES, CHATTERS, UNSEATS, SURPRISES),
            named("client-and-clinging-replica", Scene.THINNEST, STARVES, SPINS, CLINGS, UNSEATS),
            named("client-stuffs-the-handover", Scene.THINNEST, STARVES, WITHHOLDS_VOTES, CHATTERS, UNSEATS, STUFFS),
            named("clients-ambush-primaries", Scene.SPARSE, DEAF, WITHHOLDS_VOTES, UNSEATS, AMBUSHES),
            named("primary-lets-largest-calls-expire", Scene.HUGE_CALLS, EXPIRES, CHATTERS),
            strict("client-and-deaf-replica", Scene.SMALL_CALLS, DEAF, UNSEATS),
            strict("client-and-rejoining-replica", Scene.SMALL_CALLS, REJOINS, DEAF, UNSEATS),
            strict("client-and-replica-rejoins-to-lead", Scene.SMALL_CALLS, REJOINS_TO_LEAD, DEAF, UNSEATS),
            strict("client-and-padding-replica", Scene.SMALL_CALLS, HIDES_PADDING, DEAF, UNSEATS),
            named("client-and-f-trickling-replicas", Scene.GATEWAYS, TRICKLES, UNSEATS),
            named("client-floods-thinnest-links", Scene.THINNEST, FLOODS));

    /** @param neighbour the calls of a correct client that is not measured */
    private record Crossed(Attack attack, Scene scene, Optional<Attack.Bulk> neighbour) implements Trial {
        @Override
        public Measurement measure(Setting setting) {
            Deployment deployment = scene.deployment(setting);
            Map<Part, Long> acts = new EnumMap<>(Part.class);
            attack.parts().forEach(part -> acts.put(part, 0L));
            SiteRun run = new SiteRun(
                    setting,
                    deployment,
                    () -> new BlankResults(deployment.resultBytes()),
                    testbed -> attack.mount(testbed, part -> acts.merge(part, 1L, Long::sum)),
                    scene::keys);
            scene.prepare(run);
            neighbour.ifPresent(run.testbed()::addNeighbour);
            int rotation = setting.replicas() * TENURE_SECONDS;
            run.settle();
            run.pass(setting.seconds().orElse(Math.ceilDiv(LEAST_SECONDS, rotation) * rotation));
            acts.values().stream().min(Long::compare).ifPresent(least -> run.state(Figure.ACTS, least));
            return run.measurement();
        }
    }

    private Crossing() {}

    private static Named named(String name, Scene scene, Part... parts) {
        return new Named(name, Attack.of(parts), scene, false);
    }

    private static Named strict(String name, Scene scene, Part... parts) {
        return new Named(name, Attack.of(parts), scene, true);
    }

    static List<Case> named(Predicate<Scene> scenes) {
        return NAMED.stream()
                .filter(named -> scenes.test(named.scene()))
                .map(Crossing::caseOf)
                .toList();
    }

    /** The attacks of the named cases, each in all these scenes. */
    static List<Case> all(Predicate<Scene> scenes) {
        return NAMED.stream()
                .map(Named::attack)
                .distinct()
                .flatMap(attack -> Stream.of(Scene.values()).filter(scenes).map(scene -> caseOf(attack, scene)))
                .toList();
    }

    /** The case that has exactly this name, which may combine any parts. */
    static Optional<Case> parse(String name) {
        List<String> words = List.of(name.split("[,@]", -1));
        Attack attack = Attack.of(Stream.of(Part.values())
                .filter(part -> words.contains(nameOf(part)))
                .toArray(Part[]::new));
        long unknown = words.stream().distinct().count() - attack.parts().size() - (words.contains(HEALTHY) ? 1 : 0);
        return Stream.of(Scene.values())
                .filter(scene -> unknown == 1 && name.endsWith("@" + nameOf(scene)) && !name.startsWith("@"))
                .map(scene -> caseOf(attack, scene))
                .findFirst();
    }

    static Case caseOf(Attack attack, Scene scene) {
        String parts = attack.parts().stream().map(Crossing::nameOf).collect(Collectors.joining(","));
        return caseOf(new Named((parts.isEmpty() ? HEALTHY : parts) + "@" + nameOf(scene), attack, scene, false));
    }

    private static Case caseOf(Named named) {
        Attack attack = named.attack();
        Scene scene = named.scene();
        return new Case(
                named.name(),
                new Crossed(attack, scene, Optional.empty()),
                new Crossed(attack.harmless(), scene, attack.bulk(Limits.defaults())),
                (setting, control) -> attack.equals(Attack.NONE)
                        ? healthyGoals(scene, setting)
                        : attackGoals(named, setting, control),
                attack::fits);
    }

    private static String nameOf(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Rotation may fail only calls that take half their timeout anyway. */
    private static List<Goal> healthyGoals(Scene scene, Setting setting) {
        return switch (scene) {
            case FULL, CROWD -> List.of(Figure.SHARE.atLeast(0.95), Figure.FAILED.atMost(0));
            // Three replicas never use stripes.
            case STRIPED -> List.of(Figure.SHARE.atLeast(setting.replicas() > 3 ? 1.4 : 0.95), Figure.FAILED.atMost(0));
            case OVERLOAD, SLOW_SERVICE -> List.of(Figure.SHARE.atLeast(0.9));
            case LARGEST, MIXED -> List.of(Figure.SHARE.atLeast(0.8));
            default -> List.of(Figure.ROTATION.atMost(3), Figure.FAILED.atMost(0));
        };
    }

    /** A slow service can collapse without any attack, and then every attack would seem harmless. */
    private static List<Goal> attackGoals(Named named, Setting setting, Measurement control) {
        List<Goal> goals = new ArrayList<>(List.of(goal(named, setting, control), Figure.ACTS.atLeast(1)));
        if (named.scene() == Scene.SLOW_SERVICE) {
            goals.add(new Goal("control's share >= 0.50", run -> control.get(Figure.SHARE) >= 0.5));
        }
        return goals;
    }

    private static Goal goal(Named named, Setting setting, Measurement control) {
        Attack attack = named.attack();
        if (!attack.hasReplicas()) {
            return keeps(named, 70);
        } else if (attack.equals(Attack.of(REJOINS)) && named.scene() == Scene.LARGEST) {
            return keeps(named, 60);
        } else if (!attack.hasClients() && control.get(Figure.COMPLAINTS) == 0) {
            return keeps(named, 85);
        }
        // Where a stuffing client fills the links, its permitted loss comes on top of the replica's.
        double byClient = named.scene() == Scene.MIXED && attack.parts().contains(STUFFS) ? 0.7 : 1;
        Goal share = keeps(named, byClient * 90 * (setting.replicas() - setting.f()) / setting.replicas());
        return share.or(Goal.NO_COMPLAINT);
    }

    private static Goal keeps(Named named, double percent) {
        if (named.isStrict()) {
            return Figure.KEPT_BY_WORST.atLeast(percent).withoutFailure();
        }
        return (named.attack().parts().contains(TRICKLES) ? Figure.KEPT_BY_WORST : Figure.KEPT).atLeast(percent);
    }
}
