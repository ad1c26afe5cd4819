package dev.quorate.simulator.steady;

import dev.quorate.core.ClientId;
import dev.quorate.core.KeyRange;
import dev.quorate.core.MapChanges;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.StateMap;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.message.Result;
import dev.quorate.core.wire.Peer;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.node.client.SessionRun;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** A client with many watchers, all of whose ranges contain the one key that {@link Service} writes. */
final class Watchers implements SessionRun.Listener {
    /** Stores each operation, with its position so that the value changes. */
    static final class Service extends MapService {
        @Override
        protected byte[] execute(Operation operation, StateMap state) {
            byte[] value = operation.bytes().toArray();
            ByteBuffer.wrap(value).putLong(operation.sequenceNumber().value());
            state.put(key(0), Bytes.wrap(value));
            return new byte[0];
        }

        @Override
        protected boolean mayWatch(ClientId client, KeyRange range, StateMap state) {
            return true;
        }
    }

    private final World world;
    private final SessionRun session;
    private final Map<Long, KeyRange> open = new TreeMap<>();
    private long lastTicket;
    private long changes;
    private long receivedBytes;

    /** Takes the place of that client's caller. The watchers have so many different ranges. */
    Watchers(World world, ClientId id, int count, int ranges) {
        this.world = world;
        this.session = new SessionRun(world, id, 1, this);
        world.network().attach(new Peer.OfClient(id), (packet, sentAtNanos) -> {
            receivedBytes += packet.frame().length();
            session.receive(packet);
        });
        world.scheduler()
                .after(
                        Testbed.STARTED_NANOS,
                        () -> IntStream.range(0, count)
                                .forEach(i -> watch(
                                        new KeyRange(key(0), Optional.of(key(1 + i % ranges))), SequenceNumber.ZERO)));
    }

    private static Bytes key(int number) {
        return Bytes.wrap(ByteBuffer.allocate(Integer.BYTES).putInt(number).array());
    }

    private void watch(KeyRange range, SequenceNumber after) {
        open.put(++lastTicket, range);
        session.watch(new ClientEvent.Watch(lastTicket, range, Optional.of(after), Duration.ofMinutes(1)));
    }

    @Override
    public void watched(long ticket, MapChanges told) {
        KeyRange range = open.remove(ticket);
        changes += told.changes().size();
        world.scheduler().after(0, () -> watch(range, told.position()));
    }

    /** A watcher that fails misses all further changes. */
    @Override
    public void ended(long ticket, Optional<Result> result) {
        open.remove(ticket);
    }

    long changes() {
        return changes;
    }

    long receivedBytes() {
        return receivedBytes;
    }
}
