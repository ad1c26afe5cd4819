package dev.quorate.simulator.stall;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Epoch;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Beginning;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Commit;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinAccept;
import dev.quorate.core.message.MinBegin;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinNewView;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinStatus;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.message.NewView;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.ViewChange;
import dev.quorate.core.pbft.NewViewOutcome;
import dev.quorate.core.smr.Window;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.simulator.node.World;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The liars in one epoch. They share what correct replicas have sent them, and make the valid messages for each {@link Rule.Move}. */
final class Coalition {
    /** A wish expires after a view timeout. */
    private static final int WISH_MILLIS = 500;

    private final World world;
    private final Setup setup;
    private final ClusterConfig config;
    private final List<Liar> liars;
    private final boolean isPbft;
    private final Map<View, ViewLog> views = new TreeMap<>();
    private final NavigableMap<SequenceNumber, Checkpoint> checkpoints = new TreeMap<>();

    /** Looked up only, never iterated over. */
    private final Map<Digest, Batch> batches = new HashMap<>();

    private Optional<Verified<Request>> request = Optional.empty();

    /** What has been said in one view. */
    private static final class ViewLog {
        final Map<ReplicaId, Signed<ViewChange>> viewChanges = new TreeMap<>();
        final NavigableMap<SequenceNumber, Verified<ReplicaMessage>> proposals = new TreeMap<>();

        /** When each repeated step was taken last. Looked up only. */
        final Map<Object, Long> takenAtMillis = new HashMap<>();

        Optional<Digest> accepted = Optional.empty();
        Optional<ReplicaMessage> newView = Optional.empty();

        /** The last position that a faulty primary has used; empty until it knows how its view begins. */
        Optional<SequenceNumber> proposed = Optional.empty();
    }

    Coalition(World world, Setup setup, ClusterConfig config, List<Liar> liars) {
        this.world = world;
        this.setup = setup;
        this.config = config;
        this.liars = liars;
        this.isPbft = config.protocol() == Protocol.PBFT;
        liars.forEach(liar -> liar.enter(config));
        in(View.ZERO).proposed = Optional.of(config.epoch().begin());
    }

    Epoch epoch() {
        return config.epoch();
    }

    private ViewLog in(View view) {
        return views.computeIfAbsent(view, _ -> new ViewLog());
    }

    private Liar primaryOf(View view) {
        return liars.get(setup.liars().indexOf(view.primary(config.n()).value()));
    }

    /** Notes a message, and returns whether it may enable a move. */
    boolean hear(Verified<? extends Message> heard) {
        Message message = heard.message();
        switch (message) {
            case Request _ -> request = Optional.of(heard.as(Request.class));
            case Checkpoint vote -> checkpoints.putIfAbsent(vote.sequenceNumber(), vote);
            case ViewChange left ->
                in(left.view())
                        .viewChanges
                        .put(left.replica(), heard.as(ViewChange.class).signed());
            case NewView begun ->
                begun.proposals().forEach(proposal -> hear(liars.get(0).quote(proposal)));
            case PrePrepare proposal ->
                in(proposal.view()).proposals.putIfAbsent(proposal.sequenceNumber(), heard.as(ReplicaMessage.class));
            case MinPrepare proposal -> {
                in(proposal.view()).proposals.putIfAbsent(proposal.sequenceNumber(), heard.as(ReplicaMessage.class));
                proposal.batch().ifPresent(batch -> batches.put(batch.digest(), batch));
            }
            case MinAccept accept -> in(accept.view()).accepted = Optional.of(accept.beginning());
            case MinBegin begin -> proposeAgain(begin.beginning());
            default -> {
                return false;
            }
        }
        return true;
    }

