package dev.quorate.simulator.explore;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.message.Result;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.journal.SimEvent;
import dev.quorate.simulator.network.Packet;
import dev.quorate.simulator.network.SimNetwork;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.node.client.SessionRun;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** One session of a correct client, on production's state machine. */
final class ClientParty extends Party implements SimNetwork.Node {
    private final SessionRun driver;
    private long tickets;
    private int open;

    ClientParty(World world, ClientId id) {
        super(world, new Peer.OfClient(id));
        driver = new SessionRun(world, id, 1, this::ended).knowingTheTime();
        world.network().attach(peer, this);
    }

    private void ended(long ticket, Optional<Result> result) {
        open -= result.isPresent() ? 1 : 0;
        did(Fingerprints.mix(
                ticket, result.map(given -> Fingerprints.of(given.value())).orElse(0L)));
    }

    @Override
    void take(Input input) {
        if (input instanceof Input.Deliver deliver) {
            receive(deliver.letter().packet(), world.now());
            return;
        }
        open++;
        if (input instanceof Input.Invoke invoke) {
            driver.invoke(++tickets, bytes(invoke.operation()));
        } else if (input instanceof Input.FastRead read) {
            driver.read(++tickets, bytes(read.operation()));
        } else {
            driver.change(++tickets, ((Input.Change) input).signedChange());
        }
    }

    private static Bytes bytes(String operation) {
        return Bytes.wrap(operation.getBytes(StandardCharsets.US_ASCII));
    }

    @Override
    public void receive(Packet packet, long sentAtNanos) {
        Validation validation = driver.validate(packet);
        world.journal()
                .add(new SimEvent.Delivered(world.now(), sentAtNanos, packet.from(), peer, packet.frame(), validation));
        if (validation instanceof Validation.Accepted accepted) {
            driver.take(accepted.message());
        }
    }

    @Override
    ClusterConfig config() {
        return driver.config();
    }

    @Override
    long statusPrint() {
        return Fingerprints.mix(config().epoch().code(), tickets);
    }

    @Override
    Optional<String> unfinished() {
        return open == 0 ? Optional.empty() : Optional.of("waits for " + open + " of its results");
    }
}
