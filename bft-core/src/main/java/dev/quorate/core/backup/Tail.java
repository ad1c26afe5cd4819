package dev.quorate.core.backup;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Beginning;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.MinBegin;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.message.Results;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.runtime.OfflineParts;
import dev.quorate.core.runtime.StoredReplica;
import dev.quorate.core.smr.Window;
import dev.quorate.core.storage.StoreException;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Envelope;
import dev.quorate.core.wire.MessageValidator;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * What frames from the logs of one epoch prove: stable checkpoints, a batch for each position, and the results that replicas gave. It chooses the batch as a view
 * change does, so a committed one wins wherever its frames are present. docs/internals/state.md has the argument. Apart from a
 * record that voids its replica's earlier results, the order of the frames does not matter. Not thread-safe.
 */
final class Tail {
    /**
     * A PRE-PREPARE of PBFT or a PREPARE of MinBFT, with its batch.
     *
     * @param counter that of the primary's USIG; 0 in PBFT
     */
    private record Proposal(Choice choice, long counter, Batch batch, Bytes frame) {}

    /** What a backup votes for. */
    private record Choice(View view, SequenceNumber at, Digest batch) {}

    private static final Comparator<Proposal> HIGHEST_VIEW =
            Comparator.comparing(proposal -> proposal.choice().view(), Comparator.reverseOrder());

    /** The highest view first, and within a view the lowest counter. Only a broken USIG leaves the decision to the digest. */
    private static final Comparator<Proposal> PREFERRED = HIGHEST_VIEW
            .thenComparingLong(Proposal::counter)
            .thenComparing(proposal -> proposal.choice().batch());

    private static final Set<MessageType> TYPES = EnumSet.of(
            MessageType.STABLE,
            MessageType.PRE_PREPARE,
            MessageType.PREPARE,
            MessageType.MIN_PREPARE,
            MessageType.MIN_COMMIT,
            MessageType.MIN_BEGIN,
            MessageType.RESULTS);

    private final ClusterConfig config;
    private final Path usig;
    private final NavigableMap<SequenceNumber, StableCertificate> certificates = new TreeMap<>();
    private final NavigableMap<SequenceNumber, NavigableSet<Proposal>> proposals = new TreeMap<>();
    /** The positions at which some proposal is the marker. */
    private final NavigableSet<SequenceNumber> markers = new TreeSet<>();

    private final Map<Choice, Map<ReplicaId, Bytes>> votes = new HashMap<>();
    private final Map<View, Verified<MinBegin>> beginnings = new TreeMap<>();

    /** The frames of each replica's RESULTS. */
    private final Map<ReplicaId, Map<Results, Bytes>> results = new TreeMap<>();

    /** Null before the first frame: a backup without a tail needs no USIG. */
    private MessageValidator validator;

    /** @param usig see {@link OfflineParts#validator} */
    Tail(ClusterConfig config, Path usig) {
        this.config = config;
        this.usig = usig;
        add(StableCertificate.ofBegin(config.epoch()));
    }

    /** Whether a frame claims to be of this epoch, and of a type that can prove something. */
    boolean concerns(Bytes frame) {
        return Envelope.unverified(frame).filter(this::concerns).isPresent();
    }

    private boolean concerns(Envelope envelope) {
        return TYPES.contains(envelope.type())
                && envelope.membershipEpoch() == config.epoch().code()
                && config.hasReplica(envelope.sender());
    }

    /** Validates a frame as a replica does. */
    Validation validate(Bytes frame) throws IOException {
        Optional<Envelope> envelope = Envelope.unverified(frame).filter(this::concerns);
        if (envelope.isEmpty()) {
            return new Validation.Rejected(RejectionReason.NOT_PERMITTED, "it proves nothing in this epoch");
        }
        validator = validator == null ? OfflineParts.validator(config, usig) : validator;
        return validator.validate(
                frame, new Peer.OfReplica(new ReplicaId(envelope.get().sender())));
    }

    /** Takes what concerns it of a store's log. */
    void addLog(StoredReplica replica, Path directory) throws IOException {
        for (Bytes frame : replica.frames().stream().filter(this::concerns).toList()) {
            Validation validation = validate(frame);
            if (validation instanceof Validation.Rejected rejected) {
                throw new StoreException(
                        StoreException.Reason.FOREIGN,
                        directory + " has a record that is not valid in this cluster (" + rejected.reason()
                                + "): use the cluster.yaml with which its replica ran");
            }
            add(((Validation.Accepted) validation).message());
        }
    }

