package dev.quorate.sample.guide;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.ProofQuery;
import dev.quorate.core.Protocol;
import dev.quorate.core.ProvenEntries;
import dev.quorate.core.Replica;
import dev.quorate.core.StateMap;
import dev.quorate.core.StateProof;
import dev.quorate.crypto.Bytes;
import dev.quorate.testing.LocalCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The code of docs/guides/proofs.md. */
class ProofsGuideTest {
    @TempDir
    private Path temp;

    private static final class Registry extends MapService {
        @Override
        protected byte[] execute(Operation operation, StateMap state) {
            state.put(
                    operation.bytes(), Bytes.wrap(operation.client().toString().getBytes(UTF_8)));
            return new byte[0];
        }

        @Override
        protected boolean mayProve(ClientId client, ProofQuery query, StateMap state) {
            return client.value() == 0; // The auditor.
        }
    }

    @Test
    void aClientGetsAProofThatAnybodyCanCheck() throws Exception {
        ClusterFolder folder = LocalCluster.create(temp.resolve("cluster"), Protocol.PBFT, 1, 2);
        Path clusterFile = folder.configFile();
        Path file = temp.resolve("a.proof");
        Bytes key = Bytes.wrap("example.org".getBytes(UTF_8));
        try (Replica replica = folder.start(0, new Registry());
                BftClient client = folder.connect(0);
                BftClient other = folder.connect(1)) {
            other.invoke(key.toArray()).get();

            StateProof proof = client.prove(ProofQuery.key(key)).get();
            Files.write(file, proof.encode().toArray());

            assertThat(replica.status().stable().value()).isPositive();
            assertThatThrownBy(other.prove(ProofQuery.range(key, Optional.empty()))::get)
                    .hasMessageContaining("does not allow");
        }

        ProvenEntries proven = StateProof.read(file).check(ClusterConfig.load(clusterFile));
        Optional<Bytes> value = proven.get(key); // empty if the key is proven to be absent

        assertThat(value).contains(Bytes.wrap(new ClientId(1).toString().getBytes(UTF_8)));
    }
}
