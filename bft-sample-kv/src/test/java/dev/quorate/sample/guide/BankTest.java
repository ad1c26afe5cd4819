package dev.quorate.sample.guide;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.Operation;
import dev.quorate.core.SequenceNumber;
import dev.quorate.crypto.Bytes;
import dev.quorate.junit.TestCluster;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The service on the map of docs/build/byte-level.md works. */
class BankTest {
    private final Bank bank = new Bank();
    private long position;

    @Test
    void aRefusedTransferChangesNothing() throws Exception {
        execute("deposit alice 50");
        execute("transfer alice bob 20");
        assertThatThrownBy(() -> execute("transfer alice bob 40")).hasMessageContaining("overdrawn");
        assertThat(execute("list ")).isEqualTo("alice=30 bob=20");
    }

    private String execute(String text) throws Exception {
        Bytes bytes = Bytes.wrap(text.getBytes(UTF_8));
        Operation operation = Operation.of(new ClientId(0), new SequenceNumber(++position), bytes, CallRules.newest());
        return new String(bank.execute(operation), UTF_8);
    }

    @Test
    void aListHasAtMostAHundredAccountsWithItsPrefix() throws Exception {
        execute("deposit alice 1");
        for (int number = 100; number <= 200; number++) {
            execute("deposit b" + number + " 1");
        }
        assertThat(execute("list b")).startsWith("b100=1 ").endsWith(" b199=1");
        assertThatThrownBy(() -> execute("transfer alice b100 -1")).hasMessageContaining("digits");
    }

    @Test
    @Tag("long")
    void aRetriedDepositRunsOnceAndItsOutcomeIsNoAccount() {
        try (TestCluster cluster = TestCluster.of(Bank::new).replicas(1).open()) {
            BftClient once = new CallKey("deposit-17").on(cluster.client(0));
            once.invoke("deposit alice 50".getBytes(UTF_8)).join();
            once.invoke("deposit alice 50".getBytes(UTF_8)).join();
            assertThat(cluster.client(0).read("list ".getBytes(UTF_8)).join())
                    .asString(UTF_8)
                    .isEqualTo("alice=50");
        }
    }

    @Test
    @Tag("long")
    void aReplicaKeepsTheBankAcrossARestartAndAnswersFastReads() {
        try (TestCluster cluster =
                TestCluster.of(Bank::new).replicas(1).fastReads(true).open()) {
            for (String balance : List.of("50", "100")) {
                cluster.restart(0);
                BftClient client = cluster.client(0);
                client.invoke("deposit alice 50".getBytes(UTF_8)).join();
                assertThat(client.read("balance alice".getBytes(UTF_8)).join())
                        .asString(UTF_8)
                        .isEqualTo(balance);
            }
        }
    }
}
