package dev.quorate.benchmark.compare;

import dev.quorate.crypto.threads.Schedulers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToIntFunction;

/**
 * A TCP proxy on 127.0.0.1 that puts each member at a site with one uplink and one downlink. Clients share a site without a limit.
 * Connections take turns on a link packet by packet, as with fair queuing, and no packet is lost. Thread-safe.
 */
final class ShapedLinks implements AutoCloseable {
    /** The clients' site. Those of members are counted from 0. */
    static final int CLIENTS = -1;

    private static final int PAYLOAD_BYTES = 1448;
    private static final int HEADER_BYTES = 52;

    /** Small, so that a backlog stays with its sender. */
    private static final int BUFFER_BYTES = 64 << 10;

    /** Like TCP's receive window, this stops a sender whose peer does not read. */
    private static final int WINDOW_BYTES = 4 << 20;

    private static final int BACKLOG = 1024;
    private static final long STEP_MILLIS = 2;

    /** If the proxy's thread is late, the links make up for this much time. */
    private static final long CATCH_UP_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final int megabits;
    private final long delayNanos;
    private final Selector selector = Selector.open();
    private final AtomicLong sentByMembers = new AtomicLong();
    private volatile boolean isClosed;

    // Only for the proxy's thread. For each site, when its link has finished the last packet.
    private final Map<Integer, Long> uplinks = new HashMap<>();
    private final Map<Integer, Long> downlinks = new HashMap<>();

    /** The flows that hold bytes, the least recently served first. */
    private final Set<Flow> active = new LinkedHashSet<>();

    /** A step hands out the links' time from here on, so an idle link saves up nothing. */
    private long stepBegin;

    private record Route(ToIntFunction<String> origin, int site, int port) {}

    private record Packet(ByteBuffer bytes, long dueNanos) {}

    /** Starts links of so many Mbit/s, with this one-way delay between any two sites. */
    ShapedLinks(int megabits, Duration delay) throws IOException {
        this.megabits = megabits;
        this.delayNanos = delay.toNanos();
        Schedulers.runAside("shaped-links", this::run);
    }

    /** What a link carries without the headers of TCP and IP. */
    double payloadBytesPerSecond() {
        return megabits * 1e6 / Byte.SIZE * PAYLOAD_BYTES / (PAYLOAD_BYTES + HEADER_BYTES);
    }

    /** The payload that has passed the members' uplinks. */
    long bytesSentByMembers() {
        return sentByMembers.get();
    }

    /** Returns a port through which the site {@code from} reaches {@code port} at the site {@code to}. */
    int route(int from, int to, int port) throws IOException {
        return route(firstBytes -> from, to, port);
    }

