package dev.quorate.sample.kv.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Protocol;
import dev.quorate.junit.ports.Ports;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.local.Wiring;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class FaultsTest {
    @Test
    void noButtonWorksWhileTheClusterStarts() throws IOException {
        try (LocalCluster cluster = LocalCluster.create(
                        "kv-faults-", LocalCluster.Plan.of(Protocol.PBFT, 1, 1, List.of()), Ports.next(1));
                Wiring wiring = new Wiring(cluster.folder())) {
            Faults faults = new Faults(cluster, wiring);
            var replica = cluster.config().replicas().get(0).id();
            assertThat(faults.actions()).noneMatch(button -> button.applies().test(replica));

            faults.enable();

            assertThat(faults.actions()).anyMatch(button -> button.applies().test(replica));
        }
    }
}
