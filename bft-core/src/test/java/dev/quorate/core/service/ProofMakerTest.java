package dev.quorate.core.service;

import static dev.quorate.core.proof.Prover.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.ProofQuery;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.StateMap;
import dev.quorate.core.TestOperations;
import dev.quorate.core.map.MapRoot;
import dev.quorate.core.map.SealedMap;
import dev.quorate.core.map.ServiceMap;
import dev.quorate.core.message.ProofReply;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.proof.ProofDraft;
import dev.quorate.core.proof.Prover;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The service decides who gets a proof. */
class ProofMakerTest {
    private static final Bytes OWNER = text("owner");

    private static class Silent extends MapService {
        @Override
        protected byte[] execute(Operation operation, StateMap state) {
            state.put(OWNER, operation.bytes());
            return new byte[0];
        }
    }

    /** Allows the client whose number is in the map. */
    private static final class Guarded extends Silent {
        @Override
        protected boolean mayProve(ClientId client, ProofQuery query, StateMap state) throws OperationRefusedException {
            return switch (client.value()) {
                case 8 -> throw new OperationRefusedException("x".repeat(5000));
                case 9 -> throw new IllegalStateException("differs between replicas");
                default -> state.get(OWNER).orElseThrow().equals(text("" + client.value()));
            };
        }
    }

    /** The root of a checkpoint at which client 1 is the owner. Client 2 is the owner afterwards. */
    private static MapRoot checkpoint(MapService service) throws Exception {
        SequenceNumber at = new SequenceNumber(64);
        ServiceMap map = service.serviceMap();
        service.execute(TestOperations.of(new ClientId(0), at, text("1")));
        MapRoot root = map.store().writeCheckpoint(at, map.freezeTree()).orElseThrow();
        service.execute(TestOperations.of(new ClientId(0), at.next(), text("2")));
        return root;
    }

    private static Result make(MapService service, MapRoot root, int client) throws IOException {
        ProofDraft draft = new ProofDraft(ProofQuery.key(OWNER), List.of(), Bytes.EMPTY, Digest.sha256(), root);
        Effect.MakeProof effect = new Effect.MakeProof(new RequestId(new ClientId(client), 1, 1), draft);
        return ((Event.ProofMade) new ServiceRunner(service, CallRules.newest(), 0)
                        .maps()
                        .run(effect)
                        .orElseThrow())
                .result();
    }

    @Test
    void byDefaultNobodyGetsAProof() throws Exception {
        Silent service = new Silent();

        assertThat(make(service, checkpoint(service), 1).outcome()).isEqualTo(Result.Outcome.REFUSED);
    }

    @Test
    void theServiceDecidesByTheStateOfTheCheckpoint() throws Exception {
        Guarded service = new Guarded();
        MapRoot root = checkpoint(service);

        assertThat(make(service, root, 1).outcome()).isEqualTo(Result.Outcome.OK);
        assertThat(make(service, root, 2).outcome()).isEqualTo(Result.Outcome.REFUSED);
    }

    @Test
    void anExceptionIsARefusalThatAllReplicasWordAlike() throws Exception {
        Guarded service = new Guarded();
        MapRoot root = checkpoint(service);

        assertThat(make(service, root, 8)).isEqualTo(Result.refused(text("x".repeat(ProofReply.MAX_REASON_BYTES))));
        assertThat(make(service, root, 9))
                .isEqualTo(Result.refused(text("the service's mayProve threw java.lang.IllegalStateException")));
    }

    @Test
    void aMapThatWasDeletedMeanwhileIsNeitherARefusalNorDamage() throws Exception {
        Guarded service = new Guarded();

        assertThat(make(service, new SealedMap(Prover.numbered(1)).root(), 1)).isEqualTo(ProofMaker.CANNOT);
        assertThat(service.serviceMap().store().isUsable()).isTrue();
    }
}
