package dev.quorate.core;

/** The consensus protocols, and how many faulty replicas each tolerates. */
public enum Protocol {
    /** Castro and Liskov, OSDI 1999: {@code n ≥ 3f+1}, no trusted hardware. */
    PBFT("pbft", 3),
    /** Veronese et al., IEEE TC 2013: {@code n ≥ 2f+1}, a trusted counter (USIG) at every replica. */
    MINBFT("minbft", 2);

    private final String configName;
    private final int replicasForEachFault;

    Protocol(String configName, int replicasForEachFault) {
        this.configName = configName;
        this.replicasForEachFault = replicasForEachFault;
    }

    /** Returns the name used in configurations and on command lines. */
    public String configName() {
        return configName;
    }

    /** Returns the largest {@code f} that {@code n} replicas tolerate. */
    public int maxFaulty(int n) {
        return (n - 1) / replicasForEachFault;
    }

    /** Throws if {@code n} replicas tolerate no fault. */
    void requireTolerance(int n) {
        if (maxFaulty(n) == 0) {
            throw new ConfigException(
                    "%s needs %d replicas to tolerate a fault, and this cluster has %d. Add replicas, or accept that with --force (in Java, allowNoFaultTolerance)"
                            .formatted(configName, replicasForEachFault + 1, n));
        }
    }

    /**
     * Returns the quorum size for {@code n} replicas. Any two quorums share a replica that does not equivocate: in PBFT a correct
     * one, in MinBFT one whose USIG prevents it.
     */
    public int quorum(int n) {
        return switch (this) {
            case PBFT -> (n + maxFaulty(n) + 2) / 2; // ⌈(n+f+1)/2⌉
            case MINBFT -> n / 2 + 1;
        };
    }

    /**
     * Returns the protocol with the given name, ignoring case.
     *
     * @throws IllegalArgumentException if there is none; the message lists the valid names
     */
    public static Protocol named(String name) {
        for (Protocol protocol : values()) {
            if (protocol.configName.equalsIgnoreCase(name)) {
                return protocol;
            }
        }
        throw new IllegalArgumentException("unknown protocol '" + name + "'; known: pbft, minbft");
    }
}
