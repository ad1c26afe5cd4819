package dev.quorate.simulator.byzantine;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Request;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * As a primary of PBFT, tries to fill the memory of the others: proposes batches as large as they may be, made of the
 * largest of some requests that it has seen.
 */
public final class ProposeMuch implements Behaviour {
    private static final int LOOKED_AT = 16;

    private Verified<? extends Message> lastOriginal;
    private Verified<? extends Message> lastChanged;

    @Override
    public List<Outgoing> send(Outgoing original, Adversary adversary) {
        Optional<PrePrepare> proposal = original.own(PrePrepare.class, adversary);
        if (proposal.isEmpty()) {
            return List.of(original);
        }
        Verified<? extends Message> said = original.message().orElseThrow();
        if (!said.equals(lastOriginal)) {
            lastOriginal = said;
            lastChanged = adversary.proposeInstead(proposal.get(), batch(proposal.get(), adversary));
        }
        return List.of(original.saying(lastChanged));
    }

    private static Batch batch(PrePrepare proposal, Adversary adversary) {
        Optional<Verified<Request>> largest = Optional.empty();
        for (int i = 0; i < LOOKED_AT; i++) {
            Optional<Verified<Request>> other = adversary.loot().anyRequest(adversary.random());
            if (length(other) > length(largest)) {
                largest = other;
            }
        }
        Limits limits = adversary.config().limits();
        int fit = limits.get(Limit.MAX_BATCH_BYTES) / Math.max(1, length(largest));
        int count = Math.min(limits.get(Limit.MAX_BATCH_REQUESTS), Math.max(1, fit));
        List<Verified<Request>> requests =
                largest.map(request -> Collections.nCopies(count, request)).orElse(List.of());
        return Batches.of(requests, Mutations.timeOf(proposal.batch()), Bytes.EMPTY, Bytes.EMPTY);
    }

    private static int length(Optional<Verified<Request>> request) {
        return request.map(one -> one.frame().length()).orElse(0);
    }
}