    /** Sends what the move has in store for this replica now, which may be nothing. */
    void play(Rule.Move move, Target target, int paceMillis) {
        View view = target.view();
        switch (move) {
            case WISH_FOR_NEXT_VIEW -> wish(target, view.next());
            case WISH_FOR_LIARS_VIEW -> wish(target, setup.liarsViewAfter(view));
            case VIEW_CHANGE -> leaveFor(target, view);
            case VIEW_CHANGE_FOR_NEXT_VIEW -> leaveFor(target, view.next());
            case VIEW_CHANGE_FOR_LIARS_VIEW -> leaveFor(target, setup.liarsViewAfter(view));
            case NEW_VIEW -> begin(target, view);
            case ACCEPT ->
                in(view).accepted.ifPresent(beginning -> allTell(target, id -> new MinAccept(id, view, beginning)));
            case VOTES -> openProposals(target).forEach(proposal -> vote(target, proposal));
            case CHECKPOINTS ->
                checkpoints
                        .tailMap(target.stable(), false)
                        .forEach((at, vote) -> allTell(
                                target, id -> new Checkpoint(id, at, vote.root(), vote.streams(), vote.next())));
            case REJOIN -> liars.forEach(liar -> liar.tell(target, liar.rejoin(config)));
            case PROPOSALS_OF_MARKERS -> lead(target, move, paceMillis, () -> Batch.MARKER);
            case PROPOSALS_OF_NULL_BATCHES -> lead(target, move, paceMillis, Batches::nullBatch);
            case PROPOSAL_OF_REJOIN ->
                lead(
                        target,
                        move,
                        Integer.MAX_VALUE,
                        () -> Batches.of(primaryOf(view).seal(primaryOf(view).rejoin(config))));
            case PROPOSAL_OF_WORK -> lead(target, request, Integer.MAX_VALUE, this::work);
        }
    }

    private void allTell(Target target, Function<ReplicaId, ReplicaMessage> message) {
        liars.forEach(liar -> liar.tell(target, message.apply(liar.id())));
    }

    /** Whether a step was not taken in this view within the period. If so, it counts as taken now. */
    private boolean takesTurn(View view, Object step, int periodMillis) {
        Long last = in(view).takenAtMillis.get(step);
        boolean isDue = last == null || nowMillis() - last >= periodMillis;
        if (isDue) {
            in(view).takenAtMillis.put(step, nowMillis());
        }
        return isDue;
    }

    private long nowMillis() {
        return world.wallClockMillis();
    }

    // --- changing views

    private void wish(Target target, View wanted) {
        if (takesTurn(target.view(), List.of(target.id(), wanted), WISH_MILLIS)) {
            liars.forEach(liar -> liar.send(target, liar.seal(new ReqViewChange(liar.id(), wanted))));
        }
    }

    private void leaveFor(Target target, View view) {
        if (!view.equals(View.ZERO)) {
            allTell(target, id -> viewChange(id, view));
        }
    }

    private ReplicaMessage viewChange(ReplicaId id, View view) {
        return isPbft
                ? new ViewChange(id, view, StableCertificate.ofBegin(epoch()), List.of())
                : new MinViewChange(id, view);
    }

    private void begin(Target target, View view) {
        if (view.equals(View.ZERO) || !setup.isLedByLiar(view)) {
            return;
        }
        leaveFor(target, view);
        ViewLog log = in(view);
        Liar primary = primaryOf(view);
        log.newView = log.newView.or(() -> isPbft ? pbftNewView(primary, view) : minNewView(primary, target));
        log.newView.ifPresent(newView -> primary.tell(target, newView));
        if (!isPbft && target.isPast(Rule.Trigger.IT_ENTERS, 0)) {
            // The answer is a BEGIN, which saves the liars from working out the beginning.
            List<Long> handled = Collections.nCopies(config.n(), 0L);
            primary.tell(
                    target, new MinStatus(primary.id(), view, true, SequenceNumber.ZERO, SequenceNumber.ZERO, handled));
        }
    }

    private Optional<ReplicaMessage> minNewView(Liar primary, Target target) {
        List<ReplicaId> quorum = Stream.concat(liars.stream().map(Liar::id), Stream.of(target.id()))
                .sorted()
                .toList();
        return Optional.of(new MinNewView(primary.id(), target.view(), target.stable(), quorum));
    }

