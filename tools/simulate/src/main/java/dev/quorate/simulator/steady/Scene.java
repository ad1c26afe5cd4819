package dev.quorate.simulator.steady;

import dev.quorate.simulator.node.Members;

/**
 * A load and the links that carry it: one axis of the {@link Crossing}. The bandwidth is that of four replicas. Larger clusters get more,
 * so that the load takes the same share of the primary's uplink.
 *
 * <p>A virtual second costs the more, the more calls it has. So even the fast links have a long delay.
 */
@SuppressWarnings("ImmutableEnumChecker") // A deployment is a record of numbers.
enum Scene {
    SMALL_CALLS(Deployment.of(4, 4, 16).withLinks(1_000, 25)),
    GATEWAYS(Deployment.of(4, 2, 1 << 10).withDepth(16).withLinks(1_000, 50)),
    /** Several times the rate that the thinnest links allow. */
    MEDIUM_CALLS(Deployment.of(4, 8, 32 << 10).withLinks(1_000, 20)),
    HUGE_CALLS(Deployment.of(4, 1, 1_000_000).withLinks(1_000, 50)),
    /** Clients pause for so long that each call needs a turn. */
    RARE_HUGE_CALLS(Deployment.of(4, 8, 1_000_000).withLinks(1_000, 25)) {
        @Override
        void prepare(SiteRun run) {
            run.testbed().callers().forEach(caller -> caller.setPauseNanos(5 * Testbed.SECOND));
        }
    },
    LARGE_RESULTS(Deployment.of(4, 2, 16).withResults(128 << 10).withLinks(1_000, 25)),
    /** Like a machine that is short of CPU. */
    SLOW_MACHINES(Deployment.of(4, 16, 1 << 10).withDepth(4).withLinks(1_000, 1)) {
        @Override
        void prepare(SiteRun run) {
            run.setFrameMillis(4);
        }
    },
    /** Executing all calls in flight would take twice their timeout. */
    SLOW_SERVICE(Deployment.of(4, 2, 100).withDepth(512).withLinks(1_000, 1)) {
        @Override
        void prepare(SiteRun run) {
            run.setCallMillis(20);
        }
    },
    /** Small hardware modules. */
    SLOW_SIGNERS(Deployment.of(4, 4, 16).withLinks(1_000, 1)) {
        @Override
        Members keys(Members members) {
            return members.withExternalKeys();
        }

        @Override
        void prepare(SiteRun run) {
            run.setSignatureMillis(125);
        }
    },
    /** Every call needs a turn, but none is slow. */
    BULK(Deployment.of(4, 8, 128 << 10).withLinks(50, 2)),
    /** A light load on the thinnest links that the default limits are meant for. */
    THINNEST(Deployment.of(4, 4, 16).withLinks(10, 25)),
    /** The same with one client, so that the primary's pipeline is often empty. */
    SPARSE(Deployment.of(4, 1, 16).withLinks(10, 25)),
    THIN(Deployment.of(4, 4, 10 << 10)),
    FULL(Deployment.of(4, 8, 100 << 10)),
    /** Three seconds of work wait for the primary's uplink. */
    CROWD(Deployment.of(4, 24, 100 << 10)),
    STRIPED(Deployment.of(4, 48, 100 << 10).withStripes()),
    OVERLOAD(Deployment.of(4, 128, 100 << 10)),
    LARGEST(Deployment.of(4, 3, 1_000_000).withLinks(10, 25)),
    /** The same, and one client with small calls. */
    MIXED(Deployment.of(4, 4, 1_000_000).withLinks(10, 25)) {
        @Override
        void prepare(SiteRun run) {
            run.testbed().callers().get(0).setRequestBytes(16);
        }
    },
    LOSSY(Deployment.of(4, 4, 100_000).withLinks(50, 25)) {
        @Override
        void prepare(SiteRun run) {
            run.losePackets(0.02);
        }
    };

    private final Deployment ofFour;

    Scene(Deployment ofFour) {
        this.ofFour = ofFour;
    }

    Deployment deployment(Setting setting) {
        int n = setting.replicas();
        int mbit = hasFastLinks() ? ofFour.mbit() : ofFour.mbit() * Math.max(3, n - 1) / 3;
        return ofFour.withReplicas(n).withLinks(mbit, ofFour.delayMillis());
    }

    boolean hasFastLinks() {
        return ofFour.mbit() >= 1_000;
    }

    Members keys(Members members) {
        return members;
    }

    /** Sets up what a {@link Deployment} cannot express. */
    void prepare(SiteRun run) {}
}
