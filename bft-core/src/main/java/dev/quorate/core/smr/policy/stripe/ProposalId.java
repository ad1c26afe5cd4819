package dev.quorate.core.smr.policy.stripe;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.Proposal;
import dev.quorate.core.message.Stripe;
import java.util.Optional;

/** A correct primary makes one proposal for each view and position. */
record ProposalId(View view, SequenceNumber at) {
    static ProposalId of(Stripe stripe) {
        return new ProposalId(stripe.view(), stripe.sequenceNumber());
    }

    /** Empty unless the message is a proposal of either protocol. */
    static Optional<ProposalId> ofProposal(Message message) {
        return message instanceof Proposal proposal
                ? Optional.of(new ProposalId(proposal.view(), proposal.sequenceNumber()))
                : Optional.empty();
    }
}
