package dev.quorate.core.pbft;

import dev.quorate.core.ClientId;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.BatchBody;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Commit;
import dev.quorate.core.message.Committed;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.NewView;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.message.PreparedCertificate;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.Status;
import dev.quorate.core.message.ViewChange;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.core.smr.TimerId;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** The three peers of one replica. They sign anything, but cannot forge its signature, and only valid messages reach it. */
final class LyingPeers {
    private static final int INTERVAL = 2;
    private static final int WINDOW = 4;
    static final ConfigAndKeys KEYS = ConfigAndKeys.of(
            Protocol.PBFT,
            4,
            1,
            Limits.defaults().with(Limit.CHECKPOINT_INTERVAL, INTERVAL).with(Limit.WINDOW, WINDOW));
    private static final PbftRules RULES = new PbftRules(KEYS.config());
    private static final List<Sealer> SEALERS =
            IntStream.range(0, 4).mapToObj(KEYS::replicaSealer).toList();
    /** The last one has a time in the future, and is refused. */
    private static final List<Batch> BATCHES =
            List.of(pulse(0), pulse(1), pulse(2), Batches.nullBatch(), Batch.MARKER, pulse(1L << 40));

    private final Random random;
    private final ReplicaId self;
    private final List<ReplicaId> peers;
    private final ProvenSteps steps;
    private final Consumer<Event> replica;

    /** What the replica has signed, which peers may pass on. */
    private final List<Verified<? extends Message>> heard = new ArrayList<>();

    private final List<Signed<PrePrepare>> proposals = new ArrayList<>();
    private final Map<Digest, Batch> batches = new HashMap<>();
    private final Map<SequenceNumber, Digest> roots = new HashMap<>();
    private int requests;

    LyingPeers(Random random, ReplicaId self, ProvenSteps steps, Consumer<Event> replica) {
        this.random = random;
        this.self = self;
        this.steps = steps;
        this.replica = replica;
        peers = IntStream.range(0, 4)
                .mapToObj(ReplicaId::new)
                .filter(id -> !id.equals(self))
                .toList();
        BATCHES.forEach(batch -> batches.put(batch.digest(), batch));
    }

    /** The replica has sent a message. */
    void hear(Verified<? extends Message> sent) {
        Message message = sent.message();
        if (message instanceof Checkpoint checkpoint) {
            roots.putIfAbsent(checkpoint.sequenceNumber(), checkpoint.root());
        }
        if (!steps.onSent(message) || message instanceof Commit) {
            return;
        }
        heard.add(sent);
        if (message instanceof PrePrepare proposal) {
            proposal.batch().ifPresent(batch -> batches.put(proposal.digest(), batch));
            proposals.add(sent.as(PrePrepare.class).signed());
        } else if (message instanceof NewView begun) {
            proposals.addAll(begun.proposals());
        }
    }

    /** Does something at random, mostly in the replica's view and window. */
    void act(ProtocolStatus status) {
        View view = new View(Math.max(0, status.view().number() + pick(List.of(0, 0, 0, 0, 0, 0, 0, 0, 1, -1))));
        View pending = view.equals(View.ZERO) ? view.next() : view;
        long low = status.stable().value();
        SequenceNumber at = new SequenceNumber(Math.max(1, low + pick(List.of(0, 1, 1, 1, 2, 2, 2, 3, 4, 5))));
        ReplicaId peer = pick(peers);
        switch (random.nextInt(28)) {
            case 0, 1, 2, 3, 4, 5, 6 -> requestOrPropose(view, at);
            case 7, 8, 9, 10, 11, 12, 13, 14 -> voteForARecentProposal();
            case 15 -> deliver(sign(new ReqViewChange(peer, view.next())));
            case 16, 17 -> leave(somePeers(), pick(List.of(pending, view.next())), low);
            case 18, 19, 20 -> begin(random.nextInt(4) > 0 ? pending : view.next(), low);
            case 21 -> deliver(sign(new Stable(peer, stable(low + INTERVAL * pick(List.of(1L, 1L, 1L, 1L, 2L))))));
            case 22 -> deliver(sign(new Status(peer, view, random.nextBoolean(), status.stable(), status.stable())));
            case 23 ->
                somePeers()
                        .forEach(from -> deliver(sign(
                                new Committed(from, at, List.of(BATCHES.get(0).digest())))));
            case 24 -> {
                if (!heard.isEmpty()) {
                    deliver(pick(heard));
                }
            }
            case 25, 26 -> replica.accept(new Event.TimerFired(new TimerId(TimerId.Kind.STATUS, View.ZERO)));
            default ->
                replica.accept(pick(List.of(
                        new Event.TimerFired(new TimerId(TimerId.Kind.VIEW, view)),
                        new Event.Stopping(),
                        new Event.PeerConnected(peer),
                        new Event.PeerDisconnected(peer))));
        }
    }

