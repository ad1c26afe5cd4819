package dev.quorate.core.smr.policy.stripe;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.Stripe;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.ArrayList;
import java.util.List;

/** Codes the primary's large proposals into one stripe for each backup. */
public final class Striper {
    private final ClusterConfig config;
    private final Sealer sealer;

    public Striper(ClusterConfig config, Sealer sealer) {
        this.config = config;
        this.sealer = sealer;
    }

    /** The stripes that replace the broadcast of this replica's message; none if it is sent whole. */
    public List<Verified<Stripe>> stripesOf(Verified<? extends Message> message) {
        return sealer.sealAll(unsignedStripesOf(message, config));
    }

    /** The same stripes before they are signed. */
    public static List<Stripe> unsignedStripesOf(Verified<? extends Message> message, ClusterConfig config) {
        if (!Stripe.isUsedFor(message.frame().length(), config)) {
            return List.of();
        }
        return ProposalId.ofProposal(message.message())
                .map(id -> code(id, message.frame(), config))
                .orElse(List.of());
    }

    private static List<Stripe> code(ProposalId id, Bytes frame, ClusterConfig config) {
        List<Stripe> stripes = new ArrayList<>();
        for (Bytes data : ReedSolomon.encode(frame, Stripe.needed(config), config.n() - 1)) {
            stripes.add(new Stripe(
                    id.view().primary(config.n()), id.view(), id.at(), frame.length(), stripes.size(), data));
        }
        return stripes;
    }
}
