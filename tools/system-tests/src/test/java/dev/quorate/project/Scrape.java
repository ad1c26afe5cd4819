package dev.quorate.project;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ClusterFolder.Choices;
import dev.quorate.core.Protocol;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.Versions;
import dev.quorate.core.storage.FileStore;
import dev.quorate.core.storage.StoreProvider;
import dev.quorate.gateway.http.GatewayMetrics;
import dev.quorate.junit.ports.Ports;
import dev.quorate.monitor.ReplicaEndpoint;
import dev.quorate.testing.Counter;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;

/** What a replica and a gateway export at {@code /metrics}. */
record Scrape(String replica, String gateway) {
    /** @param dir an empty directory, for a cluster of one replica */
    static Scrape in(Path dir) throws IOException {
        ClusterFolder folder = ClusterFolder.create(
                dir.resolve("cluster"),
                Choices.of(Protocol.PBFT),
                List.of("127.0.0.1:" + Ports.next()),
                1,
                Versions.newest(0));
        InetSocketAddress http = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        ReplicatedService service = new Counter();

        ReplicaEndpoint endpoint = ReplicaEndpoint.start(http);
        StoreProvider store = endpoint.timed(FileStore.in(folder.storeDirectory(0)));
        Replica replica = folder.start(
                0, service, builder -> builder.listener(endpoint.listener()).storage(store));
        endpoint.watch(replica);

        URI page = URI.create("http://127.0.0.1:" + endpoint.address().getPort() + "/metrics");
        try (endpoint;
                replica;
                BftClient client = folder.connect(0);
                InputStream in = page.toURL().openStream()) {
            return new Scrape(new String(in.readAllBytes(), UTF_8), GatewayMetrics.scrape(client));
        }
    }
}
