package dev.quorate.core.proof;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigException;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Renewal;
import dev.quorate.core.wire.EpochEndVote;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.hash.Sha256Suffix;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * A change of the replicas' keys, with which a receipt leads a checker from an earlier configuration to its signers. Unverified. Its
 * encoding, in {@link Fields}: epoch (4), configuration (field), a list of votes with two fields each.
 *
 * @param epoch the number of the new configuration
 * @param configuration the new one in YAML, or its {@link Excerpt}
 */
public record KeyChange(int epoch, Bytes configuration, List<EpochEndVote> votes) {
    /** The most that one replica offers. The largest configuration fits. */
    private static final int MAX_OFFER_BYTES = 512 << 10;

    private static final int MAX_OFFERED = 16;

    /** The largest file of a history. */
    public static final int MAX_FILE_BYTES = 1 << 20;

    private static final Container FILE = new Container("handover", MAX_FILE_BYTES);

    /** A change that a quorum has voted for, with only those votes, the signers to which it leads, and the last position before it. */
    public record Proven(KeyChange change, Signers signers, long end) {}

    /**
     * What a replica offers to clients: the newest changes that fit, and that have changed who may sign. The raise to level 5
     * is offered only if such a change follows it, because a checker has to see the raise before it may accept an excerpt.
     *
     * @param oldest the configuration before the handovers, in YAML. Without it, the first change is assumed to have changed keys
     * @param handovers the frames that lead to {@code current}, the oldest first
     */
    public static Bytes offer(ClusterConfig current, Optional<Bytes> oldest, List<Bytes> handovers) {
        List<KeyChange> changes = new ArrayList<>();
        int needed = 0;
        Optional<Signers> before = oldest.flatMap(yaml -> parse(current, yaml)).map(Signers::of);
        for (Bytes frame : handovers) {
            EpochEndVote.Ballot ballot = EpochEndVote.allIn(frame);
            Optional<ClusterConfig> next = parse(current, ballot.configuration());
            Optional<Signers> after = next.map(Signers::of);
            if (next.isPresent() && !before.equals(after)) {
                Bytes quoted = Excerpt.of(ballot.configuration()).orElse(ballot.configuration());
                changes.add(new KeyChange((int) next.get().epoch().number(), quoted, ballot.votes()));
                if (before.filter(after.get()::acceptSameSignatures).isEmpty()) {
                    needed = changes.size();
                }
                before = after;
            }
        }
        changes.subList(needed, changes.size()).clear();
        while (changes.size() > MAX_OFFERED || lengthOf(changes) > MAX_OFFER_BYTES) {
            changes.remove(0);
        }
        return Bytes.wrap(put(ByteBuffer.allocate(lengthOf(changes)), changes).array());
    }

    /** The changes in a replica's offer; none if that is malformed. */
    public static List<KeyChange> inOffer(Bytes offer) {
        try {
            return offer.length() > MAX_OFFER_BYTES ? List.of() : read(ByteBuffer.wrap(offer.unsafeArray()), 1);
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            return List.of();
        }
    }

    /** Joins what several replicas have offered. A client cannot verify the oldest change, so it leaves nothing out. */
    public static List<KeyChange> merge(Stream<KeyChange> offered) {
        Map<KeyChange, Set<EpochEndVote>> votes =
                new TreeMap<>(Comparator.comparingInt(KeyChange::epoch).thenComparing(KeyChange::configuration));
        offered.forEach(change ->
                votes.computeIfAbsent(change, first -> new LinkedHashSet<>()).addAll(change.votes));
        return votes.entrySet().stream()
                .map(all -> all.getKey().withVotes(all.getValue()))
                .toList();
    }

