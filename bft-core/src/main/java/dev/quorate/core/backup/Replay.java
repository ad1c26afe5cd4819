package dev.quorate.core.backup;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.InvalidBackupException;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.runtime.OfflineParts;
import dev.quorate.core.service.ServiceRunner;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.execution.Execution;
import dev.quorate.core.smr.replica.ReplicaParts;
import dev.quorate.core.smr.state.Bookkeeping;
import dev.quorate.core.smr.state.SessionTable;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.wire.Batches;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Executes a tail on a service, with the code that replicas use, and takes the state with which a new cluster begins. */
final class Replay {
    /**
     * The state for a new cluster.
     *
     * @param last the last position that has data of the old cluster
     * @param at the checkpoint up to which null batches follow
     * @param config the old cluster's configuration after that checkpoint
     */
    record Outcome(SequenceNumber last, SequenceNumber at, StateImage image, ClusterConfig config) {}

    private final ClusterConfig config;
    private final Tail tail;
    private final ReplicaParts parts;
    private final ServiceRunner service;

    /** That of the state at the last checkpoint. */
    private Bookkeeping.Head head = new Bookkeeping.Head(0, Optional.empty(), new TreeMap<>(), Bytes.EMPTY);

    /** @param service in its initial state, and attached to its map's store if it has one */
    Replay(ClusterConfig config, Tail tail, ReplicatedService service) {
        config.versions().requireSupportedBy(service);
        this.config = config;
        this.tail = tail;
        this.parts = OfflineParts.execution(config);
        this.service =
                new ServiceRunner(service, config.limits(), config.versions().service());
    }

    /** Gives the service the state from which the tail goes on. */
    void install(SequenceNumber at, StateImage image) throws IOException {
        parts.execution.beginInstall(at, image);
        for (Effect effect : parts.effects.take()) {
            if (effect instanceof Effect.InstallState install) {
                service.install(install);
            }
        }
        parts.execution.install(at, image);
        head = Bookkeeping.headOf(image);
    }

    /**
     * Executes the batches up to {@code last}, or to the end of the epoch if that comes first. Null batches then lead to the next
     * checkpoint, or to the end of the epoch if one was ordered. So an acknowledged change takes effect, with its migration.
     */
    Outcome run(SequenceNumber last, Consumer<String> progress) throws IOException {
        Execution execution = parts.execution;
        while (!execution.hasEnded() && last.isAfter(execution.executed())) {
            SequenceNumber at = execution.executed().next();
            progress.accept("executing position " + at.value() + " of " + last.value());
            execute(at, tail.batch(at).orElseThrow(), true);
        }
        SequenceNumber reached = execution.executed().isAfter(last) ? last : execution.executed();
        SequenceNumber stable = tail.certificates().floorKey(last);
        if (stable.isAfter(reached)) {
            // The replicas went on in this epoch, so they did not execute the batch that has ended it here.
            throw anotherState(stable);
        }
        while (!execution.hasEnded() && !isAtRest()) {
            execute(execution.executed().next(), Batches.nullBatch(), false);
        }
        SequenceNumber at = execution.executed();
        ClusterConfig after = head.end()
                .filter(end -> execution.hasEnded())
                .map(end -> config.followedBy(
                        end.configuration(), at, config.epoch().state()))
                .orElse(config);
        return new Outcome(reached, at, snapshot(at, withTimeOnly()), after);
    }

    /** An epoch can begin only after position 0. */
    private boolean isAtRest() {
        SequenceNumber at = parts.execution.executed();
        return at.isAfter(SequenceNumber.ZERO) && parts.window.isCheckpoint(at) && !parts.epochEnd.needsMoreThan(at);
    }

    /** Sessions, kept results, rejoins, the epoch's end and MinBFT's starts all name members of the old cluster. */
    private Bookkeeping withTimeOnly() {
        return Bookkeeping.of(
                new Bookkeeping.Head(head.timeMillis(), Optional.empty(), new TreeMap<>(), Bytes.EMPTY),
                new SessionTable(config.limits()));
    }

    /** @param wasOrdered whether the old cluster has ordered this batch, so that its certificates apply */
    private void execute(SequenceNumber at, Batch batch, boolean wasOrdered) throws IOException {
        if (parts.execution.waitsForStable() || !parts.window.contains(at)) {
            parts.window.moveTo(at.plus(-1));
            parts.execution.allowMoreResults();
        }
        parts.execution.advance(next -> Optional.of(batch).filter(same -> next.equals(at)));
        List<Bookkeeping> atCheckpoint = new ArrayList<>();
        Consumer<Event> complete = event -> complete(event).ifPresent(atCheckpoint::add);
        for (Effect effect : parts.effects.take()) {
            if (effect instanceof Effect.Execute execute) {
                complete.accept(service.call(execute, complete));
            }
        }
        SequenceNumber checkpoint = parts.execution.executed(); // After a marker, this lies beyond its position.
        for (Bookkeeping bookkeeping : atCheckpoint) {
            head = Bookkeeping.headOf(new StateImage.Builder(bookkeeping, Optional.empty()).build());
            StableCertificate certificate = tail.certificates().get(checkpoint);
            if (wasOrdered && certificate != null) {
                requireCertified(certificate, snapshot(checkpoint, bookkeeping));
            }
        }
    }

    private Optional<Bookkeeping> complete(Event event) {
        if (!(event instanceof Event.Executed executed)) {
            throw new UncheckedIOException(new IOException("the map that was just written is damaged: check the disk"));
        }
        Optional<Bookkeeping> bookkeeping = parts.execution.complete(executed, View.ZERO);
        parts.effects.take(); // Nobody gets the replies.
        return bookkeeping;
    }

    private static void requireCertified(StableCertificate certificate, StateImage image) throws IOException {
        SequenceNumber at = certificate.sequenceNumber();
        if (!image.root(at).equals(certificate.root())) {
            throw anotherState(at);
        }
    }

    private static InvalidBackupException anotherState(SequenceNumber at) {
        return new InvalidBackupException("executing the batches up to position " + at.value()
                + " gives another state than the replicas have signed. Use the service and the settings that"
                + " they ran. If you do, a faulty primary has filled a gap: make the backups of all stores"
                + " again, together with these files");
    }

    private StateImage snapshot(SequenceNumber at, Bookkeeping bookkeeping) throws IOException {
        ServiceRunner.PendingSnapshot pending = service.takeSnapshot(new Effect.TakeSnapshot(at, bookkeeping));
        try {
            pending.storeMap();
            return pending.write().image();
        } finally {
            pending.close();
        }
    }
}
