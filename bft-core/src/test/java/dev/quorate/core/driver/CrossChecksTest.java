package dev.quorate.core.driver;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Epoch;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaFiles;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SignedChange;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.StateMap;
import dev.quorate.core.StateView;
import dev.quorate.core.Trouble;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.message.CrossCheck;
import dev.quorate.core.message.Request;
import dev.quorate.core.runtime.ReplicaObserver;
import dev.quorate.core.runtime.ReplicaSetup;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Four replicas whose services differ, on the transport in memory. */
class CrossChecksTest {
    private final ConfigAndKeys keys = ConfigAndKeys.of(
            Protocol.PBFT,
            4,
            1,
            Limits.defaults().with(Limit.CHECKPOINT_INTERVAL, 4).with(Limit.WINDOW, 8));
    private ClusterConfig config = keys.config();
    private final MemoryCluster cluster = new MemoryCluster();
    private final List<ReplicaDriver> replicas = new ArrayList<>();
    private final List<ClientEffect> outcomes = new ArrayList<>();
    private ClientDriver client;
    private long tickets;

    /** Stores its flaw where the operation says, and always returns the same. */
    private static final class Flawed extends MapService {
        private final byte flaw;
        private final Map<String, String> declarations;
        private byte field;

        private Flawed(int flaw, Map<String, String> declarations) {
            this.flaw = (byte) flaw;
            this.declarations = declarations;
        }

        @Override
        protected byte[] execute(Operation operation, StateMap state) {
            state.put(
                    operation.bytes(),
                    Bytes.wrap(new byte[] {operation.asString().equals("entry") ? flaw : 0}));
            field += operation.asString().equals("field") ? flaw : 0;
            return new byte[0];
        }

        @Override
        public Optional<String> methodOf(Operation operation) {
            return Optional.of(operation.asString());
        }

        @Override
        public Map<String, String> declarations(int version) {
            return declarations;
        }

        @Override
        protected StateView freezeFields() {
            byte frozen = field;
            return out -> out.write(frozen);
        }

        @Override
        protected void restoreFields(SnapshotReader in) throws IOException {
            field = in.readByte();
        }
    }

    private void start(IntFunction<ReplicatedService> services) throws IOException {
        for (int id = 0; id < 4; id++) {
            replicas.add(cluster.start(new ReplicaSetup(
                    config,
                    keys.replica(id),
                    services.apply(id),
                    ReplicaObserver.NONE,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    true,
                    ReplicaFiles.NONE,
                    false,
                    Set.of())));
        }
        client = cluster.connect(config, keys.client(0), outcomes::add);
        compare();
    }

    private void call(String... operations) {
        for (String operation : operations) {
            client.handle(new ClientEvent.Invoke(++tickets, Bytes.wrap(operation.getBytes(UTF_8))));
            cluster.run(Duration.ofMillis(5));
        }
    }

    /** The first round finds the batch, and the second one the call. */
    private List<String> compare() {
        for (int round = 0; round < 2; round++) {
            replicas.forEach(ReplicaDriver::crossCheck);
            cluster.run(Duration.ofMillis(5));
        }
        return replicas.stream()
                .map(replica ->
                        replica.recentStatus().trouble().map(Trouble::toString).orElse(""))
                .toList();
    }

    @Test
    void aSplitIsNamedAtItsFirstCallBeforeAnyCheckpoint() throws IOException {
        start(id -> new Flawed(id / 2, Map.of()));
        call("fine", "entry", "entry");

        assertThat(compare())
                .allSatisfy(
                        trouble -> assertThat(trouble).endsWith("first in a call of entry by client 0 at position 3"));
    }

    @Test
    void callsAreCompared() throws IOException {
        start(id -> new Flawed(id / 2, Map.of()));
        call("entry");

        assertThat(outcomes).as("no quorum has written the same").isEmpty();
        assertThat(compare()).map(trouble -> !trouble.isEmpty()).containsOnly(true);
    }

    @Test
    void oneReplicaThatDiffersTroublesOnlyItselfUntilItIsRepaired() throws IOException {
        start(id -> new Flawed(id / 3, Map.of()));
        call("entry");
        assertThat(compare()).map(String::isEmpty).containsExactly(true, true, true, false);

        call("fine", "fine", "fine");
        assertThat(compare()).containsOnly("");
    }

    @Test
    void aDifferenceOutsideTheMapIsNamedByItsCheckpoint() throws IOException {
        start(id -> new Flawed(id / 2, Map.of()));
        call("field", "a", "b", "c", "d", "e", "f", "g");
        cluster.run(Duration.ofSeconds(3));

        assertThat(compare()).allSatisfy(trouble -> assertThat(trouble).endsWith("at the checkpoint at position 4"));
    }

    @Test
    void replicasWithOtherSettingsAcknowledgeNothing() throws IOException {
        start(id -> new Flawed(0, Map.of("quota", "size " + id / 2)));
        call("fine");
        cluster.run(Duration.ofSeconds(1));

        assertThat(outcomes).isEmpty();
        assertThat(compare()).allSatisfy(trouble -> assertThat(trouble).endsWith("other settings or types: quota"));
    }

    @Test
    void aNameThatOnlySomeDeclareDoesNotCount() throws IOException {
        start(id -> new Flawed(0, id < 2 ? Map.of("new", "collection") : Map.of()));
        call("fine");

        assertThat(outcomes).singleElement().isInstanceOf(ClientEffect.Complete.class);
    }

    @Test
    void aRenamedMemberCountsAndAnAddedOneDoesNot() throws IOException {
        String member = CrossCheck.MEMBER;
        start(id -> new Flawed(
                0,
                id == 3
                        ? Map.of("renamed", member)
                        : id == 2 ? Map.of("old", member, "added", member) : Map.of("old", member, "quota", "1")));
        call("fine");

        assertThat(outcomes).singleElement().isInstanceOf(ClientEffect.Complete.class);
        assertThat(compare()).map(String::isEmpty).containsExactly(true, true, true, false);
    }

    /** The peers may be corrected in the next epoch, and the replica can learn that only there. */
    @Test
    void aReplicaFollowsMismatchedPeersIntoTheNextEpoch() throws IOException {
        start(id -> new Flawed(0, Map.of("quota", "size " + id / 3)));
        ClusterConfig next = ClusterChange.of(config).fastReads(true).next();
        SignedChange change = SignedChange.of(
                config, next, IntStream.range(0, 4).mapToObj(keys::replica).toList());

        client.handle(new ClientEvent.Invoke(++tickets, change.encode(), Request.Kind.CHANGE));
        cluster.run(Duration.ofSeconds(3));

        assertThat(replicas)
                .map(replica -> Epoch.numberOf(replica.recentStatus().epoch()))
                .containsOnly(1L);
    }
}
