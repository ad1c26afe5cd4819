package dev.quorate.simulator.byzantine;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinStarts;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.StreamPosition;
import dev.quorate.core.message.ViewChange;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Precedes each message that carries a certificate of a checkpoint with a spoiled copy. In that, its own CHECKPOINT is signed and
 * for the right state, but names a wrong number of streams. Correct replicas accept such a certificate only in a HANDOVER, and must
 * not pass it on in another message.
 *
 * <p>It sends no CHECKPOINT on its own, so that its certificates are often the first that others get.
 */
final class SpoilCertificates implements Behaviour {
    @Override
    public List<Outgoing> send(Outgoing original, Adversary adversary) {
        if (original.as(Checkpoint.class).isPresent()) {
            return List.of();
        }
        return original.own(ReplicaMessage.class, adversary)
                .flatMap(message -> spoiled(message, adversary))
                .map(copy -> List.of(original.saying(adversary.seal(copy)), original))
                .orElse(List.of(original));
    }

    private static Optional<Message> spoiled(ReplicaMessage message, Adversary adversary) {
        ReplicaId self = adversary.self();
        return switch (message) {
            case Stable stable -> spoiled(stable.certificate(), adversary).map(odd -> new Stable(self, odd));
            case Handover end ->
                spoiled(end.certificate(), adversary).map(odd -> new Handover(self, odd, end.configuration()));
            case MinStarts starts -> spoiled(starts.certificate(), adversary).map(odd -> new MinStarts(self, odd));
            case ViewChange left ->
                spoiled(left.stable(), adversary).map(odd -> new ViewChange(self, left.view(), odd, left.prepared()));
            default -> Optional.empty();
        };
    }

    /** Empty for the certificate with which an epoch begins, which has no votes. */
    private static Optional<StableCertificate> spoiled(StableCertificate certificate, Adversary adversary) {
        List<Signed<Checkpoint>> votes = certificate.checkpoints();
        if (votes.isEmpty()) {
            return Optional.empty();
        }
        Checkpoint truth = votes.get(0).message();
        int streams = truth.streams().isEmpty()
                ? adversary.random().pick(List.of(1, adversary.config().n()))
                : adversary.random().below(truth.streams().size());
        Checkpoint odd = new Checkpoint(
                adversary.self(),
                truth.sequenceNumber(),
                truth.root(),
                Collections.nCopies(streams, StreamPosition.FIRST),
                truth.next());
        Stream<Signed<Checkpoint>> others = votes.stream()
                .filter(vote -> !vote.message().replica().equals(adversary.self()))
                .limit(votes.size() - 1);
        return Optional.of(new StableCertificate(
                Stream.concat(others, Stream.of(adversary.seal(odd).signed()))
                        .sorted(Comparator.comparing(vote -> vote.message().replica()))
                        .toList()));
    }
}
