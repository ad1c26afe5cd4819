package dev.quorate.core.runtime;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Identity;
import dev.quorate.core.Operation;
import dev.quorate.core.ReplicaFiles;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.TestUsigs;
import dev.quorate.core.legacy.DraftFiles;
import dev.quorate.core.storage.StoreProvider;
import dev.quorate.usig.UsigProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.helpers.NOPLogger;

/** Runs production's lifecycle with one of the {@link TestUsigs}, and with a service that has no state. */
public class TestPlatform implements Platform {
    private final TestUsigs.Counter usig;

    public TestPlatform(TestUsigs.Counter usig) {
        this.usig = usig;
    }

    /** Starts a replica on this platform. */
    public ReplicaLifecycle open(ClusterConfig given, Identity key, StoreProvider store, boolean bootstrap)
            throws IOException {
        return ReplicaLifecycle.open(setup(given, key, Optional.of(store), Path.of("usig"), bootstrap), this);
    }

    static ReplicaSetup setup(
            ClusterConfig given, Identity key, Optional<StoreProvider> store, Path usig, boolean bootstrap) {
        return new ReplicaSetup(
                given,
                key,
                new Stateless(),
                ReplicaObserver.NONE,
                Optional.empty(),
                Optional.of(usig),
                store,
                bootstrap,
                ReplicaFiles.NONE,
                false,
                Set.of());
    }

    @Override
    public UsigProvider usigProvider(String name) {
        return TestUsigs.providerOf(usig);
    }

    @Override
    public DraftFiles draftFiles(Path usigDirectory) {
        return DraftFiles.NONE;
    }

    @Override
    public Logger log() {
        return NOPLogger.NOP_LOGGER;
    }

    private static final class Stateless implements ReplicatedService {
        @Override
        public byte[] execute(Operation operation) {
            return new byte[0];
        }

        @Override
        public void snapshot(SnapshotWriter out) {
            // There is no state.
        }

        @Override
        public void restore(SnapshotReader in) {
            // There is no state.
        }
    }
}
