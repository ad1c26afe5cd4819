package dev.quorate.core.minbft;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Beginning;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinAccept;
import dev.quorate.core.message.MinBegin;
import dev.quorate.core.message.MinNewView;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.Signed;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Mode;
import dev.quorate.core.smr.Suspicion;
import dev.quorate.core.smr.execution.PositionLog;
import dev.quorate.core.smr.policy.link.InTransit;
import dev.quorate.core.smr.replica.Proposer;
import dev.quorate.core.smr.replica.ReplicaParts;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Digest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * View changes (Veronese et al. 2013, section 4.3). The synchroniser decides when to leave a view. This class decides how the
 * next one begins:
 *
 * <ol>
 *   <li>A replica that leaves sends VIEW-CHANGE. It needs no log, because its stream shows everything that it sent before.
 *   <li>The new primary sends NEW-VIEW, which names a quorum of replicas that have left.
 *   <li>Each replica works out the beginning from their streams, and sends ACCEPT.
 *   <li>Equal ACCEPTs of {@code f+1} replicas make a BEGIN. A replica that has one enters the view.
 * </ol>
 */
final class ViewChangeHandler {

    private final ReplicaParts parts;
    private final MinBftParts rules;
    private final PositionLog<Slot> log;
    private Streams streams;
    private NormalCase normalCase;
    private Proposer proposer;

    /** The known beginnings, with their certificates. */
    private final NavigableMap<View, Verified<MinBegin>> begun = new TreeMap<>();
    /** Each replica's ACCEPT with the highest view. */
    private final Map<ReplicaId, Verified<MinAccept>> accepts = new TreeMap<>();
    /** The last beginning that this replica has worked out itself. */
    private Optional<Beginning> found = Optional.empty();
    /** PREPAREs whose batches the new primary would need, and lacks. */
    private final Set<Name> wanted = new TreeSet<>();

    /** Names a message: a USIG gives each counter to one message only. */
    record Name(ReplicaId replica, long counter) implements Comparable<Name> {
        @Override
        public int compareTo(Name that) {
            int byReplica = replica.compareTo(that.replica);
            return byReplica != 0 ? byReplica : Long.compare(counter, that.counter);
        }
    }

    /**
     * The view of this replica's last VIEW-CHANGE; {@link #announced} is that of its last NEW-VIEW. Its stream shows
     * these messages only once they are handled.
     */
    private View left = View.ZERO;

    private View announced = View.ZERO;
    private StoreGaps gaps = StoreGaps.NONE;

    private boolean entered;
    private long ticksSinceGathered;

    ViewChangeHandler(ReplicaParts parts, MinBftParts rules, PositionLog<Slot> log) {
        this.parts = parts;
        this.rules = rules;
        this.log = log;
    }

    void connect(Streams streams, NormalCase normalCase, Proposer proposer) {
        this.streams = streams;
        this.normalCase = normalCase;
        this.proposer = proposer;
    }

    /** The beginning of a view, if this replica knows it. */
    Optional<Beginning> beginning(View view) {
        return view.equals(View.ZERO)
                ? Optional.of(new Beginning(View.ZERO, parts.epochEnd.begin().sequenceNumber(), List.of()))
                : Optional.ofNullable(begun.get(view))
                        .map(known -> known.message().beginning());
    }

    // --- 1: leaving

    /**
     * Sends a VIEW-CHANGE for {@code view}, unless this replica has already sent a message of that view or a later one.
     */
    void leftFor(View view) {
        boolean isNew = streams.own().lasting().stream()
                .allMatch(before -> view.compareTo(MinMessages.viewOf(before.message())) > 0);
        if (isNew
                && view.compareTo(left) > 0
                && view.compareTo(streams.own().sender.view()) > 0) {
            left = view;
            ticksSinceGathered = 0;
            streams.send(new MinViewChange(parts.self, view));
        }
    }

    /** A status interval has passed. */
    void onTick() {
        if (!parts.synchronizer.isActive() && !parts.synchronizer.isGathering()) {
            ticksSinceGathered++;
            streams.all().stream()
                    .filter(stream -> stream != streams.own() && !hasLeft(stream))
                    .forEach(stream -> showWhoHasLeft(stream.of));
        }
    }