    /** Takes a certificate that is known to be valid. */
    void add(StableCertificate certificate) {
        certificates.putIfAbsent(certificate.sequenceNumber(), certificate);
    }

    /** Takes a message that {@link #validate} has accepted. */
    void add(Verified<? extends Message> verified) {
        Message message = verified.message();
        Bytes frame = verified.frame();
        if (message instanceof Stable stable) {
            add(stable.certificate());
        } else if (message instanceof PrePrepare p) {
            propose(new Choice(p.view(), p.sequenceNumber(), p.digest()), 0, p.batch(), frame);
        } else if (message instanceof Prepare p) {
            vote(new Choice(p.view(), p.sequenceNumber(), p.digest()), p.replica(), frame);
        } else if (message instanceof MinPrepare p) {
            propose(choice(p), verified.ui().place(), p.batch(), frame);
        } else if (message instanceof MinCommit commit) {
            vote(choice(commit.prepare()), commit.replica(), frame);
        } else if (message instanceof MinBegin begin) {
            beginnings.put(begin.beginning().view(), verified.as(MinBegin.class));
        } else if (message instanceof Results voiding && voiding.isVoiding()) {
            results.remove(voiding.replica());
        } else if (message instanceof Results given) {
            resultsOf(given.replica()).put(given, frame);
        }
    }

    private Map<Results, Bytes> resultsOf(ReplicaId replica) {
        return results.computeIfAbsent(replica, key -> new LinkedHashMap<>());
    }

    private static Choice choice(MinPrepare prepare) {
        return new Choice(prepare.view(), prepare.sequenceNumber(), prepare.digest());
    }

    private void propose(Choice choice, long counter, Optional<Batch> batch, Bytes frame) {
        batch.ifPresent(held -> proposalsAt(choice.at()).add(new Proposal(choice, counter, held, frame)));
        batch.filter(Batch::isMarker).ifPresent(marker -> markers.add(choice.at()));
    }

    private NavigableSet<Proposal> proposalsAt(SequenceNumber at) {
        return proposals.computeIfAbsent(at, key -> new TreeSet<>(PREFERRED));
    }

    private void vote(Choice choice, ReplicaId voter, Bytes frame) {
        votes.computeIfAbsent(choice, key -> new TreeMap<>()).put(voter, frame);
    }

    /** Takes all that another tail of the same configuration has. */
    void addAll(Tail other) {
        other.certificates.values().forEach(this::add);
        other.proposals.forEach((at, all) -> proposalsAt(at).addAll(all));
        other.votes.forEach((choice, all) -> all.forEach((voter, frame) -> vote(choice, voter, frame)));
        markers.addAll(other.markers);
        beginnings.putAll(other.beginnings);
        other.results.forEach((replica, all) -> resultsOf(replica).putAll(all));
    }

    // --- what is proven

    /** The stable checkpoints, including the one with which the epoch began. */
    NavigableMap<SequenceNumber, StableCertificate> certificates() {
        return Collections.unmodifiableNavigableMap(certificates);
    }

    /** The digests of the results and writes that replicas have recorded after {@code low}, by position. None can lie more than a window beyond the batches. */
    NavigableMap<SequenceNumber, Set<Digest>> resultsAfter(SequenceNumber low) {
        SequenceNumber reached = Collections.max(List.of(end(low), certificates.lastKey()));
        NavigableMap<SequenceNumber, Set<Digest>> all = new TreeMap<>();
        results.values()
                .forEach(ofOne -> ofOne.keySet()
                        .forEach(given -> all.computeIfAbsent(given.position(), at -> new TreeSet<>())
                                .add(given.digest())));
        return all.subMap(low, false, reached.plus(config.limits().get(Limit.WINDOW)), true);
    }

    /** Whether some replica is said to have recorded one of these digests at a position. */
    boolean records(SequenceNumber at, Set<Digest> digests) {
        return results.entrySet().stream()
                .anyMatch(ofOne -> digests.stream()
                        .flatMap(digest -> Stream.of(
                                new Results(ofOne.getKey(), at, digest), Results.ofWrites(ofOne.getKey(), at, digest)))
                        .anyMatch(ofOne.getValue()::containsKey));
    }

    /** Whether the frames of another tail would change nothing that this one proves after {@code low}. */
    boolean covers(Tail other, SequenceNumber low) {
        Tail both = new Tail(config, usig);
        both.addAll(this);
        both.addAll(other);
        return both.digestsAfter(low).equals(digestsAfter(low))
                && both.resultsAfter(low).equals(resultsAfter(low))
                && both.certificates.lastKey().equals(certificates.lastKey());
    }

