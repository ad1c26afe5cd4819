package dev.quorate.junit;

import dev.quorate.core.ClusterFolder.Choices;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.Versions;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Builds a {@link TestCluster}. Every option has a default. Not thread-safe. */
public final class TestClusterBuilder {
    private final Supplier<? extends ReplicatedService> service;
    private Choices choices = Choices.of(Protocol.PBFT)
            .withUsig("ed25519", Map.of("counter", "log"))
            .withLimits(Limits.defaults().with(Limit.CLIENT_TIMEOUT, (int) Replicas.LONGEST_WAIT.toMillis()));
    private Optional<Integer> replicas = Optional.empty();
    private Optional<Versions> versions = Optional.empty();
    private int clients = 4;
    private List<String> clientNames = List.of();
    private int administrators = 1;
    private Optional<Path> folder = Optional.empty();
    private ObjIntConsumer<Replica.Builder> options = (builder, number) -> {};
    private boolean startsReplicas = true;

    TestClusterBuilder(Supplier<? extends ReplicatedService> service) {
        this.service = Objects.requireNonNull(service);
    }

    /** Sets the protocol. Default: PBFT. MinBFT gets the software USIG {@code ed25519}, which tolerates only crashes. */
    public TestClusterBuilder protocol(Protocol protocol) {
        Objects.requireNonNull(protocol);
        return choices(old ->
                new Choices(protocol, old.limits(), old.fastReads(), old.usig(), old.usigSettings(), old.signatures()));
    }

    /**
     * Sets the number of replicas; a single one starts fastest. Default: the fewest that tolerate one fault, which is 4 for PBFT
     * and 3 for MinBFT.
     */
    public TestClusterBuilder replicas(int count) {
        replicas = Optional.of(atLeast(1, count, "replicas"));
        return this;
    }

    /** Sets the number of clients that the cluster admits. Their ids begin at 0. Default: 4. */
    public TestClusterBuilder clients(int count) {
        clients = atLeast(1, count, "clients");
        return this;
    }

    /** Names the clients 0, 1 and so on of a new cluster, and admits at least that many. Default: no names. */
    public TestClusterBuilder clientNames(String... inOrder) {
        clientNames = List.of(inOrder);
        return this;
    }

    /** Sets the number of administrators, all of whom must sign a reconfiguration. With 0, the replicas sign. Default: 1. */
    public TestClusterBuilder administrators(int count) {
        administrators = atLeast(0, count, "administrators");
        return this;
    }

    /** Changes one limit. The defaults are those of production, except that clients wait for two minutes. */
    public TestClusterBuilder limit(Limit limit, int value) {
        return limits(choices.limits().with(limit, value));
    }

    /** Replaces all limits, the clients' timeout included. */
    public TestClusterBuilder limits(Limits limits) {
        Objects.requireNonNull(limits);
        return choices(old -> old.withLimits(limits));
    }

    /** Sets whether fast reads are enabled. Default: true. */
    public TestClusterBuilder fastReads(boolean allowed) {
        return choices(old -> old.withFastReads(allowed));
    }

    /** Sets the feature level and the service version at which a new cluster starts. Default: the newest of both. */
    public TestClusterBuilder versions(Versions first) {
        versions = Optional.of(first);
        return this;
    }

    /** Changes any other choice for a new cluster, such as its signature scheme or USIG. */
    public TestClusterBuilder choices(UnaryOperator<Choices> change) {
        choices = Objects.requireNonNull(change.apply(choices));
        return this;
    }

    /**
     * Keeps the cluster in a directory that outlives it. Default: a temporary directory, which is deleted.
     *
     * <p>If the directory already holds a cluster, it is opened with its stores, members, protocol and limits. Its
     * {@code cluster.yaml} gets new loopback addresses, and its clients get the timeout of this builder. Clocks return to the
     * machine's time, so after an earlier {@link TestCluster#advance} the agreed time stands still until they are advanced as far
     * again.
     */
    public TestClusterBuilder folder(Path path) {
        folder = Optional.of(path);
        return this;
    }

    /** Sets further options at each start of a replica, such as a listener. The second argument is its number. */
    public TestClusterBuilder eachReplica(ObjIntConsumer<Replica.Builder> options) {
        this.options = Objects.requireNonNull(options);
        return this;
    }

    /** Leaves it to the test to start the replicas. */
    public TestClusterBuilder manualStart() {
        startsReplicas = false;
        return this;
    }

    /** Builds a cluster for a field with {@code @RegisterExtension}. JUnit opens and closes it. */
    public TestCluster build() {
        int count = replicas.orElse(choices.protocol() == Protocol.PBFT ? 4 : 3);
        return new TestCluster(new Plan(
                service,
                choices,
                versions,
                count,
                Math.max(clients, clientNames.size()),
                clientNames,
                administrators,
                folder,
                options,
                startsReplicas));
    }

    /** Builds and opens a cluster, which the caller must close. */
    public TestCluster open() {
        TestCluster cluster = build();
        cluster.open();
        return cluster;
    }

    private static int atLeast(int least, int count, String what) {
        if (count < least) {
            throw new IllegalArgumentException(what + " must be at least " + least + ", not " + count);
        }
        return count;
    }
}