    private boolean hasLeft(Stream stream) {
        return stream.shownView().compareTo(parts.view()) >= 0;
    }

    /**
     * Forwards messages that show which replicas have left the old view. This replica's view timer is running, so the
     * peer must be able to follow without first fetching messages that a faulty replica has hidden from it.
     */
    private void showWhoHasLeft(ReplicaId peer) {
        List<Stream> gone = streams.all().stream().filter(this::hasLeft).toList();
        if (parts.inTransit.maySend(peer, InTransit.Topic.SHOWN_VIEW_CHANGES, List.of(parts.view(), gone.size()))) {
            gone.stream()
                    .flatMap(stream -> stream.ofShownView.stream())
                    .forEach(certified -> parts.effects.add(new Effect.Send(peer, certified)));
        }
    }

    /** A forwarded message acts as a REQ-VIEW-CHANGE for its view, even before its turn. */
    void onArrived(Verified<? extends ReplicaMessage> received) {
        if (received.isForwarded()) {
            parts.synchronizer.onPeerViewRequest(received.message().replica(), MinMessages.viewOf(received.message()));
        }
    }

    // --- 2: NEW-VIEW

    /** After every event: takes the next step towards the view that this replica waits for, if nothing is missing. */
    void proceed() {
        View view = parts.view();
        if (parts.synchronizer.isActive()
                || streams.hasUnsent()
                || !streams.areKnown()
                || !streams.own().sender.view().equals(view)) {
            return;
        }
        Optional<Beginning> beginning = beginning(view);
        if (beginning.isPresent()) {
            enterIfPossible(beginning.get());
        } else if (parts.mode.permits(Mode.Permission.VOTE)) {
            if (parts.isPrimary()
                    && !announced.equals(view)
                    && streams.own().sender.maySayNewView()) {
                sayNewViewIfPossible(view);
            }
            acceptIfPossible(view);
        }
    }

    /**
     * Sends a NEW-VIEW that names the shortest streams. A {@linkplain Streams#isLong long} stream is eligible only half
     * a view timeout after a quorum has gathered.
     */
    private void sayNewViewIfPossible(View view) {
        wanted.clear();
        boolean takesLong = 2 * ticksSinceGathered >= parts.synchronizer.timeoutTicks();
        // The quorum must include the primary itself.
        List<ReplicaId> quorum = streams.all().stream()
                .filter(stream -> stream.sender.view().compareTo(view) >= 0 && isUsable(stream))
                .filter(stream -> takesLong || !streams.isLong(stream))
                .sorted(Comparator.comparing((Stream stream) -> stream != streams.own())
                        .thenComparing(streams::isLong)
                        .thenComparingLong(Stream::paddingBytes)
                        .thenComparingInt(stream -> stream.log.size()))
                .map(stream -> stream.of)
                .limit(rules.viewChangeQuorum(parts.quorums))
                .sorted()
                .toList();
        if (quorum.contains(parts.self) && quorum.size() == rules.viewChangeQuorum(parts.quorums)) {
            announced = view;
            quorum.forEach(named -> streams.of(named).relyOn(MinViewChange.class::isInstance));
            streams.send(new MinNewView(parts.self, view, parts.window.low(), quorum));
        }
    }

    /**
     * Whether a NEW-VIEW may name this stream. The new primary must be able to propose again every batch that the
     * stream votes for. It holds or can fetch those of correct voters, but a faulty primary may have withheld a batch
     * or dated it in the future. The stream must also fit the backups' capacity, or they could not accept the NEW-VIEW.
     */
    private boolean isUsable(Stream stream) {
        boolean canPropose = true;
        for (Vote vote : stream.votesAfter(parts.window.low())) {
            MinPrepare prepare = vote.prepare();
            Optional<Batch> batch = batch(prepare.sequenceNumber(), prepare.digest());
            if (batch.isEmpty()) {
                wanted.add(new Name(prepare.replica(), vote.counter()));
            }
            canPropose &= batch.filter(held -> !parts.readings.isInFuture(held.values()))
                    .isPresent();
        }
        return rules.mayName(canPropose) && (stream == streams.own() || !stream.capacity.isOverfull());
    }

