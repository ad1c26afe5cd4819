package dev.quorate.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.crypto.custody.ExternalSigner;
import dev.quorate.crypto.files.KeyFiles;
import dev.quorate.junit.TestCluster;
import dev.quorate.testing.Counter;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a replica does while calls are stuck in its external signer. It has no peers, so every call needs its vote. */
class StuckSignerTest {
    @AutoClose
    private TestCluster cluster;

    @AutoClose
    private GatedCustodian.Key key;

    private BftClient client;

    private void start(Protocol protocol) throws Exception {
        cluster = TestCluster.of(Counter::new).protocol(protocol).replicas(1).open();
        key = GatedCustodian.take(SignatureScheme.named(SignatureScheme.DEFAULT).generate(new SecureRandom()));
        KeyFiles.write(
                ClusterFolder.next(cluster.folder().replicaKey(0)),
                key.external().asPrivateKey());
        cluster.change(
                change -> change.replicaKey(new ReplicaId(0), key.signer().publicKey()));
        client = cluster.connect(0);
        assertThat(add(client, 1)).isEqualTo(1);
    }

    private static long add(BftClient client, int amount) {
        return Counter.sum(client.invoke(Counter.add(amount)).join());
    }

    /** Connects and sends a ClientHello, which the replica must answer with a signature. */
    private Socket stranger() throws Exception {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine();
        engine.setUseClientMode(true);
        ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), hello);
        Socket socket = new Socket(
                InetAddress.getLoopbackAddress(),
                cluster.config().replica(new ReplicaId(0)).port());
        socket.getOutputStream().write(hello.array(), 0, hello.position());
        return socket;
    }

    @Test
    void votesPassStrangersThatWaitForTheSignerAndHangUp() throws Exception {
        start(Protocol.PBFT);
        key.handshakes().shut();
        int sum = 1;
        for (int i = 0; i < 6; i++) { // More than there are event loops.
            try (Socket stranger = stranger()) {
                cluster.await("a stuck handshake", () -> key.handshakes().inside.get() > 0);
                assertThat(add(client, 1)).isEqualTo(++sum);
                stranger.setSoLinger(i % 3 == 2, 0); // Some reset the connection.
            }
            assertThat(add(client, 1)).isEqualTo(++sum);
        }

        key.handshakes().open();
        assertThat(add(cluster.connect(0), 0)).isEqualTo(sum);
        assertThat(key.handshakes().mostInside).hasValue(1);
    }

    @Test
    void aMemberResumesItsSessionPastStrangers() throws Exception {
        start(Protocol.PBFT);
        key.handshakes().shut();
        List<Socket> strangers = new ArrayList<>();
        for (int i = 0; i < 2 * ExternalSigner.MAX_HANDSHAKES; i++) {
            strangers.add(stranger());
        }
        Patience.eventually().until(() -> hasAnyAnswer(strangers));

        cluster.isolate(0);
        cluster.reconnect(0);

        assertThat(add(client, 1)).isEqualTo(2);
        for (Socket stranger : strangers) {
            stranger.close();
        }
    }

    private static boolean hasAnyAnswer(List<Socket> sockets) throws IOException {
        for (Socket socket : sockets) {
            if (socket.getInputStream().available() > 0) {
                return true;
            }
        }
        return false;
    }

    @Test
    void aStrangerCannotFillTheMemoryWhileItsHandshakeWaits() throws Exception {
        start(Protocol.PBFT);
        key.handshakes().shut();
        try (Socket stranger = stranger()) {
            cluster.await("a stuck handshake", () -> key.handshakes().inside.get() > 0);
            byte[] mebibyte = new byte[1 << 20];
            assertThatThrownBy(() -> {
                        for (int i = 0; i < 64; i++) {
                            stranger.getOutputStream().write(mebibyte);
                        }
                    })
                    .isInstanceOf(IOException.class);
        }
        assertThat(add(client, 1)).isEqualTo(2);
    }

    @Test
    void aClientWithASlowSignerFreesItsSession() throws Exception {
        cluster = TestCluster.of(Counter::new).replicas(1).open();
        key = GatedCustodian.take(SignatureScheme.named(SignatureScheme.DEFAULT).generate(new SecureRandom()));
        KeyFiles.write(
                ClusterFolder.next(cluster.folder().clientKey(0)),
                key.external().asPrivateKey());
        ClusterConfig config = cluster.change(
                change -> change.clientKey(new ClientId(0), key.signer().publicKey()));

        // A busy machine may miss the second that a close allows, so try again.
        Patience.eventually().until(() -> {
            long executed;
            CompletableFuture<Void> signed;
            try (BftClient slow = cluster.folder().connect(config, 0)) {
                add(slow, 1);
                executed = cluster.replica(0).status().executed().value();
                key.messages().shut();
                signed = CompletableFuture.runAsync(
                        key.messages()::open, CompletableFuture.delayedExecutor(300, TimeUnit.MILLISECONDS));
            }
            signed.join();
            return cluster.replica(0).status().executed().value() > executed;
        });
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    @Tag("long")
    void aStopInTheMiddleOfARoundLosesNothing(Protocol protocol) throws Exception {
        start(protocol);
        key.messages().shut();
        CompletableFuture<?> call = client.invokeWithReceipt(Counter.add(1));
        cluster.await("a stuck round", () -> key.messages().inside.get() > 0);
        cluster.stop(0);

        key.messages().open();
        cluster.startAll();
        call.join();
        assertThat(add(client, 1)).isEqualTo(3);
    }
}
