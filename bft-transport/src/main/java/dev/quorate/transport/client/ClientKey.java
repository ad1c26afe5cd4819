package dev.quorate.transport.client;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Identity;
import dev.quorate.core.runtime.Blocking;
import dev.quorate.core.runtime.Identities;
import dev.quorate.transport.channel.ChannelSecurity;
import dev.quorate.transport.channel.KeyCertificate;
import dev.quorate.transport.thread.LogThrottle;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The key of a client in its epoch, and those that the cluster may give it later. On the client's event loop. */
final class ClientKey {
    private static final Logger LOG = LoggerFactory.getLogger(ClientKey.class);

    /** Any replica can make the client look for other keys. It does so at most once in this time. */
    private static final long LOOK_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** How long the event loop, which all clients share, waits for files that no call needs. */
    private static final Duration FILES_TIMEOUT = Duration.ofSeconds(3);

    private final LogThrottle warnings = new LogThrottle();
    private final ClientId client;
    private final Function<ClusterConfig, List<Identity>> nextIdentities;
    private volatile ClusterConfig cluster;
    private Identity identity;
    private ChannelSecurity security;
    private volatile List<ChannelSecurity> others = List.of();
    private CompletableFuture<Void> reading = CompletableFuture.completedFuture(null);
    private long lookAgain = System.nanoTime();

    ClientKey(
            ClientId client,
            ClusterConfig cluster,
            Identity identity,
            Function<ClusterConfig, List<Identity>> nextIdentities) {
        this.client = client;
        this.nextIdentities = nextIdentities;
        this.cluster = cluster;
        this.identity = identity;
        this.security = securityOf(identity);
    }

    Identity identity() {
        return identity;
    }

    ChannelSecurity security() {
        return security;
    }

    /**
     * The client enters another epoch. Returns whether it has another key there.
     *
     * @throws ConfigException if the cluster admits none of its keys
     */
    boolean follow(ClusterConfig next) {
        // The configuration of a rejoin's epoch derives from this client's own, whose timeouts may be private.
        boolean isReconfigured = next.epoch().number() > cluster.epoch().number();
        cluster = next;
        if (Identities.of(client, next, List.of(identity)).isPresent()) {
            if (isReconfigured) {
                readOthers(); // This also lets a ClusterFolder store the configuration for the next start.
            }
            return false;
        }
        identity = Identities.of(client, next, nextIdentities.apply(next))
                .orElseThrow(() -> new ConfigException("it was revoked, or its new key was not found"));
        security = securityOf(identity);
        others = List.of();
        lookAgain = System.nanoTime();
        return true;
    }

    /**
     * The keys to try, one after the other, if a replica refuses the current one: the client may have missed a change of its key.
     * Such a key only opens the connection. The client signs with it once a HANDOVER has proved the change.
     */
    Supplier<ChannelSecurity> inTurn() {
        return new Supplier<>() {
            private int turn;

            @Override
            public ChannelSecurity get() {
                lookForOthers();
                List<ChannelSecurity> known = others;
                turn = (turn + 1) % (known.size() + 1);
                return turn == 0 ? security : known.get(turn - 1);
            }
        };
    }

    private void lookForOthers() {
        if (System.nanoTime() - lookAgain < 0) {
            return;
        }
        lookAgain = System.nanoTime() + LOOK_AGAIN_NANOS;
        readOthers();
    }

    private void readOthers() {
        if (reading.isDone()) {
            reading = Blocking.runAside("quorate-client-files", this::readUntilCurrent, FILES_TIMEOUT);
        }
    }

    /** On a slow disk, the next reconfiguration may arrive meanwhile. */
    private void readUntilCurrent() {
        ClusterConfig inForce;
        do {
            inForce = cluster;
            readOthers(inForce);
        } while (cluster.epoch().number() != inForce.epoch().number());
    }

    private void readOthers(ClusterConfig inForce) {
        try {
            others = nextIdentities.apply(inForce).stream()
                    .filter(other -> Identities.isNobodys(other, inForce))
                    .map(this::securityOf)
                    .toList();
        } catch (RuntimeException e) {
            // The replica may be lying, and must not be able to close the client.
            warnings.log(note -> LOG.warn("{} cannot read its other keys{}: {}", client, note, e.getMessage()));
        }
    }

    private ChannelSecurity securityOf(Identity key) {
        return new ChannelSecurity(KeyCertificate.of(key, cluster.signatureScheme()));
    }
}