    private Optional<Batch> batch(SequenceNumber at, Digest digest) {
        return digest.equals(Batches.nullBatch().digest())
                ? Optional.of(Batches.nullBatch())
                : log.find(at).flatMap(slot -> slot.batch(digest));
    }

    // --- 3: ACCEPT

    private void acceptIfPossible(View view) {
        Sender primary = streams.of(parts.primary()).sender;
        Optional<MinNewView> newView = primary.newView();
        Verified<MinAccept> own = accepts.get(parts.self);
        boolean hasAccepted = own != null && own.message().view().equals(view);
        if (newView.isEmpty() || !newView.get().view().equals(view) || hasAccepted || !canJudge(newView.get())) {
            return;
        }
        Beginning beginning = NewViewOutcome.of(newView.get(), primary.newViewCounter(), streams, rules);
        if (beginning.digests().size() > parts.window.length()) {
            parts.synchronizer.suspect(Suspicion.OLD_CHECKPOINT);
            return;
        }
        found = Optional.of(beginning);
        Verified<MinAccept> accept = parts.sealer.seal(new MinAccept(parts.self, view, beginning.digest()));
        parts.effects.add(new Effect.Broadcast(accept));
        onAccept(accept);
    }

    /** Whether this replica has handled all messages on which a NEW-VIEW depends, and has forgotten none of them. */
    private boolean canJudge(MinNewView newView) {
        return !newView.low().isAfter(parts.window.low())
                && newView.low().compareTo(streams.rememberedAfter()) >= 0
                && newView.left().stream()
                        .map(streams::of)
                        .allMatch(stream -> stream.sender.view().compareTo(newView.view()) >= 0);
    }

    void onAccept(Verified<MinAccept> received) {
        MinAccept accept = received.message();
        Verified<MinAccept> before = accepts.get(accept.replica());
        if (before == null || before.message().view().compareTo(accept.view()) < 0) {
            accepts.put(accept.replica(), received);
        }
        beginIfAccepted(accept.view());
    }

    private void beginIfAccepted(View view) {
        Optional<Beginning> own = found.filter(beginning -> beginning.view().equals(view));
        if (own.isEmpty() || begun.containsKey(view)) {
            return;
        }
        Digest digest = own.get().digest();
        List<Signed<MinAccept>> same = accepts.values().stream()
                .filter(accept -> accept.message().view().equals(view)
                        && accept.message().beginning().equals(digest))
                .map(Verified::signed)
                .limit(rules.acceptQuorum(parts.quorums))
                .toList();
        if (same.size() == rules.acceptQuorum(parts.quorums)) {
            onBegin(parts.sealer.seal(new MinBegin(parts.self, own.get(), same)));
        }
    }

    /**
     * Records a view's beginning. Any replica can replay an old BEGIN, so one for an earlier view is accepted only
     * while a stream waits for it.
     */
    void onBegin(Verified<MinBegin> received) {
        MinBegin begin = received.message();
        View view = begin.beginning().view();
        if (!begun.containsKey(view) && (view.compareTo(parts.view()) >= 0 || streams.waitsFor(view))) {
            // Sealed anew, because this replica stores it and passes it on in its own name.
            Verified<MinBegin> own = begin.replica().equals(parts.self)
                    ? received
                    : parts.sealer.seal(new MinBegin(parts.self, begin.beginning(), begin.accepts()));
            begun.put(view, own);
            persist(own);

            begin.accepts()
                    .forEach(accept ->
                            parts.synchronizer.onPeerView(accept.message().replica(), view));
            streams.drain();
        }
    }

    private void persist(Verified<MinBegin> begin) {
        SequenceNumber neededUpTo = parts.window.low().plus(2L * parts.window.length());
        parts.effects.add(new Effect.Persist(neededUpTo, begin.frame()));
    }

