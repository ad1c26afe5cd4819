package dev.quorate.core.service;

import dev.quorate.core.ClientId;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.StateProof;
import dev.quorate.core.map.Node;
import dev.quorate.core.map.NodeId;
import dev.quorate.core.map.NodeSource;
import dev.quorate.core.map.ServiceMap;
import dev.quorate.core.map.Tree;
import dev.quorate.core.message.ProofReply;
import dev.quorate.core.message.Result;
import dev.quorate.core.proof.ProofDraft;
import dev.quorate.core.smr.Effect;
import dev.quorate.crypto.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Makes one proof from the store of a service's map, if the service allows it. */
final class ProofMaker implements NodeSource {
    /** Another replica may do better. */
    static final Result CANNOT = Result.error(Result.Outcome.SERVICE_FAILED);

    private final ServiceMap map;

    /** Whether a node was gone, because a later checkpoint has become stable meanwhile or the store is damaged. */
    private boolean lacksNode;

    private ProofMaker(ServiceMap map) {
        this.map = map;
    }

    /** See {@link ProofReply} for the result. */
    static Result make(ServiceMap map, Effect.MakeProof effect) {
        ProofMaker maker = new ProofMaker(map);
        Result result = maker.make(effect.fetch().client(), effect.draft());
        return maker.lacksNode ? CANNOT : result;
    }

    private Result make(ClientId client, ProofDraft draft) {
        try {
            if (!map.mayProve(client, draft.query(), Tree.of(draft.map(), this))) {
                return refused("the service does not allow this client a proof of these keys: see MapService.mayProve");
            }
            return draft.complete(this)
                    .map(Result::ok)
                    .orElseGet(() -> refused("the proof would exceed " + StateProof.MAX_BYTES + " bytes"));
        } catch (OperationRefusedException e) {
            return refused(e.reason());
        } catch (RuntimeException e) {
            // The message stays here: the refusals of all replicas must be equal.
            return refused("the service's mayProve threw " + e.getClass().getName());
        }
    }

    @Override
    public Node load(NodeId id) {
        Optional<Bytes> content = map.store().find(id);
        lacksNode |= content.isEmpty();
        return Node.parse(content.orElseThrow());
    }

    private static Result refused(String reason) {
        return refused(reason.getBytes(StandardCharsets.UTF_8));
    }

    private static Result refused(byte[] reason) {
        return Result.refused(Bytes.wrap(reason, 0, Math.min(reason.length, ProofReply.MAX_REASON_BYTES)));
    }
}