    private void requestOrPropose(View view, SequenceNumber at) {
        if (view.primary(4).equals(self)) {
            deliver(KEYS.clientSealer(0).seal(new Request(new RequestId(new ClientId(0), ++requests, 1), Bytes.EMPTY)));
        } else {
            deliver(propose(view, at, pick(BATCHES)));
        }
    }

    private Verified<PrePrepare> propose(View view, SequenceNumber at, Batch batch) {
        Verified<PrePrepare> proposal =
                sign(new PrePrepare(view.primary(4), view, at, batch.digest(), Optional.of(batch)));
        proposals.add(proposal.signed());
        return proposal;
    }

    private void voteForARecentProposal() {
        if (proposals.isEmpty()) {
            return;
        }
        PrePrepare p = pick(proposals.subList(Math.max(0, proposals.size() - 4), proposals.size()))
                .message();
        deliver(sign(new BatchBody(peers.get(0), p.sequenceNumber(), batches.get(p.digest()))));
        somePeers().stream().filter(from -> !from.equals(p.replica())).forEach(from -> deliver(prepare(from, p)));
        if (random.nextBoolean()) {
            somePeers().forEach(from -> deliver(sign(new Commit(from, p.view(), p.sequenceNumber(), p.digest()))));
        }
    }

    private Verified<Prepare> prepare(ReplicaId from, PrePrepare proposal) {
        return sign(new Prepare(from, proposal.view(), proposal.sequenceNumber(), proposal.digest()));
    }

    private void leave(List<ReplicaId> leaving, View view, long low) {
        leaving.forEach(from -> deliver(viewChange(from, view, low)));
    }

    /** Shows a checkpoint near {@code near}, and certificates for any earlier proposals. */
    private Verified<ViewChange> viewChange(ReplicaId from, View view, long near) {
        long low = Math.max(0, near + INTERVAL * (random.nextInt(5) > 0 ? 0 : pick(List.of(-1L, 1L, 4L))));
        Map<Long, PreparedCertificate> prepared = new TreeMap<>();
        for (int i = proposals.isEmpty() ? 0 : random.nextInt(3); i > 0; i--) {
            Signed<PrePrepare> proposal = pick(proposals);
            long at = proposal.message().sequenceNumber().value();
            if (at > low && at <= low + WINDOW && proposal.message().view().compareTo(view) < 0) {
                prepared.put(at, certificate(proposal));
            }
        }
        return sign(new ViewChange(from, view, stable(low), List.copyOf(prepared.values())));
    }

    private PreparedCertificate certificate(Signed<PrePrepare> proposal) {
        return new PreparedCertificate(
                proposal,
                peers.stream()
                        .filter(id -> !id.equals(proposal.message().replica()))
                        .limit(2)
                        .map(id -> prepare(id, proposal.message()).signed())
                        .toList());
    }

    private void begin(View view, long low) {
        if (view.primary(4).equals(self)) {
            leave(peers, view, low);
            return;
        }
        List<Signed<ViewChange>> quorum =
                peers.stream().map(id -> viewChange(id, view, low).signed()).toList();
        NewViewOutcome outcome = NewViewOutcome.of(NewViewOutcome.messages(quorum));
        List<Signed<PrePrepare>> again = IntStream.range(0, outcome.digests().size())
                .mapToObj(i -> propose(
                                view,
                                outcome.low().plus(i + 1L),
                                batches.get(outcome.digests().get(i)))
                        .signed())
                .toList();
        deliver(sign(new NewView(view.primary(4), view, quorum, again)));
    }

    /** Vouches for the replica's own state if it has named one, and otherwise for a made-up one. */
    private StableCertificate stable(long position) {
        SequenceNumber at = new SequenceNumber(position);
        Digest root = roots.computeIfAbsent(at, unknown -> Digest.sha256(Bytes.EMPTY));
        return position == 0
                ? StableCertificate.INITIAL
                : new StableCertificate(peers.stream()
                        .map(id -> sign(new Checkpoint(id, at, root)).signed())
                        .toList());
    }

    private <M extends ReplicaMessage> Verified<M> sign(M message) {
        steps.onSigned(message);
        return SEALERS.get(message.replica().value()).seal(message);
    }

    private void deliver(Verified<? extends Message> message) {
        if (RULES.violation(message.message()).isEmpty()) {
            replica.accept(new Event.Received(message));
        }
    }

    private List<ReplicaId> somePeers() {
        return peers.stream().filter(id -> random.nextInt(5) > 0).toList();
    }

    private <T> T pick(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private static Batch pulse(long millis) {
        return Batches.pulse(new SequenceNumber(1), millis, Bytes.EMPTY);
    }
}