    private Optional<ReplicaMessage> pbftNewView(Liar primary, View view) {
        int size = config.protocol().quorum(config.n());
        List<Signed<ViewChange>> quorum = Stream.concat(
                        liars.stream()
                                .map(liar -> liar.seal(viewChange(liar.id(), view))
                                        .as(ViewChange.class)
                                        .signed()),
                        in(view).viewChanges.values().stream())
                .limit(size)
                .sorted(Comparator.comparing(left -> left.message().replica()))
                .toList();
        if (quorum.size() < size) {
            return Optional.empty();
        }
        NewViewOutcome outcome =
                NewViewOutcome.of(quorum.stream().map(Signed::message).toList());
        List<Signed<PrePrepare>> proposals = new ArrayList<>();
        for (Digest digest : outcome.digests()) {
            SequenceNumber at = outcome.low().plus(proposals.size() + 1L);
            proposals.add(primary.seal(new PrePrepare(primary.id(), view, at, digest, Optional.empty()))
                    .as(PrePrepare.class)
                    .signed());
        }
        in(view).proposed = Optional.of(outcome.high());
        NewView newView = new NewView(primary.id(), view, quorum, proposals);
        hear(primary.seal(newView));
        return Optional.of(newView);
    }

    // --- ordering

    private void proposeAgain(Beginning beginning) {
        ViewLog log = in(beginning.view());
        if (log.proposed.isEmpty() && setup.isLedByLiar(beginning.view())) {
            log.proposed = Optional.of(beginning.low());
            while (beginning.high().isAfter(log.proposed.get())) {
                Digest demanded = beginning.demanded(log.proposed.get().next());
                propose(beginning.view(), batches.getOrDefault(demanded, Batches.nullBatch()));
            }
        }
    }

    /** A faulty primary proposes the batch once in a period, and sends this replica all its proposals so far. */
    private void lead(Target target, Object step, int periodMillis, Supplier<Batch> batch) {
        View view = target.view();
        if (!setup.isLedByLiar(view) || !target.isPast(Rule.Trigger.IT_ENTERS, 0)) {
            return;
        }
        SequenceNumber high = target.stable().plus(config.limits().get(Limit.WINDOW));
        if (in(view).proposed.filter(high::isAfter).isPresent() && takesTurn(view, step, periodMillis)) {
            propose(view, batch.get());
        }
        openProposals(target).stream()
                .filter(proposal -> !(proposal.message() instanceof PrePrepare ofNewView
                        && ofNewView.batch().isEmpty()))
                .forEach(proposal -> primaryOf(view).tell(target, proposal.message()));
    }

    /** The request that a backup has forwarded last, or else a pulse. */
    private Batch work() {
        return request.map(call -> Batches.of(List.of(call), nowMillis(), Bytes.EMPTY, Bytes.EMPTY))
                .orElseGet(() -> Batches.pulse(SequenceNumber.ZERO, nowMillis(), Bytes.EMPTY));
    }

    boolean hasRequest() {
        return request.isPresent();
    }

    void forgetRequest() {
        request = Optional.empty();
    }

    private void propose(View view, Batch batch) {
        Liar primary = primaryOf(view);
        SequenceNumber at = in(view).proposed.orElseThrow().next();
        in(view).proposed = Optional.of(new Window(config.limits(), epoch().begin()).endOf(at, batch.digest()));
        hear(primary.seal(
                isPbft
                        ? new PrePrepare(primary.id(), view, at, batch.digest(), Optional.of(batch))
                        : new MinPrepare(primary.id(), view, at, batch.digest(), 0, Optional.of(batch))));
    }

    private Collection<Verified<ReplicaMessage>> openProposals(Target target) {
        return in(target.view()).proposals.tailMap(target.stable(), false).values();
    }

    private void vote(Target target, Verified<ReplicaMessage> proposal) {
        Stream<Liar> backups = liars.stream()
                .filter(liar -> !liar.id().equals(proposal.message().replica()));
        if (proposal.message() instanceof PrePrepare p) {
            backups.forEach(
                    liar -> liar.tell(target, new Prepare(liar.id(), p.view(), p.sequenceNumber(), p.digest())));
            allTell(target, id -> new Commit(id, p.view(), p.sequenceNumber(), p.digest()));
        } else if (proposal.message() instanceof MinPrepare p) {
            leaveFor(target, p.view()); // A vote counts only in the view for which its sender has left.
            backups.forEach(liar -> liar.tell(target, new MinCommit(liar.id(), p.header(), proposal.ui())));
        }
    }
}
