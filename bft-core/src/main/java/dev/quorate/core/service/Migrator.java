package dev.quorate.core.service;

import dev.quorate.core.CallRules;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.Versions;
import dev.quorate.core.map.UncontainedError;
import dev.quorate.core.smr.state.StateImage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tracks the service version of the state, and migrates the state to a later one. Only for the service's thread. */
final class Migrator {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceRunner.class);

    private final ReplicatedService service;
    private final ServiceStates states;
    private final Consumer<SequenceNumber> checkMap;
    private int version;

    /** @param checkMap throws if the service's map has failed, so that the migration is not blamed */
    Migrator(ReplicatedService service, ServiceStates states, Consumer<SequenceNumber> checkMap, int version) {
        this.service = service;
        this.states = states;
        this.checkMap = checkMap;
        this.version = version;
    }

    int version() {
        return version;
    }

    /** The service has been given a state of this version. */
    void onInstalled(int installed) {
        version = installed;
    }

    /** Returns false if the migration has failed and is undone. Below level 3, a failure stops the replica. */
    boolean migrate(int next, SequenceNumber at, CallRules rules) {
        requireCodeFor(next);
        LOG.info("The service is migrating to version {} at {}", next, at);
        try {
            Optional<StateImage> before = rules.has(Versions.Feature.CONTAINED_CALLS)
                    ? Optional.of(states.copyFields(version))
                    : Optional.empty();
            try {
                service.migrateToVersion(next);
                version = next;
            } catch (Exception | AssertionError e) {
                checkMap.accept(at);
                if (before.isEmpty() || e instanceof UncontainedError) {
                    throw new IllegalStateException(
                            "the migration to service version " + next + " failed: fix it and restart this replica", e);
                }
                LOG.error(
                        "The migration to service version {} has failed and was rolled back. Fix it, and raise the version again",
                        next,
                        LogText.of(e));
                states.restoreFields(before.get(), version);
            }
        } catch (IOException e) {
            checkMap.accept(at);
            throw new UncheckedIOException(e);
        }
        checkMap.accept(at);
        return version == next;
    }

    void requireCodeFor(int serviceVersion) {
        Versions.newest(serviceVersion).requireSupportedBy(service);
    }
}
