package dev.quorate.monitor;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.Operation;
import dev.quorate.core.Protocol;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SignedChange;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.runtime.ReplicaObserver;
import dev.quorate.core.smr.Event;
import dev.quorate.core.storage.FileStore;
import dev.quorate.junit.TestCluster;
import dev.quorate.monitor.Dashboard.Action;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class MonitorTest {
    private static final InetSocketAddress ANY = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    private final HttpClient http = HttpClient.newHttpClient();

    @AutoClose
    private TestCluster cluster;

    /** Answers what it is asked. */
    static final class Echo implements ReplicatedService {
        private final AtomicInteger executed = new AtomicInteger();

        @Override
        public byte[] execute(Operation operation) {
            executed.incrementAndGet();
            return operation.bytes().toArray();
        }

        @Override
        public void snapshot(SnapshotWriter out) {}

        @Override
        public void restore(SnapshotReader in) {}
    }

    private HttpResponse<String> get(InetSocketAddress address, String path) throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + address.getPort() + path);
        return http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
    }

    private void create(int replicas) {
        create(Protocol.PBFT, replicas);
    }

    private void create(Protocol protocol, int replicas) {
        cluster = TestCluster.of(Echo::new)
                .protocol(protocol)
                .replicas(replicas)
                .manualStart()
                .open();
    }

    @Test
    void aReplicaTellsHowItIsDoing() throws Exception {
        create(1);
        try (ReplicaEndpoint endpoint = ReplicaEndpoint.start(ANY)) {
            assertThat(get(endpoint.address(), "/live").statusCode()).isEqualTo(200);
            assertThat(get(endpoint.address(), "/ready").statusCode()).isEqualTo(503);

            Replica replica = cluster.start(
                    0,
                    new Echo(),
                    builder -> builder.listener(endpoint.listener())
                            .storage(
                                    endpoint.timed(FileStore.in(cluster.folder().storeDirectory(0)))));
            endpoint.watch(replica);
            try (BftClient client = cluster.connect(0)) {
                for (int i = 0; i < 3; i++) {
                    client.invoke(new byte[] {1}).join();
                }
            }
            awaitBody(endpoint.address(), "/ready", "ready\n");
            assertThat(get(endpoint.address(), "/may-stop").statusCode()).isEqualTo(503);
            replica.close(); // Now the listener has been told everything.
            assertThat(get(endpoint.address(), "/metrics").body())
                    .contains("\nquorate_requests_executed_total 3.0")
                    .contains("\nquorate_request_execution_seconds_count 3")
                    .contains("\nquorate_request_ordering_seconds_bucket{le=\"10.0\"} 3")
                    .contains("\nquorate_rejected_messages_total{reason=\"BAD_SIGNATURE\"} 0.0")
                    .containsPattern("\nquorate_store_append_seconds_count [1-9]")
                    .containsPattern("\nquorate_signatures_total [1-9]")
                    .contains("\njvm_memory_used_bytes{");
            assertThat(get(endpoint.address(), "/live").statusCode()).isEqualTo(503);
            assertThat(get(endpoint.address(), "/ready").statusCode()).isEqualTo(503);
            assertThat(get(endpoint.address(), "/other").body())
                    .isEqualTo("available paths: GET /live, GET /may-stop, GET /metrics, GET /ready\n");
        }
    }

    @Test
    void theProbesFollowThePeers() throws Exception {
        create(4);
        try (ReplicaEndpoint endpoint = ReplicaEndpoint.start(ANY);
                Replica replica = cluster.start(0)) {
            endpoint.watch(replica);
            assertThat(get(endpoint.address(), "/ready").statusCode()).isEqualTo(503);
            cluster.start(1);
            cluster.start(2);
            awaitBody(endpoint.address(), "/ready", "ready\n");
            assertThat(get(endpoint.address(), "/may-stop").statusCode()).isEqualTo(503);
            cluster.start(3);
            awaitBody(endpoint.address(), "/may-stop", "yes\n");
            awaitBody(endpoint.address(), "/metrics", "\nquorate_may_stop 1.0\n");

            cluster.kill(2);
            cluster.kill(3);
            awaitBody(endpoint.address(), "/ready", "no-quorum: it hears too few voting replicas\n");
            assertThat(awaitBody(endpoint.address(), "/metrics", "\nquorate_health{state=\"no-quorum\"} 1.0\n"))
                    .contains("\nquorate_replicas 4.0\n", "\nquorate_quorum 3.0\n", "\nquorate_build_info{release=");
            assertThat(get(endpoint.address(), "/live").statusCode()).isEqualTo(200);
        }
    }

    @Test
    @Tag("long")
    void noAnswerWaitsForAReplicaWhoseThreadIsBlocked() throws Exception {
        create(1);
        CompletableFuture<Void> disk = new CompletableFuture<>();
        AtomicBoolean hangs = new AtomicBoolean();
        ReplicaObserver blocking = new ReplicaObserver() {
            @Override
            public void handled(ReplicaId replica, Event event) {
                if (hangs.get()) {
                    disk.join();
                }
            }
        };
        try (ReplicaEndpoint endpoint = ReplicaEndpoint.start(ANY)) {
            endpoint.watch(cluster.start(0, new Echo(), builder -> builder.observer(blocking)));
            awaitBody(endpoint.address(), "/ready", "ready\n");
            hangs.set(true);
            awaitBody(endpoint.address(), "/ready", "blocked: its disk or its service does not respond\n");
            awaitBody(endpoint.address(), "/metrics", "\nquorate_ready 0.0\n");
            disk.complete(null);
            awaitBody(endpoint.address(), "/ready", "ready\n");
        } finally {
            disk.complete(null);
        }
    }

    @Test
    void theDashboardShowsWhoAnswers() throws Exception {
        create(4);
        try (Replica replica = cluster.start(2);
                BftClient client = cluster.connect(0);
                Dashboard dashboard = Dashboard.start(ANY, client)) {
            assertThat(awaitJson(dashboard, "\"view\"")) // The client connects.
                    .contains(
                            "\"protocol\":\"pbft\",\"n\":4,\"f\":1,\"actions\":[],\"replicas\":[{\"id\":0,\"address\":\"127.0.0.1:")
                    .containsOnlyOnce("\"view\":0,\"primary\":0,\"ordered\":0,\"executed\":0,\"stable\":0,")
                    .containsOnlyOnce("\"rejoining\":false,\"connected\":[],\"faulty\":[],");
            assertThat(get(dashboard.address(), "/").headers().firstValue("Content-Type"))
                    .contains("text/html; charset=utf-8");
            assertThat(replica.isRunning()).isTrue();
        }
    }

    @Test
    void onlyItsOwnPageMayPressButtons() throws Exception {
        create(4);
        List<ReplicaId> killed = new CopyOnWriteArrayList<>();
        try (BftClient client = cluster.connect(0);
                Dashboard dashboard = Dashboard.start(ANY, client, List.of(new Action("kill", killed::add)))) {
            URI uri = URI.create("http://127.0.0.1:" + dashboard.address().getPort() + "/kill/2");
            HttpRequest.Builder press = HttpRequest.newBuilder(uri).POST(BodyPublishers.noBody());

            assertThat(http.send(press.build(), BodyHandlers.ofString()).statusCode())
                    .isEqualTo(403);
            assertThat(killed).isEmpty();
            assertThat(http.send(press.header("X-Quorate", "1").build(), BodyHandlers.ofString())
                            .statusCode())
                    .isEqualTo(200);
            assertThat(killed).containsExactly(new ReplicaId(2));
        }
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void theDashboardMeasuresRoundTripsAndOrdersNothing(Protocol protocol) throws Exception {
        create(protocol, 1);
        Echo service = new Echo();
        try (Replica replica = cluster.start(0, service);
                BftClient client = cluster.connect(0);
                Dashboard dashboard = Dashboard.start(ANY, client)) {
            awaitJson(dashboard, "\"calls\":0,");
            eventually()
                    .until(() ->
                            get(dashboard.address(), "/cluster.json").body().matches(".*\"roundTripMicros\":[1-9].*"));
            get(dashboard.address(), "/cluster.json");
            client.invoke(new byte[] {1}).get();
            assertThat(service.executed).hasValue(1);
            assertThat(replica.status().ordered().value())
                    .as("the only batches are those of this call, and of its request for the time")
                    .isEqualTo(2);
        }
    }

    @Test
    void theDashboardCountsCallsWhateverBatchesTheyShare() throws Exception {
        create(1);
        try (Replica replica = cluster.start(0, new Echo());
                BftClient client = cluster.connect(0);
                Dashboard dashboard = Dashboard.start(ANY, client)) {
            Stream.generate(() -> client.invoke(new byte[] {1}))
                    .limit(30)
                    .toList()
                    .forEach(CompletableFuture::join);
            for (int read = 0; read < 5; read++) {
                client.read(new byte[] {1}).get();
            }
            awaitJson(dashboard, "\"calls\":35,");
            assertThat(replica.status().details().calls()).hasValue(35);
        }
    }

    @Test
    void theDashboardTellsWhatANewEpochChanged() throws Exception {
        create(1);
        ClusterConfig first = cluster.config();
        try (Replica replica = cluster.start(0);
                BftClient client = cluster.connect(0);
                Dashboard dashboard = Dashboard.start(ANY, client)) {
            assertThat(get(dashboard.address(), "/cluster.json").body())
                    .contains("\"epoch\":{\"number\":0,\"begin\":0,\"since\":0,\"changes\":[]}");

            ClusterConfig next =
                    ClusterChange.of(first).limit(Limit.PIPELINE_DEPTH, 4).next();
            SignedChange change = SignedChange.of(first, next, cluster.folder().signers(first));
            long begin = client.change(change).join().epoch().begin().value();

            assertThat(get(dashboard.address(), "/cluster.json").body())
                    .contains("\"epoch\":{\"number\":1,\"begin\":" + begin
                            + ",\"since\":0,\"changes\":[\"pipelineDepth is 4 batches instead of 8\"]}");
            assertThat(replica.isRunning()).isTrue();
        }
    }

    private String awaitJson(Dashboard dashboard, String part) {
        return awaitBody(dashboard.address(), "/cluster.json", part);
    }

    private String awaitBody(InetSocketAddress address, String path, String part) {
        return eventually().until(() -> get(address, path).body(), body -> body.contains(part));
    }
}
