package dev.quorate.sample.guide;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.ProofQuery;
import dev.quorate.core.ProvenEntries;
import dev.quorate.core.StateMap;
import dev.quorate.core.StateProof;
import dev.quorate.crypto.Bytes;
import dev.quorate.junit.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The code of docs/build/receipts.md. */
class ProofsGuideTest {
    @RegisterExtension
    final TestCluster cluster = TestCluster.of(Registry::new).replicas(1).build();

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
        Path clusterFile = cluster.folder().configFile();
        Path file = temp.resolve("a.proof");
        Bytes key = Bytes.wrap("example.org".getBytes(UTF_8));
        try (BftClient client = cluster.connect(0);
                BftClient other = cluster.connect(1)) {
            other.invoke(key.toArray()).get();

            StateProof proof = client.prove(ProofQuery.key(key)).get();
            Files.write(file, proof.encode().toArray());

            assertThat(cluster.replica(0).status().stable().value()).isPositive();
            assertThatThrownBy(other.prove(ProofQuery.range(key, Optional.empty()))::get)
                    .hasMessageContaining("does not allow");
        }

        ProvenEntries proven = StateProof.read(file).check(ClusterConfig.load(clusterFile));
        Optional<Bytes> value = proven.get(key); // empty if the key is proven to be absent

        assertThat(value).contains(Bytes.wrap(new ClientId(1).toString().getBytes(UTF_8)));
    }
}
