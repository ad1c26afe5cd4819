package dev.quorate.transport.driver;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigException;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.runtime.Identities;
import dev.quorate.core.runtime.Membership;
import dev.quorate.core.runtime.ReplicaCore;
import dev.quorate.core.runtime.ReplicaMemory;
import dev.quorate.core.runtime.ReplicaSetup;
import dev.quorate.core.runtime.ReplicaUsig;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.storage.Condition;
import dev.quorate.core.storage.Durability;
import dev.quorate.core.storage.Finding;
import dev.quorate.core.storage.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A replica's store and USIG, which it holds open exclusively while it runs. */
public final class ReplicaResources implements AutoCloseable, Persistence {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaResources.class);

    private final Optional<ReplicaMemory> memory;
    /** Where its USIG lives, if it may need one. */
    private final Optional<Path> usigDirectory;

    private volatile Optional<OpenUsig> usig;
    private volatile Membership membership;

    private ReplicaResources(
            Membership membership,
            Optional<ReplicaMemory> memory,
            Optional<Path> usigDirectory,
            Optional<OpenUsig> usig) {
        this.membership = membership;
        this.usigDirectory = usigDirectory;
        this.memory = memory;
        this.usig = usig;
    }

    /** No store, and no USIG. */
    public static ReplicaResources none(ClusterConfig cluster, ReplicaId self) {
        return new ReplicaResources(Membership.of(cluster, self), Optional.empty(), Optional.empty(), Optional.empty());
    }

    /** What this replica is part of now. */
    Membership membership() {
        return membership;
    }

    /**
     * Opens what the setup names.
     *
     * @throws StoreException if the store cannot be opened
     * @throws IOException if the USIG cannot
     */
    public static ReplicaResources open(ReplicaSetup setup) throws IOException {
        ReplicaId given = Identities.idOf(setup);
        Optional<ReplicaMemory> memory = Optional.empty();
        if (setup.storage().isPresent()) {
            memory = Optional.of(ReplicaMemory.open(setup.storage().get(), setup.cluster(), given));
        }
        Membership membership =
                memory.map(ReplicaMemory::membership).orElseGet(() -> Membership.of(setup.cluster(), given));
        ClusterConfig cluster = membership.config();
        ReplicaId self = membership.self();
        Optional<OpenUsig> usig = Optional.empty();
        try {
            if (cluster.usig().isPresent()) {
                usig = Optional.of(OpenUsig.open(cluster, self, directory(setup.usig()), memory, setup.bootstrap()));
            }
            if (memory.isPresent()) {
                // Only now: a replica that is refused has sent nothing, and forgets nothing.
                memory.get().begin(setup.bootstrap());
                describe(memory.get(), cluster, self, setup.bootstrap());
                if (usig.isPresent()) {
                    usig.get().begin(memory.get());
                }
            }
            return new ReplicaResources(
                    memory.map(ReplicaMemory::membership).orElse(membership), memory, setup.usig(), usig);
        } catch (IOException | RuntimeException e) {
            new ReplicaResources(membership, memory, setup.usig(), usig).close();
            throw e;
        }
    }

    private static Path directory(Optional<Path> usigDirectory) {
        return usigDirectory.orElseThrow(() -> new ConfigException("minbft needs a USIG: say in which directory this"
                + " replica's is, with Replica.builder().usig(directory)"));
    }

    /** Begins the next epoch after {@link #endEpoch}. Its configuration may need another USIG, or none. */
    void enter() throws IOException {
        ClusterConfig cluster = membership.config();
        if (cluster.usig().isEmpty()) {
            usig.ifPresent(OpenUsig::close);
            usig = Optional.empty();
            return;
        }
        if (usig.isPresent()) {
            usig.get().enter(cluster, membership.self());
        } else {
            usig = Optional.of(OpenUsig.open(cluster, membership.self(), directory(usigDirectory), memory, true));
        }
        if (memory.isPresent()) {
            usig.get().begin(memory.get());
        }
    }

    private static void describe(ReplicaMemory memory, ClusterConfig cluster, ReplicaId self, boolean bootstrap) {
        for (Finding finding : memory.findings()) {
            switch (finding.category()) {
                case CUT -> LOG.info("{}, store: {}", self, finding);
                case REPAIRABLE, AMNESIA -> LOG.warn("{}, store: {}", self, finding);
            }
        }
        if (memory.isAmnesic(bootstrap)) {
            LOG.warn(
                    "{} does not remember what it sent before ({}), and may contradict it: it only listens, and counts"
                            + " among the f = {} faulty replicas, until it has rejoined",
                    self,
                    whyAmnesic(memory.condition(), bootstrap),
                    cluster.f());
        }
    }

    private static String whyAmnesic(Condition condition, boolean bootstrap) {
        // With an intact or bootstrapped store, the binding data must have been lost elsewhere.
        String elsewhere = "the counter of its USIG was lost";
        return switch (condition) {
            case FRESH -> bootstrap ? elsewhere : "its store is empty; if it never ran before, start it with bootstrap";
            case INTACT -> elsewhere;
            case LOST -> "binding records were lost from its store";
            case REJOINING -> "binding records had been lost from its store";
        };
    }

    Optional<OpenUsig> usig() {
        return usig;
    }

    /** What the store promises; empty if there is none. */
    Optional<Durability> durability() {
        return memory.map(ReplicaMemory::durability);
    }

    /** For the replica's state machine. */
    public Optional<ReplicaUsig> usigForReplica() {
        return usig.map(OpenUsig::forReplica);
    }

    /** What a replica with a store has to know before it starts. To be called once. */
    Optional<Event.Recovered> recover(ReplicaCore core) throws StoreException {
        if (memory.isEmpty()) {
            return Optional.empty();
        }
        Event.Recovered recovered = memory.get()
                .recover(core.validator(), usig.map(OpenUsig::recovered).orElse(List.of()));
        if (!recovered.amnesic() && !recovered.first()) {
            LOG.info(
                    "{} goes on from its store: {} records, and {}",
                    core.id(),
                    recovered.records().size(),
                    recovered.state().isPresent() ? "the state at " + recovered.at() : "no state");
        }
        return Optional.of(recovered);
    }

    @Override
    public void persist(List<Effect.Persist> records) throws StoreException {
        if (memory.isPresent()) {
            memory.get().persist(records);
        }
        usig.ifPresent(OpenUsig::persisted);
    }

    @Override
    public boolean mustPersist() {
        return usig.filter(OpenUsig::isMuchNotPersisted).isPresent();
    }

    @Override
    public void carryOut(Effect.Discard discard) throws StoreException {
        if (memory.isPresent()) {
            memory.get().carryOut(discard);
        }
    }

    @Override
    public void endEpoch(Effect.EndEpoch end) throws StoreException {
        if (memory.isPresent()) {
            memory.get().endEpoch(end);
        }
        membership = membership.after(end.handover());
    }

    @Override
    public Event.UsigRenewed renew(Effect.RenewUsig renewal) throws IOException {
        OpenUsig own = usig.orElseThrow(() -> new IllegalStateException("no USIG to renew"));
        Event.UsigRenewed renewed = new Event.UsigRenewed(own.renew(renewal.epoch()));
        if (memory.isPresent()) {
            own.begin(memory.get());
        }
        return renewed;
    }

    /** Returns when the state is durable. For the threads of the service. */
    void keep(SequenceNumber at, StateImage image) throws StoreException {
        if (memory.isPresent()) {
            memory.get().keep(at, image);
        }
    }

    /** Releases the store and the USIG. Must not be called while the replica runs. Idempotent. */
    @Override
    public void close() {
        usig.ifPresent(OpenUsig::close);
        close(memory);
    }

    private static void close(Optional<ReplicaMemory> memory) {
        // An interrupt would close the store's files while it is using them.
        boolean interrupted = Thread.interrupted();
        try {
            if (memory.isPresent()) {
                memory.get().close();
            }
        } catch (StoreException e) {
            LOG.warn("The store could not be closed cleanly: {}", e.getMessage());
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