    private List<Digest> digestsAfter(SequenceNumber low) {
        return LongStream.rangeClosed(low.value() + 1, end(low).value())
                .mapToObj(at -> batch(new SequenceNumber(at)).orElseThrow().digest())
                .toList();
    }

    /** The last position for which a correct replica has voted. The cluster had a stable checkpoint within a window below it. */
    SequenceNumber lastVoted() {
        return proposals.descendingKeySet().stream()
                .filter(at -> proposals.get(at).stream().anyMatch(this::hasCorrectVoter))
                .findFirst()
                .orElse(SequenceNumber.ZERO);
    }

    boolean hasBatches() {
        return !proposals.isEmpty();
    }

    /** The batch that a new view would execute at a position; empty if it would have nothing to propose again. */
    Optional<Batch> batch(SequenceNumber at) {
        return isVoid(at) ? Optional.of(Batches.nullBatch()) : chosen(at).map(Proposal::batch);
    }

    /** Whether a marker is chosen between the last checkpoint and this position. */
    private boolean isVoid(SequenceNumber at) {
        SequenceNumber checkpoint = new Window(config.limits(), SequenceNumber.ZERO).checkpointBelow(at);
        return markers.subSet(checkpoint, false, at, false).stream()
                .anyMatch(marked -> chosen(marked)
                        .filter(proposal -> proposal.batch().isMarker())
                        .isPresent());
    }

    /** The last position that batches reach from a state at {@code from}. Batches execute in order, so a gap ends them. */
    SequenceNumber end(SequenceNumber from) {
        SequenceNumber end = from;
        while (batch(end.next()).isPresent()) {
            end = end.next();
        }
        return end;
    }

    /**
     * Within a view, a proposal with a correct replica's vote comes first. A sound USIG gives it the lowest counter anyway, but the
     * owner of a USIG in software can certify another one with an old counter afterwards.
     */
    private Optional<Proposal> chosen(SequenceNumber at) {
        return proposals.getOrDefault(at, Collections.emptyNavigableSet()).stream()
                .filter(proposal -> followsBeginning(proposal) || hasQuorum(proposal))
                .min(HIGHEST_VIEW
                        .thenComparing(proposal -> !hasCorrectVoter(proposal))
                        .thenComparing(PREFERRED));
    }

    /** The proposal is the primary's vote. In PBFT, this is a prepared certificate. */
    private boolean hasQuorum(Proposal proposal) {
        return 1 + votesFor(proposal).size() >= config.protocol().quorum(config.n());
    }

    private boolean hasCorrectVoter(Proposal proposal) {
        return 1 + votesFor(proposal).size() > config.f();
    }

    private Collection<Bytes> votesFor(Proposal proposal) {
        return votes.getOrDefault(proposal.choice(), Map.of()).values();
    }

    /** In MinBFT, a PREPARE needs no other vote if its view has begun and allows it: rule 7 of docs/internals/minbft.md. */
    private boolean followsBeginning(Proposal proposal) {
        Choice choice = proposal.choice();
        return config.protocol() == Protocol.MINBFT
                && beginning(choice.view())
                        .filter(begun -> proposal.counter() > begun.newView())
                        .filter(begun -> begun.allows(choice.at(), choice.batch()))
                        .isPresent();
    }

    private Optional<Beginning> beginning(View view) {
        return view.equals(View.ZERO)
                ? Optional.of(new Beginning(view, config.epoch().begin(), List.of()))
                : Optional.ofNullable(beginnings.get(view))
                        .map(begin -> begin.message().beginning());
    }

    /** The frames that prove all of this above {@code low}, also beyond a gap: another replica's frames may close it. */
    List<Bytes> framesAfter(SequenceNumber low) {
        Set<Bytes> frames = new LinkedHashSet<>();
        for (StableCertificate certificate : certificates.tailMap(low, false).values()) {
            if (certificate.sequenceNumber().isAfter(config.epoch().begin())) {
                frames.add(Envelope.unsignedFrame(config, new Stable(new ReplicaId(0), certificate)));
            }
        }
        for (SequenceNumber at : proposals.tailMap(low, false).keySet()) {
            chosen(at).ifPresent(proposal -> {
                frames.add(proposal.frame());
                frames.addAll(votesFor(proposal));
                Optional.ofNullable(beginnings.get(proposal.choice().view()))
                        .ifPresent(begin -> frames.add(begin.frame()));
            });
        }
        results.values()
                .forEach(ofOne -> ofOne.forEach((given, frame) -> {
                    if (given.position().isAfter(low)) {
                        frames.add(frame);
                    }
                }));
        return List.copyOf(frames);
    }
}