    /** Returns a port for several sites. The first bytes of each connection tell where it comes from. */
    int route(ToIntFunction<String> origin, int to, int port) throws IOException {
        ServerSocketChannel server = ServerSocketChannel.open();
        server.setOption(StandardSocketOptions.SO_RCVBUF, BUFFER_BYTES).bind(local(0), BACKLOG);
        server.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT, new Route(origin, to, port));
        selector.wakeup();
        return server.socket().getLocalPort();
    }

    private static InetSocketAddress local(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    private void run() {
        try (selector) {
            while (!isClosed) {
                boolean wasIdle = active.isEmpty();
                selector.select(wasIdle ? 0 : STEP_MILLIS);
                for (SelectionKey key : selector.selectedKeys()) {
                    if (key.attachment() instanceof Route route) {
                        connect(((ServerSocketChannel) key.channel()).accept(), route);
                    } else if (key.isValid()) {
                        ((Flow) key.attachment()).read();
                    }
                }
                selector.selectedKeys().clear();
                long now = System.nanoTime();
                stepBegin = wasIdle ? now : Math.max(stepBegin, now - CATCH_UP_NANOS);
                step(now);
                stepBegin = now;
            }
            for (SelectionKey key : selector.keys()) {
                key.channel().close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void connect(SocketChannel near, Route route) throws IOException {
        SocketChannel far = SocketChannel.open();
        try {
            far.setOption(StandardSocketOptions.SO_RCVBUF, BUFFER_BYTES).connect(local(route.port()));
            Flow forth = new Flow(near, CLIENTS);
            Flow back = new Flow(far, route.site());
            forth.origin = route.origin();
            forth.reverse = back;
            back.reverse = forth;
        } catch (IOException e) {
            // The member is down.
            near.close();
            far.close();
        }
    }

    private void step(long now) throws IOException {
        Queue<Flow> turns = new ArrayDeque<>(active);
        for (Flow flow = turns.poll(); flow != null; flow = turns.poll()) {
            if (flow.sendPacket(now)) {
                turns.add(flow);
                active.remove(flow);
                active.add(flow);
            }
        }
        for (Flow flow : List.copyOf(active)) {
            flow.deliver(now);
        }
    }

    /** One direction of a connection. */
    private final class Flow {
        private final SocketChannel source;
        private final SelectionKey key;
        private final ByteBuffer unsent = ByteBuffer.allocate(BUFFER_BYTES).flip();
        private final Queue<Packet> inFlight = new ArrayDeque<>();
        private Flow reverse;
        private int site;

        /** Null once the site is known. */
        private ToIntFunction<String> origin;

        private boolean hasEnded;

        Flow(SocketChannel source, int site) throws IOException {
            this.source = source;
            this.site = site;
            source.setOption(StandardSocketOptions.TCP_NODELAY, true);
            key = source.configureBlocking(false).register(selector, SelectionKey.OP_READ, this);
        }

        void read() {
            fill();
            if (origin != null) {
                site = origin.applyAsInt(
                        new String(unsent.array(), unsent.arrayOffset(), unsent.limit(), StandardCharsets.ISO_8859_1));
                origin = null;
            }
            active.add(this);
        }

        private void fill() {
            try {
                hasEnded |= source.read(unsent.compact()) < 0;
            } catch (IOException e) {
                hasEnded = true;
            }
            unsent.flip();
        }

        /** Returns false unless a packet waits, and both of its links are free. */
        boolean sendPacket(long now) {
            if (!unsent.hasRemaining()
                    || inFlight.size() >= WINDOW_BYTES / PAYLOAD_BYTES
                    || uplinks.getOrDefault(site, now) > now
                    || downlinks.getOrDefault(reverse.site, now) > now) {
                return false;
            }
            if (unsent.remaining() <= PAYLOAD_BYTES) {
                fill();
            }
            byte[] payload = new byte[Math.min(PAYLOAD_BYTES, unsent.remaining())];
            unsent.get(payload);
            long sent = Math.max(
                    occupy(uplinks, site, now, payload.length), occupy(downlinks, reverse.site, now, payload.length));
            inFlight.add(new Packet(ByteBuffer.wrap(payload), Math.max(sent, now) + delayNanos));
            sentByMembers.addAndGet(site == CLIENTS ? 0 : payload.length);
            return true;
        }

        void deliver(long now) throws IOException {
            if (!key.isValid()) {
                return;
            }
            ByteBuffer[] due = inFlight.stream()
                    .takeWhile(packet -> packet.dueNanos() <= now)
                    .map(Packet::bytes)
                    .toArray(ByteBuffer[]::new);
            try {
                if (due.length > 0) {
                    reverse.source.write(due);
                }
            } catch (IOException e) {
                disconnect();
                return;
            }
            while (!inFlight.isEmpty() && !inFlight.element().bytes().hasRemaining()) {
                inFlight.remove();
            }
            key.interestOps(hasEnded || unsent.hasRemaining() ? 0 : SelectionKey.OP_READ);
            if (inFlight.isEmpty() && !unsent.hasRemaining()) {
                active.remove(this);
                if (hasEnded) {
                    disconnect();
                }
            }
        }

        private void disconnect() throws IOException {
            for (Flow flow : List.of(this, reverse)) {
                active.remove(flow);
                flow.source.close();
            }
        }
    }

    /** Puts a packet on a site's link, and returns when it has passed. */
    private long occupy(Map<Integer, Long> links, int site, long now, int payloadBytes) {
        if (site == CLIENTS) {
            return now;
        }
        long end =
                Math.max(stepBegin, links.getOrDefault(site, now)) + 8000L * (payloadBytes + HEADER_BYTES) / megabits;
        links.put(site, end);
        return end;
    }

    @Override
    public void close() {
        isClosed = true;
        selector.wakeup();
    }
}
