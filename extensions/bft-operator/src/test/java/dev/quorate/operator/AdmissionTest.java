package dev.quorate.operator;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Protocol;
import dev.quorate.core.Replica;
import dev.quorate.junit.TestCluster;
import dev.quorate.junit.ports.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Parties join a running cluster by their cards. */
class AdmissionTest {
    @TempDir
    private Path temporary;

    private final Terminal terminal = new Terminal();

    @Test
    @Tag("long")
    void aPartyJoinsWithItsReplicaClientAndAdministratorInOneChange() throws IOException {
        try (TestCluster cluster = TestCluster.of(Nothing::new)
                .protocol(Protocol.MINBFT)
                .clients(1)
                .open()) {
            String dir = cluster.folder().path().toString();
            String home = temporary.resolve("home").toString();
            terminal.expect(0, "card", home, "new", Ports.address(), "--protocol", "minbft", "--usig", "ed25519");
            terminal.expect(0, "card", home + "2", "new", "host:1", "--roles", "replica");
            String card = home + "/new.card";
            assertThat(terminal.expect(2, "members", "add", dir, "--card", home + "2/new.card"))
                    .contains("--protocol minbft");
            assertThat(terminal.expect(2, "members", "add", dir, "--card", card))
                    .contains("also has an administrator");
            assertThat(terminal.expect(2, "clients", "add", dir, "--card", card))
                    .contains("members add");

            ClusterFolder party =
                    join(cluster, home, terminal.expect(0, "members", "add", dir, "--card", card, "--threshold", "2"));

            try (Replica replica = party.start(party.ownReplica(), new Nothing())) {
                eventually().until(() -> replica.status().health().isReady());
                assertThat(terminal.expect(1, "limits", "set", home, "pipelineDepth=3"))
                        .contains("1 of the 2");
                terminal.expect(0, "sign", dir, home + "/change-2");
                terminal.expect(0, "apply", home, home + "/change-2");
                assertThat(replica.cluster().epoch().number()).isEqualTo(2);
            }
        }
    }

    @Test
    void aCardCannotClaimTheNameOfARevokedClient() throws IOException {
        try (TestCluster cluster =
                TestCluster.of(Nothing::new).replicas(1).clients(1).open()) {
            String dir = cluster.folder().path().toString();
            String other = temporary.resolve("other").toString();
            terminal.expect(0, "clients", "name", dir, "0", "alpha");
            terminal.expect(0, "clients", "add", dir, "--name", "beta");
            terminal.expect(0, "clients", "revoke", dir, "1");
            terminal.expect(0, "card", other, "beta", "--roles", "client");

            assertThat(terminal.expect(0, "clients", "add", dir, "--card", other + "/beta.card"))
                    .contains("client 2 has no name");
        }
    }

    @Test
    void clientsAndAdministratorsJoinAndLeave() throws IOException {
        try (TestCluster cluster = TestCluster.of(Nothing::new)
                .replicas(1)
                .clients(1)
                .manualStart()
                .open()) {
            cluster.start(0);
            cluster.change(change -> change.mayBackUp(new ClientId(0), true));
            String dir = cluster.folder().path().toString();
            String user = temporary.resolve("user").toString();
            String admin = temporary.resolve("admin").toString();
            terminal.expect(0, "card", user, "user", "--roles", "client");
            terminal.expect(0, "card", admin, "ann", "--roles", "admin,client");

            join(cluster, user, terminal.expect(0, "clients", "add", dir, "--card", user + "/user.card"));
            assertThat(terminal.expect(2, "clients", "add", dir, "--card", user + "/user.card"))
                    .contains("only once");
            String replaced = terminal.expect(
                    0, "admins", dir, "--add", admin + "/ann.card", "--remove", "0", "--threshold", "1");
            assertThat(replaced).contains("administrator 0 is removed");
            join(cluster, admin, replaced);
            terminal.expect(0, "clients", "backup", admin, "1");
            terminal.expect(0, "clients", "backup", admin, "0", "--revoke");

            assertThat(terminal.expect(0, "clients", user).lines().filter(line -> line.endsWith("may back up")))
                    .singleElement()
                    .asString()
                    .startsWith("client 1 ");
            assertThat(terminal.expect(1, "clients", "revoke", dir, "1")).contains("0 of the 1 signatures");

            assertThat(terminal.expect(2, "clients", "name", admin, "0", "ann"))
                    .contains("two clients have the name ann");
            assertThat(terminal.expect(2, "clients", "add", admin, "--name", "Shop"))
                    .contains("1 to 64");
            terminal.expect(0, "clients", "name", admin, "0", "founder");
            terminal.expect(0, "card", user + "2", "user", "--roles", "client");
            assertThat(terminal.expect(0, "clients", "add", admin, "--card", user + "2/user.card"))
                    .contains("client 3 has no name");
            terminal.expect(0, "clients", "add", admin, "--name", "shop");
            assertThat(terminal.expect(0, "clients", user))
                    .containsSubsequence("named founder", "named user", "named ann", "named shop");
        }
    }

    @Test
    @Tag("long")
    void theReplicasKeysSignForTheFirstAdministrator() throws IOException {
        try (TestCluster cluster = TestCluster.of(Nothing::new)
                .replicas(1)
                .clients(1)
                .administrators(0)
                .open()) {
            String home = temporary.resolve("home").toString();
            terminal.expect(0, "card", home, "ann", "--roles", "admin");

            String added = terminal.expect(
                    0, "admins", cluster.folder().path().toString(), "--add", home + "/ann.card", "--threshold", "1");

            ClusterConfig config = cluster.folder().config();
            assertThat(join(cluster, home, added).signers(config)).hasSize(1);
            assertThat(cluster.folder().signers(config)).isEmpty();
        }
    }

    private ClusterFolder join(TestCluster cluster, String home, String printed) throws IOException {
        ClusterFolder party = new ClusterFolder(Path.of(home));
        Files.copy(cluster.folder().configFile(), party.configFile());
        terminal.expect(0, "join", home, "--fingerprint", Terminal.fingerprintIn(printed));
        return party;
    }
}