    /** Restores the stored BEGINs after a restart. Called before the streams are recovered. */
    void recall(List<Verified<? extends Message>> records, StoreGaps ofStore) {
        for (Verified<? extends Message> record : records) {
            if (record.message() instanceof MinBegin begin) {
                begun.put(begin.beginning().view(), record.as(MinBegin.class));
            }
        }
        gaps = ofStore;
    }

    /** The beginning by which votes are judged. */
    Optional<Beginning> ofVotes(View view) {
        return beginning(view).or(() -> gaps.assumedBeginning(view));
    }

    void persistAgain() {
        begun.keySet().removeIf(streams.neededViews().negate());
        begun.values().forEach(this::persist);
    }

    /**
     * The message that a peer in {@code itsView} needs to enter this replica's view: the BEGIN, or this replica's
     * ACCEPT.
     */
    Optional<Verified<? extends Message>> catchUpMessageFor(View itsView, boolean itWaits) {
        Predicate<View> isNeeded = view -> view.compareTo(itsView) > 0 || (view.equals(itsView) && itWaits);
        Verified<MinBegin> begin = begun.get(parts.view());
        if (begin != null) {
            return isNeeded.test(parts.view()) ? Optional.of(begin) : Optional.empty();
        }
        // The ACCEPT may be of an earlier view, which this replica has left by itself.
        Verified<MinAccept> accept = accepts.get(parts.self);
        return accept != null && isNeeded.test(accept.message().view()) ? Optional.of(accept) : Optional.empty();
    }

    /** The certificate of a view's beginning. */
    Optional<Verified<MinBegin>> proofOf(View view) {
        return Optional.ofNullable(begun.get(view));
    }

    // --- entering

    private void enterIfPossible(Beginning beginning) {
        View view = beginning.view();
        if (parts.isPrimary()) {
            normalCase.skipCommitted(beginning);
        }
        if (parts.isPrimary() && !mayPropose(beginning)) {
            if (parts.window.low().isAfter(normalCase.proposed(view))) {
                // The batches below the stable checkpoint may be gone everywhere.
                parts.synchronizer.suspect(Suspicion.LEFT_BEHIND);
            }
            return;
        }
        parts.synchronizer.enter(view);
        entered = true;
        wanted.clear();
        parts.pool.startOver();
        SequenceNumber last = beginning.high();
        if (parts.isPrimary()) {
            for (SequenceNumber at : toProposeAgain(beginning)) {
                normalCase.propose(at, batch(at, beginning.demanded(at)).orElseThrow());
            }
            last = normalCase.proposed(view);
        }
        proposer.continueAfter(last);
        normalCase.voteForHeld();
    }

    /** Whether the primary holds all batches that it has to propose again. After a restart it may have to fetch some. */
    private boolean mayPropose(Beginning beginning) {
        return parts.mode.permits(Mode.Permission.VOTE)
                && toProposeAgain(beginning).stream()
                        .allMatch(at -> batch(at, beginning.demanded(at)).isPresent());
    }

    /** The positions of a beginning that the primary has not dealt with yet. Void ones need no proposal. */
    private List<SequenceNumber> toProposeAgain(Beginning beginning) {
        List<SequenceNumber> positions = new ArrayList<>();
        for (SequenceNumber at = normalCase.proposed(beginning.view()).next();
                !at.isAfter(beginning.high());
                at = parts.window.endOf(at, beginning.demanded(at)).next()) {
            positions.add(at);
        }
        return positions;
    }

    /** Returns whether a view has been entered since the last call. */
    boolean consumeViewEntered() {
        boolean was = entered;
        entered = false;
        return was;
    }

    // --- batches that the new primary lacks

    Set<Name> wanted() {
        return wanted;
    }

    /** Takes the batch of a wanted PREPARE, even before its turn. */
    void onWanted(Verified<? extends ReplicaMessage> received) {
        if (received.message() instanceof MinPrepare prepare
                && wanted.remove(new Name(prepare.replica(), received.ui().place()))) {
            if (log.accepts(prepare.sequenceNumber())) {
                prepare.batch().ifPresent(log.slot(prepare.sequenceNumber())::offer);
            }
        }
    }
}
