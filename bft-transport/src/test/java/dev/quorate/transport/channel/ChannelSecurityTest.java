package dev.quorate.transport.channel;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crypto.SignatureScheme;
import dev.quorate.testing.ClusterKeys;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.Test;

/** TLS between two members, without a network. */
class ChannelSecurityTest {
    private static final InetSocketAddress ADDRESS = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
    private static final int BUFFER_BYTES = 1 << 16;
    /** How many rounds without a byte show that nothing more comes. */
    private static final int QUIET_ROUNDS = 3;

    private final KeyCertificate clientsKey;
    private final KeyCertificate replicasKey;

    ChannelSecurityTest() throws IOException {
        ClusterKeys cluster = ClusterKeys.of(4, 1);
        clientsKey = KeyCertificate.of(cluster.client(0), SignatureScheme.DEFAULT);
        replicasKey = KeyCertificate.of(cluster.replica(0), SignatureScheme.DEFAULT);
    }

    @Test
    void aReconnectingPeerIsStillIdentifiedByItsKey() throws Exception {
        ChannelSecurity client = new ChannelSecurity(clientsKey);
        ChannelSecurity replica = new ChannelSecurity(replicasKey);
        long first = connect(client, replica);
        Thread.sleep(2);
        assertThat(connect(client, replica)).as("the first session, resumed").isEqualTo(first);
        Thread.sleep(2);
        assertThat(connect(client, new ChannelSecurity(replicasKey)))
                .as("a new one after the replica's restart")
                .isGreaterThan(first);
    }

    @Test
    void aReplicaStoresOnlyAFewSessions() throws Exception {
        SSLSession accepted = handshake(new ChannelSecurity(clientsKey), new ChannelSecurity(replicasKey))
                .far();
        assertThat(accepted.getSessionContext().getSessionCacheSize()).isBetween(1, 100);
    }

    /** Returns when the session began. */
    private long connect(ChannelSecurity dialling, ChannelSecurity accepting) throws IOException {
        return handshake(dialling, accepting).near().getCreationTime();
    }

    private record Sessions(SSLSession near, SSLSession far) {}

    private Sessions handshake(ChannelSecurity dialling, ChannelSecurity accepting) throws IOException {
        SSLEngine near = dialling.dial(ADDRESS, Runnable::run).engine();
        SSLEngine far = accepting.accept(Runnable::run).engine();
        ByteBuffer there = ByteBuffer.allocate(BUFFER_BYTES);
        ByteBuffer back = ByteBuffer.allocate(BUFFER_BYTES);
        for (int quiet = 0; quiet < QUIET_ROUNDS; quiet++) {
            boolean moves = step(near, back, there);
            if (step(far, there, back) || moves) {
                quiet = 0;
            }
        }
        assertThat(far.getSession().getPeerCertificates()[0]).isEqualTo(clientsKey.certificate());
        assertThat(near.getSession().getPeerCertificates()[0]).isEqualTo(replicasKey.certificate());
        return new Sessions(near.getSession(), far.getSession());
    }

    /** Whether anything went in or out. */
    private static boolean step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws IOException {
        SSLEngineResult written = engine.wrap(ByteBuffer.allocate(0), out);
        runTasks(engine);
        in.flip();
        SSLEngineResult read = engine.unwrap(in, ByteBuffer.allocate(BUFFER_BYTES));
        in.compact();
        runTasks(engine);
        return written.bytesProduced() > 0 || read.bytesConsumed() > 0;
    }

    private static void runTasks(SSLEngine engine) {
        for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) {
            task.run();
        }
    }
}
