package dev.quorate.simulator.broken;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.storage.Durability;
import dev.quorate.core.storage.LogEntry;
import dev.quorate.core.storage.OpenedStore;
import dev.quorate.core.storage.Recovered;
import dev.quorate.core.storage.ReplicaStore;
import dev.quorate.core.storage.Snapshot;
import dev.quorate.core.storage.StateEngine;
import dev.quorate.core.storage.StoreException;
import dev.quorate.core.storage.StoreProvider;
import dev.quorate.core.wire.Drafts;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.node.CoreFactory;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Replicas whose stores, or USIGs, have one mistake each. */
public final class BrokenStores {
    private BrokenStores() {}

    private static CoreFactory store(UnaryOperator<StoreProvider> broken) {
        return new CoreFactory() {
            @Override
            public StoreProvider store(StoreProvider files) {
                return broken.apply(files);
            }
        };
    }

    /** What is to be kept is written only when more comes: the driver sends before it has synced. */
    public static CoreFactory tooLate() {
        return store(files -> owner -> {
            OpenedStore opened = files.open(owner);
            return new OpenedStore(new Late(opened.store()), opened.recovered());
        });
    }

    /** What is to be kept is gathered until a timer fires; everything else happens at once, as if it were kept. */
    public static CoreFactory gathering() {
        return BrokenCores.delaying(Effect.Persist.class::isInstance);
    }

    /** The same with what is said to other replicas: only clients are answered too early. */
    public static CoreFactory answeringEarly() {
        return BrokenCores.delaying(effect -> effect instanceof Effect.Persist
                || effect instanceof Effect.Certify
                || effect instanceof Effect.Send
                || effect instanceof Effect.Broadcast);
    }

    /** The last record of the log is cut off at every start, though it was durable. The store syncs each record, so no doubt covers that. */
    public static CoreFactory cutting() {
        return store(files -> owner -> {
            OpenedStore opened = files.open(owner);
            Recovered whole = opened.recovered();
            List<LogEntry.Logged> records = whole.records();
            return new OpenedStore(
                    new Plain(opened.store()),
                    new Recovered(
                            whole.condition(),
                            records.subList(0, Math.max(0, records.size() - 1)),
                            whole.cells(),
                            whole.snapshots(),
                            whole.findings()));
        });
    }

    /** Replicas of PBFT that do not keep the PREPAREs with which a batch prepared. */
    public static CoreFactory withoutPrepares() {
        return BrokenCores.notSaying(effect ->
                effect instanceof Effect.Persist persist && typeOf(persist.record()) == MessageType.PREPARE.code());
    }

    /** The code of a message's type, which comes behind the cluster's id of 16 bytes; both with a tag before them. */
    private static int typeOf(Bytes frame) {
        return frame.unsafeArray()[2 + 16 + 1];
    }

    /** Replicas that do not store the drafts of what their USIG certifies. */
    public static CoreFactory withoutDrafts() {
        return BrokenCores.notSaying(
                effect -> effect instanceof Effect.Persist persist && Drafts.isDraft(persist.record()));
    }

    /** No mistake: a custom store that has only the methods that every store needs. */
    public static CoreFactory withoutDeferredLog() {
        return store(files -> owner -> {
            OpenedStore opened = files.open(owner);
            return new OpenedStore(new Plain(opened.store()), opened.recovered());
        });
    }

    /** Nothing waits for the sync of the records of this type. */
    public static CoreFactory notWaitingFor(MessageType type) {
        return BrokenCores.rewriting(effect -> Stream.of(
                effect instanceof Effect.Persist persist
                                && !Drafts.isDraft(persist.record())
                                && typeOf(persist.record()) == type.code()
                        ? new Effect.Persist(persist.sequenceNumber(), persist.record(), false)
                        : effect));
    }

    private static final class Late extends Plain {
        private List<LogEntry> waiting = List.of();

        private Late(ReplicaStore right) {
            super(right);
        }

        @Override
        public void append(List<LogEntry> entries) throws StoreException {
            boolean records = entries.stream().anyMatch(LogEntry.Logged.class::isInstance);
            super.append(waiting);
            waiting = records ? entries : List.of();
            if (!records) {
                super.append(entries);
            }
        }
    }

    private static class Plain implements ReplicaStore {
        private final ReplicaStore right;

        private Plain(ReplicaStore right) {
            this.right = right;
        }

        @Override
        public Durability durability() {
            return right.durability();
        }

        @Override
        public void append(List<LogEntry> group) throws StoreException {
            right.append(group);
        }

        @Override
        public void keep(Snapshot snapshot) throws StoreException {
            right.keep(snapshot);
        }

        @Override
        public void discardBelow(SequenceNumber stable) throws StoreException {
            right.discardBelow(stable);
        }

        @Override
        public void startOver() throws StoreException {
            right.startOver();
        }

        @Override
        public StateEngine openEngine() throws StoreException {
            return right.openEngine();
        }

        @Override
        public void endRejoin() throws StoreException {
            right.endRejoin();
        }

        @Override
        public void close() throws StoreException {
            right.close();
        }
    }
}
