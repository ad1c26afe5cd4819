package dev.quorate.core.smr;

import dev.quorate.core.AgreedValues;
import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Operation;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SignedChange;
import dev.quorate.core.View;
import dev.quorate.core.map.MapRoot;
import dev.quorate.core.map.NodeId;
import dev.quorate.core.map.NodeImport;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.NodeRequest;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Watch;
import dev.quorate.core.smr.state.Bookkeeping;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** What a replica wants to happen. */
public sealed interface Effect {
    /** Work for the service. A driver passes these effects to it one by one, in order. */
    sealed interface ForService extends Effect {}

    /**
     * Work for the store of the service's map. It does not wait for the service, nor the service for it. A driver carries out these
     * effects one by one, in order. {@link ReadNodes} has an order of its own, because it must not delay the others.
     */
    sealed interface ForMap extends ForService {}

    /** Send to one other replica. May get lost, like anything sent. */
    record Send(ReplicaId to, Verified<? extends Message> message) implements Effect {}

    /** Send to all other replicas. (The replica has handled its own copy already.) */
    record Broadcast(Verified<? extends Message> message) implements Effect {}

    /**
     * Send to a client, wherever it is connected; dropped if it is not.
     *
     * @param sent the reply itself, or an offer that lets the client fetch it
     */
    record SendToClient(
            ClientId to,
            long session,
            Verified<? extends ReplicaMessage> reply,
            Verified<? extends ReplicaMessage> sent)
            implements Effect {
        public SendToClient(ClientId to, long session, Verified<? extends ReplicaMessage> reply) {
            this(to, session, reply, reply);
        }
    }

    /**
     * Store a record; nothing that follows may happen before it is written, so that it survives the process.
     *
     * @param sequenceNumber see {@link Discard}
     * @param record the frame of a message
     * @param binds whether what follows also waits until this record and all earlier ones survive a loss of power
     */
    record Persist(SequenceNumber sequenceNumber, Bytes record, boolean binds) implements Effect {
        /** A record that binds. */
        public Persist(SequenceNumber sequenceNumber, Bytes record) {
            this(sequenceNumber, record, true);
        }
    }

    /**
     * Have the USIG give a message its next counter, and report {@link Event.Certified}. The protocol asks for one UI at a time,
     * and only after it has stored the message of the last one.
     */
    record Certify(Digest message) implements Effect {}

    /** Records and states below a stable checkpoint are not needed any more; but the newest state stays. */
    record Discard(SequenceNumber stable) implements Effect {}

    /**
     * The epoch has ended, as {@code handover} proves. Store the proof, stop this state machine, and begin the next
     * epoch with another one, as after a restart. Nothing follows.
     *
     * @param memory the first event of the next state machine
     * @param change the one that has ended the epoch, if this replica has executed it
     */
    record EndEpoch(Verified<Handover> handover, Event.Recovered memory, Optional<SignedChange> change)
            implements Effect {
        public EndEpoch(Verified<Handover> handover, Event.Recovered memory) {
            this(handover, memory, Optional.empty());
        }
    }

    /**
     * Begin an epoch of this replica's USIG, {@code epoch} or a higher one, and report it with
     * {@link Event.UsigRenewed}.
     */
    record RenewUsig(long epoch) implements Effect {}

    /** Let the service execute these operations, after everything that was given to it before. */
    record Execute(
            SequenceNumber sequenceNumber,
            List<Operation> operations,
            OptionalInt migration,
            Optional<TimerTurn> timers)
            implements ForService {
        /**
         * @param migration the version to which the service migrates after the operations, at the end of an epoch
         * @param timers present if due timers fire before the operations
         */
        public Execute {
            operations = List.copyOf(operations);
        }

        public Execute(SequenceNumber sequenceNumber, List<Operation> operations) {
            this(sequenceNumber, operations, OptionalInt.empty());
        }

        public Execute(SequenceNumber sequenceNumber, List<Operation> operations, OptionalInt migration) {
            this(sequenceNumber, operations, migration, Optional.empty());
        }

        /** What the operations of a batch's timers are made of. */
        public record TimerTurn(
                AgreedValues agreed, CallRules rules, Map<ClientId, String> revokedNames, int proposed) {
            /** A full turn. */
            public TimerTurn(AgreedValues agreed, CallRules rules, Map<ClientId, String> revokedNames) {
                this(agreed, rules, revokedNames, 0);
            }

            /** How many timers of one client may fire: the limit, or fewer if the primary has proposed that. */
            public int length() {
                int limit = rules.limits().get(Limit.TIMERS_PER_BATCH);
                return proposed == 0 ? limit : Math.min(limit, proposed);
            }
        }
    }