    /**
     * Verifies that a quorum has ended the previous epoch with this configuration and the same state. Fewer votes are not enough, because
     * a recovery can still give up such a change.
     *
     * @param cluster any configuration of the cluster
     * @param voters trusted, and of an earlier epoch than this change
     */
    public Optional<Proven> verify(ClusterConfig cluster, Signers voters) {
        try {
            Optional<Sha256Suffix> excerpt = voters.signExcerpts() ? Excerpt.decode(configuration) : Optional.empty();
            Digest next = excerpt.map(Sha256Suffix::digest).orElseGet(() -> Digest.sha256(configuration));
            Collection<EpochEndVote> valid = validVotes(cluster.clusterId(), next, voters.replicas());
            if (valid.size() < voters.quorum()) {
                return Optional.empty();
            }
            long last = valid.iterator()
                    .next()
                    .claimFor(cluster.clusterId(), epoch - 1L, next)
                    .orElseThrow()
                    .position();
            return excerpt.map(end -> Excerpt.signers(end, cluster.signatureScheme()))
                    .or(() -> parse(cluster, configuration)
                            .filter(config -> config.epoch().number() == epoch)
                            .map(Signers::of))
                    .map(signers -> new Proven(withVotes(valid), signers, last));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private Collection<EpochEndVote> validVotes(Bytes clusterId, Digest next, List<Signers.Member> voters) {
        Map<EpochEndVote.Claim, Map<Integer, EpochEndVote>> byState = new TreeMap<>(
                Comparator.comparing(EpochEndVote.Claim::root).thenComparingLong(EpochEndVote.Claim::position));
        for (EpochEndVote vote : votes) {
            vote.claimFor(clusterId, epoch - 1L, next)
                    .filter(claim -> claim.voter() >= 0
                            && claim.voter() < voters.size()
                            && voters.get(claim.voter()).hasSigned(vote.signed().unsafeArray(), vote.signature()))
                    .ifPresent(claim -> byState.computeIfAbsent(claim, first -> new TreeMap<>())
                            .put(claim.voter(), vote));
        }
        return byState.values().stream()
                .max(Comparator.comparingInt(Map::size))
                .orElse(Map.of())
                .values();
    }

    /** This change as a file of the history: a list of one change, in a {@link Container}. */
    public Bytes toFile() {
        return FILE.write(FILE.length(lengthOf(List.of(this))), out -> put(out, List.of(this)));
    }

    /** Accepts only what {@link #toFile} writes. */
    public static KeyChange fromFile(Bytes file) throws InvalidProofException {
        return FILE.read(file, in -> {
            List<KeyChange> changes = read(in, 1);
            if (changes.size() != 1 || in.hasRemaining()) {
                throw new IllegalArgumentException("it does not hold exactly one change");
            }
            return changes.get(0);
        });
    }

    private KeyChange withVotes(Collection<EpochEndVote> others) {
        return new KeyChange(epoch, configuration, List.copyOf(others));
    }

    /** Empty for a renewal, and for a configuration that this release cannot read. */
    private static Optional<ClusterConfig> parse(ClusterConfig known, Bytes configuration) {
        try {
            return Renewal.decode(configuration).isPresent()
                    ? Optional.empty()
                    : Optional.of(known.followedBy(
                            configuration, SequenceNumber.ZERO, known.epoch().state()));
        } catch (ConfigException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    static int lengthOf(List<KeyChange> changes) {
        int length = Integer.BYTES;
        for (KeyChange change : changes) {
            length += 3 * Integer.BYTES + change.configuration.length();
            for (EpochEndVote vote : change.votes) {
                length += 2 * Integer.BYTES
                        + vote.signed().length()
                        + vote.signature().length();
            }
        }
        return length;
    }

    static ByteBuffer put(ByteBuffer out, List<KeyChange> changes) {
        out.putInt(changes.size());
        for (KeyChange change : changes) {
            Fields.put(out.putInt(change.epoch), change.configuration).putInt(change.votes.size());
            change.votes.forEach(vote -> Fields.put(Fields.put(out, vote.signed()), vote.signature()));
        }
        return out;
    }

    /** Reads a list that may join so many offers. */
    static List<KeyChange> read(ByteBuffer in, int offers) {
        AtomicInteger votesLeft = new AtomicInteger(offers * MAX_OFFERED * ClusterConfig.MAX_REPLICAS);
        return Fields.list(in, offers * MAX_OFFERED, "changes of keys", change -> {
            int epoch = change.getInt();
            Bytes configuration = Fields.field(change);
            List<EpochEndVote> votes = Fields.list(
                    change,
                    votesLeft.get(),
                    "further votes",
                    vote -> new EpochEndVote(Fields.field(vote), Fields.field(vote)));
            votesLeft.addAndGet(-votes.size());
            return new KeyChange(epoch, configuration, votes);
        });
    }
}
