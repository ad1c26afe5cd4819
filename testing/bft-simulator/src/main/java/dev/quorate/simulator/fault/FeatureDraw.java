package dev.quorate.simulator.fault;

import dev.quorate.core.Protocol;
import dev.quorate.core.Versions;
import dev.quorate.simulator.kernel.Seed;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a simulation fixes, so that its seeds draw only the rest.
 *
 * @param newest the versions of a new cluster with this service
 * @param replicas empty if the seed draws their number
 * @param forced the features that every run has, as far as its cluster can have them
 * @param omitted the features that no run has
 */
public record FeatureDraw(
        Feature.Service service,
        Versions newest,
        Protocol protocol,
        OptionalInt replicas,
        boolean mild,
        Set<Feature> forced,
        Set<Feature> omitted) {
    private static final Map<Feature, List<Feature>> EXCLUDED = new EnumMap<>(Feature.class);

    static {
        for (Feature feature : Feature.values()) {
            EXCLUDED.put(
                    feature,
                    Stream.of(Feature.values())
                            .filter(other -> feature.whyNotWith(other).isPresent())
                            .toList());
        }
    }

    public FeatureDraw {
        forced = forced.stream().flatMap(Feature::withNeeds).collect(Collectors.toCollection(TreeSet::new));
    }

    Set<Feature> features(Seed seed) {
        Set<Feature> features = EnumSet.noneOf(Feature.class);
        for (Feature feature : forced) {
            if (fits(feature, features)) {
                features.add(feature);
            }
        }
        // The campaign runs each seed in several ways. More features meet if each of these draws its own.
        String purpose = "swarm: " + protocol + forced + " draws ";
        for (Feature feature : Feature.values()) {
            if ((!mild || feature.row().isMild)
                    && fits(feature, features)
                    && seed.stream(purpose + feature).below(100) < feature.row().percent) {
                features.add(feature);
            }
        }
        return features;
    }

    Versions firstVersions(Seed seed, Set<Feature> features) {
        if (features.contains(Feature.AWAITED_RAISE)) {
            return new Versions(seed.stream("swarm: level").between(1, Versions.oldestLevel() - 1), 0);
        }
        return features.contains(Feature.PREVIOUS_LEVEL)
                ? new Versions(Versions.oldestLevel(), 0)
                : new Versions(newest.level(), features.contains(Feature.UPGRADES) ? 0 : newest.service());
    }

    private boolean fits(Feature feature, Set<Feature> features) {
        return !omitted.contains(feature)
                && service.compareTo(feature.row().service) >= 0
                && feature.row().protocols.contains(protocol)
                && features.containsAll(feature.row().needs)
                && (feature != Feature.ATTACKERS
                        || !omitted.contains(Feature.STRATEGIES)
                        || forced.contains(Feature.SLOWDOWNS))
                && Collections.disjoint(features, EXCLUDED.get(feature))
                && (replicas.isEmpty() || fitsSize(feature, replicas.getAsInt()));
    }

    private boolean fitsSize(Feature feature, int n) {
        return switch (feature) {
            case ATTACKERS -> protocol.maxFaulty(n) > 0 && (n <= Attackers.MAX_REPLICAS || forced.contains(feature));
            case FAULTY_REPLICAS -> protocol.maxFaulty(n) > 0;
            case FLAPPING_LINKS, ONE_WAY_LINK, LARGE_STATE -> n >= 3;
            case STRIPES -> n >= Swarm.MIN_REPLICAS_WITH_STRIPES;
            default -> true;
        };
    }
}