    /** Let the service read, after everything that was given to it before. */
    record Read(RequestId read, Bytes operation) implements ForService {}

    /**
     * Let the service answer watches of one client, after everything that was given to it before. Report {@link Event.ChangesRead}.
     *
     * @param allowance once the answers have cost so many bytes, the remaining watches are left out
     */
    record ReadChanges(ClientId client, List<Watch> watches, long allowance) implements ForService {
        public ReadChanges {
            watches = List.copyOf(watches);
        }
    }

    /** Let the service predict the external inputs of these operations, which the primary is about to propose. */
    record Predict(SequenceNumber sequenceNumber, View view, List<Operation> operations) implements ForService {
        public Predict {
            operations = List.copyOf(operations);
        }
    }

    /** Let the service say whether it accepts what was predicted for a proposed batch. */
    record Judge(SequenceNumber sequenceNumber, Digest batch, List<Operation> operations, Bytes prediction)
            implements ForService {
        public Judge {
            operations = List.copyOf(operations);
        }
    }

    /**
     * Let the service write its state, after everything that was given to it before, and keep that in the store.
     *
     * @param bookkeeping what the replica itself adds to it
     */
    record TakeSnapshot(SequenceNumber sequenceNumber, Bookkeeping bookkeeping) implements ForService {}

    /**
     * Let the service replace its state, after everything that was given to it before, and keep it in the store: results
     * and snapshots of the old state are reported before {@link Event.StateInstalled}.
     *
     * @param serviceVersion in which the state was written
     */
    record InstallState(SequenceNumber sequenceNumber, StateImage image, int serviceVersion) implements ForService {
        public InstallState(SequenceNumber sequenceNumber, StateImage image) {
            this(sequenceNumber, image, 0);
        }
    }

    /** Read the nodes that a peer or a backup asks for, and report them with {@link Event.NodesRead}. */
    record ReadNodes(NodeRequest request) implements ForMap {}

    /**
     * Store the fetched nodes of a checkpoint's map, and report the next missing ones with {@link Event.NodesImported}.
     *
     * @param fetch names the fetch, which begins with a step that {@code isFirst}
     * @param arrived checked against their ids
     * @param room how much may be asked for, in the units of {@link NodeImport#cost}
     */
    record ImportNodes(
            long fetch,
            SequenceNumber sequenceNumber,
            MapRoot root,
            boolean isFirst,
            Map<NodeId, Bytes> arrived,
            long room)
            implements ForMap {
        public ImportNodes {
            arrived = Collections.unmodifiableMap(new LinkedHashMap<>(arrived));
        }
    }

    /** The maps of the states below {@code from} are not needed any more, except those that a peer or a backup is fetching. */
    record ReleaseMaps(SequenceNumber from, List<SequenceNumber> leased) implements ForMap {
        public ReleaseMaps {
            leased = List.copyOf(leased);
        }
    }

    /** Check a portion of the map against its digests, and report {@link Event.Scrubbed} or {@link Event.StateDamaged}. */
    record Scrub() implements ForMap {}

    /** Start or restart a timer. */
    record StartTimer(TimerId timer, Duration delay) implements Effect {}

    record StopTimer(TimerId timer) implements Effect {}

    /** Tell whoever observes the replica. */
    record Report(Notice notice) implements Effect {}

    /** An invariant of the replica's own state is broken: stop at once. A stopped replica is safe, a wrong one is not. */
    record Halt(Cause cause, String reason) implements Effect {
        public enum Cause {
            BROKEN_STATE,
            /** A replay after a restart has given other results. An operator may accept them. */
            CHANGED_RESULTS,
            /** Only a later release can judge a raise of the level. The state is intact. */
            UNKNOWN_LEVEL
        }

        public Halt(String reason) {
            this(Cause.BROKEN_STATE, reason);
        }
    }
}
