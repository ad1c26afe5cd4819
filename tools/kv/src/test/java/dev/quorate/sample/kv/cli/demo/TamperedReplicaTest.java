package dev.quorate.sample.kv.cli.demo;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.junit.ports.Ports;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.cli.demo.TamperedReplica.Order;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.local.ReplicaProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class TamperedReplicaTest {
    private static final ReplicaId GENUINE = new ReplicaId(1);
    private static final ReplicaId TAMPERED = new ReplicaId(2);

    @Test
    @Tag("long")
    void anOrdinaryReplicaIgnoresItsOrders() throws Exception {
        LocalCluster.Plan plan = LocalCluster.Plan.of(Protocol.MINBFT, 3, 1, ReplicaProcess.QUICK_START);
        try (LocalCluster cluster = LocalCluster.create("kv-tampered-", plan, Ports.next(3));
                KvClient kv = cluster.folder().connect(cluster.config(), 0)) {
            cluster.setProgram(ReplicaProcess.KV_MAIN, Balance.REPLICA_OPTIONS);
            cluster.start(new ReplicaId(0));
            cluster.start(GENUINE);
            cluster.setProgram(TamperedReplica.class.getName(), Balance.REPLICA_OPTIONS);
            cluster.start(TAMPERED);
            cluster.awaitReady(kv.bft());
            Balance balance = new Balance(kv);
            balance.open().get();

            Order.LIE.giveTo(cluster.replica(GENUINE));
            Order.LIE.giveTo(cluster.replica(TAMPERED));

            eventually().until(() -> balance.accordingTo(TAMPERED).get().equals("1000000"));
            assertThat(balance.accordingTo(GENUINE).get()).isEqualTo("100");
            assertThat(balance.accepted().get()).isEqualTo("100");
        }
    }
}
