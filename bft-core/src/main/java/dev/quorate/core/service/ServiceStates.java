package dev.quorate.core.service;

import dev.quorate.core.MapService;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.StateView;
import dev.quorate.core.map.MapRoot;
import dev.quorate.core.map.MapStore;
import dev.quorate.core.map.ServiceMap;
import dev.quorate.core.map.Tree;
import dev.quorate.core.service.ServiceRunner.PendingSnapshot;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.state.Bookkeeping;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;

/** Takes a service's snapshots and installs its states, for a {@link ServiceRunner} and on its threads. */
final class ServiceStates {
    private final ReplicatedService service;
    private final Optional<ServiceMap> map;
    private final MapRunner maps;

    /** Shares its chunks with the next one where they are equal. */
    private volatile StateImage lastImage;
    /** Where it was taken. */
    private volatile SequenceNumber lastImageAt = SequenceNumber.ZERO;

    ServiceStates(ReplicatedService service, Optional<ServiceMap> map, MapRunner maps) {
        this.service = service;
        this.map = map;
        this.maps = maps;
    }

    /** The state at this moment; throws if the service cannot write it. */
    PendingSnapshot take(Effect.TakeSnapshot effect, int version) throws IOException {
        if (map.isPresent()) {
            return freezeMap(effect, version, map.get());
        }
        Optional<StateView> frozen = service.freeze();
        if (frozen.isPresent()) {
            return new FrozenSnapshot(effect, version, frozen.get());
        }
        StateImage.Builder image =
                new StateImage.Builder(effect.bookkeeping(), Optional.ofNullable(lastImage), version);
        service.snapshot(image.writer());
        return () -> taken(effect, image.build());
    }

    /** If the service fails because its map has a fault, writing the snapshot reports that fault. */
    private PendingSnapshot freezeMap(Effect.TakeSnapshot effect, int version, ServiceMap own) throws IOException {
        try {
            return new MapSnapshot(effect, version, own);
        } catch (IOException | RuntimeException e) {
            if (!maps.hasFault()) {
                throw e;
            }
            return () -> {
                own.store().check();
                throw e;
            };
        }
    }

    private Event.SnapshotTaken taken(Effect.TakeSnapshot effect, StateImage image) {
        lastImage = image;
        lastImageAt = effect.sequenceNumber();
        return new Event.SnapshotTaken(effect.sequenceNumber(), image);
    }

    private class FrozenSnapshot implements PendingSnapshot {
        private final Effect.TakeSnapshot effect;
        private final int version;
        private final StateView view;

        private FrozenSnapshot(Effect.TakeSnapshot effect, int version, StateView view) {
            this.version = version;
            this.effect = effect;
            this.view = view;
        }

        @Override
        public Event.SnapshotTaken write() throws IOException {
            StateImage.Builder image =
                    new StateImage.Builder(effect.bookkeeping(), Optional.ofNullable(lastImage), version);
            view.write(image.writer());
            return taken(effect, image.build().with(root()));
        }

        Optional<MapRoot> root() {
            return Optional.empty();
        }

        @Override
        public void close() {
            view.close();
        }
    }

    /** The fields of a {@link MapService} are written like any view. Its map adds only its root. */
    private final class MapSnapshot extends FrozenSnapshot {
        private final SequenceNumber at;
        private final MapStore store;
        private final Tree tree;

        /** Null until the map is stored. */
        private Optional<MapRoot> root;

        private MapSnapshot(Effect.TakeSnapshot effect, int version, ServiceMap map) throws IOException {
            super(effect, version, map.freezeFields());
            at = effect.sequenceNumber();
            store = map.store();
            tree = map.freezeTree();
        }

        @Override
        public void storeMap() throws IOException {
            root = store.writeCheckpoint(at, tree);
        }

        @Override
        public Event.SnapshotTaken write() throws IOException {
            try {
                return super.write();
            } finally {
                store.check(); // The view may have read the map. A fault there replaces its result or exception.
            }
        }

        @Override
        Optional<MapRoot> root() {
            return Objects.requireNonNull(root, "the map is not stored yet");
        }
    }

    /** Copies all that a migration cannot undo by itself: the whole state, or of a map's service only its fields. No snapshot may be open. */
    StateImage copyFields(int version) throws IOException {
        StateImage.Builder image =
                new StateImage.Builder(Bookkeeping.of(Bytes.EMPTY), Optional.ofNullable(lastImage), version);
        if (map.isPresent()) {
            try (StateView fields = map.get().freezeFields()) {
                fields.write(image.writer());
            }
        } else {
            service.snapshot(image.writer());
        }
        return image.build();
    }

    /** Goes back to what {@link #copyFields} has returned. */
    void restoreFields(StateImage copy, int version) throws IOException {
        SnapshotReader in = new SnapshotReader(copy.service(), version);
        if (map.isPresent()) {
            map.get().restoreFields(in);
        } else {
            service.restore(in);
        }
    }

    /** @param executed the last position that the service has executed */
    void install(Effect.InstallState effect, SequenceNumber executed) throws IOException {
        if (maps.hasFault() || !isInService(effect, executed)) {
            restore(effect.sequenceNumber(), effect.image(), effect.serviceVersion());
        }
        lastImage = effect.image();
        lastImageAt = effect.sequenceNumber();
    }

    private void restore(SequenceNumber at, StateImage image, int version) throws IOException {
        SnapshotReader in = new SnapshotReader(image.service(), version);
        if (map.isPresent()) {
            map.get().install(at, image.map(), in);
        } else if (image.map().isPresent()) {
            throw MapRunner.needsMapService();
        } else {
            service.restore(in);
        }
    }

    /** Whether the service has that state already, as it does where an epoch ends. */
    private boolean isInService(Effect.InstallState effect, SequenceNumber executed) {
        SequenceNumber at = effect.sequenceNumber();
        return lastImage != null
                && at.equals(executed)
                && at.equals(lastImageAt)
                && lastImage.root(at).equals(effect.image().root(at));
    }
}
