package dev.quorate.simulator.explore;

import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinBegin;
import dev.quorate.core.message.NewView;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.message.PreparedCertificate;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.ViewChange;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.nio.ByteBuffer;
import java.util.OptionalLong;

/**
 * Hashes of 64 bits by which the search recognises a state. They leave out who signed the votes in a certificate: a replica
 * acts alike on any quorum.
 *
 * <p>A member's states are merged if their 64-bit hashes match. The hash covers what it has sent and to whom; what it has stored,
 * executed or accepted; its epoch, view, stable checkpoint, pending request count and map nodes; whether it has restarted or
 * abstains; and, where power can fail, its unsynced records.
 *
 * <p>It omits the order of events, and all other memory, such as timers, queued messages and votes without effect so far.
 * Among choices with equal hashes, only the one that delivers most is followed. Members that have stopped or broken an invariant
 * are never merged, and always replayed.
 */
final class Fingerprints {
    private Fingerprints() {}

    /** The finaliser of SplitMix64, over both numbers. */
    static long mix(long first, long second) {
        long x = first * 0x9e3779b97f4a7c15L + second + 1;
        x = (x ^ (x >>> 30)) * 0xbf58476d1ce4e5b9L;
        x = (x ^ (x >>> 27)) * 0x94d049bb133111ebL;
        return x ^ (x >>> 31);
    }

    static long of(Bytes bytes) {
        ByteBuffer in = bytes.unsafeBuffer();
        long hash = in.remaining();
        while (in.hasRemaining()) {
            hash = mix(hash, in.remaining() >= Long.BYTES ? in.getLong() : in.get());
        }
        return hash;
    }

    static long of(Digest digest) {
        return of(digest.toBytes());
    }

    static long of(Verified<? extends Message> verified) {
        Message message = verified.message();
        OptionalLong claim = claimOf(message);
        if (claim.isEmpty()) {
            return of(verified.frame());
        }
        return mix(mix(message.type().code(), verified.envelope().membershipEpoch()), claim.getAsLong());
    }

    /** Of a record in a store, where PBFT keeps the PREPAREs of a certificate one by one. */
    static long ofRecord(Verified<? extends Message> record) {
        return record.message() instanceof Prepare vote
                ? mix(mix(vote.view().number(), vote.sequenceNumber().value()), of(vote.digest()))
                : of(record);
    }

    /** What a message with certificates claims; empty for other messages. */
    private static OptionalLong claimOf(Message message) {
        return switch (message) {
            case ViewChange viewChange -> {
                long hash = mix(viewChange.view().number(), of(viewChange.stable()));
                for (PreparedCertificate prepared : viewChange.prepared()) {
                    hash = mix(hash, of(prepared.proposal().message()));
                }
                yield OptionalLong.of(hash);
            }
            case NewView newView -> {
                long low = newView.viewChanges().stream()
                        .mapToLong(
                                vote -> vote.message().stable().sequenceNumber().value())
                        .max()
                        .orElse(0);
                long hash = mix(newView.view().number(), low);
                for (Signed<PrePrepare> proposal : newView.proposals()) {
                    hash = mix(hash, of(proposal.message()));
                }
                yield OptionalLong.of(hash);
            }
            case MinBegin begin -> OptionalLong.of(of(begin.beginning().digest()));
            case Stable stable -> OptionalLong.of(of(stable.certificate()));
            case Handover handover -> OptionalLong.of(mix(of(handover.certificate()), of(handover.configuration())));
            default -> OptionalLong.empty();
        };
    }

    private static long of(PrePrepare proposal) {
        return mix(mix(proposal.view().number(), proposal.sequenceNumber().value()), of(proposal.digest()));
    }

    private static long of(StableCertificate certificate) {
        return certificate.checkpoints().isEmpty()
                ? 0
                : mix(certificate.sequenceNumber().value(), of(certificate.root()));
    }
}
