package dev.quorate.transport.channel;

import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.wire.Peer;
import dev.quorate.transport.thread.EventLoops;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Connects to one replica, and connects again whenever the connection is lost, until it is closed. A host name is
 * looked up each time, and its addresses are tried in turn, starting with the last one that worked. Thread-safe; all
 * work runs on its event loop.
 */
public final class Dialer {
    private static final Logger LOG = LoggerFactory.getLogger(Dialer.class);
    private static final int CONNECT_TIMEOUT_MILLIS = 3000;
    /** A connection that lasted this long counts as a success, so its loss resets the back-off. */
    private static final long SUCCESS_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * The delay before redialling a peer that reports this replica as removed. Retrying helps only if this replica is a
     * member again and the peer lags.
     */
    private static final long REMOVED_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final EventLoop loop;
    private final Resolver resolver;
    private final BackOff backOff;
    private final DialLimit limit;
    private final Optional<Supplier<ChannelSecurity>> otherKeys;
    // Written on the event loop only.
    private volatile ChannelSetup setup;
    private volatile ReplicaInfo target;

    // The remaining fields are confined to the event loop, unless they are volatile.
    private Channel channel;
    /** The untried addresses from the last lookup. */
    private final Deque<InetSocketAddress> addresses = new ArrayDeque<>();

    private Optional<InetSocketAddress> worked = Optional.empty();
    /** The key to present instead of the setup's. */
    private Optional<ChannelSecurity> otherKey = Optional.empty();

    private boolean dialling;
    private long dialledNanos;
    private boolean paused;
    /** Whether a connection attempt became due during the pause. */
    private boolean isDue;

    private boolean open;
    private long openedNanos;
    private boolean closed;
    private boolean saidUnreachable;
    /** Whether the target has just given an answer that a quick retry would not change. */
    private boolean isAnswered;
    /** The last HELLO that did not open a connection. Written on the event loop only. */
    private volatile Optional<Hello> answer = Optional.empty();
    /** Why there is no connection, if one of the ends refuses the other. Written on the event loop only. */
    private volatile Optional<Reason> refusal = Optional.empty();

    private record Reason(String text, boolean isAboutKey) {}

    /** @param limit bounds concurrent handshakes with the target */
    public Dialer(EventLoop loop, ChannelSetup setup, ReplicaInfo target, DialLimit limit) {
        this(loop, setup, target, limit, Optional.empty(), Resolver.SHARED);
    }

    /** @param otherKeys supplies the next key to present whenever the target does not know the last one */
    public Dialer(
            EventLoop loop,
            ChannelSetup setup,
            ReplicaInfo target,
            DialLimit limit,
            Supplier<ChannelSecurity> otherKeys) {
        this(loop, setup, target, limit, Optional.of(otherKeys), Resolver.SHARED);
    }

    Dialer(
            EventLoop loop,
            ChannelSetup setup,
            ReplicaInfo target,
            DialLimit limit,
            Optional<Supplier<ChannelSecurity>> otherKeys,
            Resolver resolver) {
        this.loop = loop;
        this.setup = setup;
        this.target = target;
        this.limit = limit;
        this.otherKeys = otherKeys;
        this.resolver = resolver;
        this.backOff = setup.backOff();
    }

    /** Starts to connect, and returns at once. */
    public void start() {
        loop.execute(this::dial);
    }

    /** Closes the connection and stops reconnecting. Returns at once. */
    public void close() {
        onLoop(() -> {
            closed = true;
            if (channel != null) {
                Channels.close(channel);
            }
        });
    }

    private void onLoop(Runnable step) {
        try {
            loop.execute(step);
        } catch (RejectedExecutionException e) {
            // The event loop has ended, and its channels with it.
        }
    }

    public ReplicaInfo target() {
        return target;
    }

    /** Whether {@code replica}, a member of another epoch, has the target's address and key. */
    public boolean leadsTo(ReplicaInfo replica) {
        return target.host().equals(replica.host())
                && target.port() == replica.port()
                && target.key().equals(replica.key());
    }

    /**
     * Suspends dialling between epochs, when this side cannot serve a new connection. An open connection stays. Returns
     * at once.
     */
    public void pause() {
        onLoop(() -> paused = true);
    }

    /** Another epoch begins, in which the target may have another id. Returns at once. */
    public void goOn(ChannelSetup next, ReplicaInfo same) {
        onLoop(() -> {
            setup = next;
            target = same;
            backOff.reset();
            paused = false;
            if (isDue) {
                dial();
            } else if (open) {
                next.goOn(channel);
            } else if (channel != null) {
                Channels.close(channel); // Its handshake uses the previous epoch's HELLO.
            }
        });
    }

    /**
     * Why one side refuses the other; empty if they are connected. If the replica is unreachable, only a refusal of
     * this side's key is kept.
     */
    public Optional<String> refusal() {
        return refusal.map(Reason::text);
    }

    /** Whether the current {@link #refusal} is the replica's verdict against this side's key. */
    boolean isKeyRefused() {
        return refusal.filter(Reason::isAboutKey).isPresent();
    }

    /** The replica's last answer that did not open a connection. */
    public Optional<Hello> answer() {
        return answer;
    }

    private void dial() {
        isDue = paused;
        if (!closed && !paused) {
            limit.acquire(() -> loop.execute(() -> {
                dialling = true;
                dialledNanos = System.nanoTime();
                if (addresses.isEmpty()) {
                    resolve();
                } else {
                    connect(addresses.remove());
                }
            }));
        }
    }

    private void resolve() {
        Channels.ignore(resolver.resolve(target.host(), target.port(), loop)
                .whenComplete((found, failure) -> loop.execute(() -> {
                    if (failure != null) {
                        retry(failure);
                        return;
                    }
                    addresses.addAll(found);
                    worked.filter(addresses::remove).ifPresent(addresses::addFirst);
                    connect(addresses.remove());
                })));
    }

    /** Releases the {@link DialLimit} once the handshake is over. */
    private void dialled() {
        if (dialling) {
            dialling = false;
            limit.release(open, Duration.ofNanos(System.nanoTime() - dialledNanos));
        }
    }

    private void connect(InetSocketAddress address) {
        if (closed) {
            dialled();
            return;
        }
        ChannelFuture connecting = new Bootstrap()
                .group(loop)
                .channelFactory(QuietSockets.DIALLED)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel ch) {
                        setup.dial(
                                ch,
                                address,
                                otherKey.orElse(setup.security()),
                                new Peer.OfReplica(target.id()),
                                new Outcome(address));
                    }
                })
                .connect(address);
        channel = connecting.channel();
        whenDone(connecting, () -> {
            if (connecting.isSuccess()) {
                saidUnreachable = false;
                whenDone(channel.closeFuture(), this::lost);
            } else {
                refusal = refusal.filter(Reason::isAboutKey); // Other reasons may not survive the replica's restart.
                retry(connecting.cause());
            }
        });
    }

    private void whenDone(ChannelFuture future, Runnable step) {
        Runnable watched = EventLoops.watched(loop, step);
        Channels.ignore(future.addListener(done -> watched.run()));
    }

    private final class Outcome implements HandshakeOutcome {
        private final InetSocketAddress address;

        Outcome(InetSocketAddress address) {
            this.address = address;
        }

        @Override
        public void opened() {
            open = true;
            dialled();
            openedNanos = System.nanoTime();
            refusal = Optional.empty();
            worked = Optional.of(address);
            addresses.clear();
        }

        @Override
        public void refused(String why) {
            report(LOG.atWarn(), new Reason(why, false));
        }

        @Override
        public void turnedDown(Hello hello) {
            Verdict verdict = hello.verdict();
            answer = Optional.of(hello);
            isAnswered = verdict == Verdict.REMOVED || setup.hello().verdict() == Verdict.QUESTION;
            if (verdict != Verdict.MEMBER) {
                report(isAnswered ? LOG.atInfo() : LOG.atWarn(), new Reason(verdict.meaning(), verdict.refusesKey()));
            }
            if (verdict == Verdict.UNKNOWN_KEY) {
                otherKey = otherKeys.map(Supplier::get);
            }
        }

        private void report(LoggingEventBuilder line, Reason why) {
            if (!refusal.equals(Optional.of(why))) {
                refusal = Optional.of(why);
                log(line, "cannot talk to {} at {}: {}", target.id(), address, why.text());
            }
        }
    }

    private long delayNanos() {
        if (isAnswered) {
            isAnswered = false;
            return REMOVED_NANOS;
        }
        return addresses.isEmpty() ? backOff.nextNanos() : 0;
    }

    private void log(LoggingEventBuilder line, String message, Object... arguments) {
        setup.rejections().log(line, new Peer.OfReplica(target.id()), message, arguments);
    }

    private void lost() {
        if (open && System.nanoTime() - openedNanos >= SUCCESS_NANOS) {
            backOff.reset();
        }
        open = false;
        retry(null);
    }

    private void retry(Throwable failure) {
        dialled();
        if (closed || loop.isShuttingDown()) {
            return;
        }
        if (failure != null && !saidUnreachable && addresses.isEmpty()) {
            saidUnreachable = true;
            log(
                    LOG.atInfo(),
                    "cannot reach {} at {}:{} ({}); retrying until it can. That is normal while a replica starts. If all "
                            + "replicas have moved or were replaced, restart with the current cluster.yaml",
                    target.id(),
                    target.host(),
                    target.port(),
                    failure.getMessage());
        }
        Channels.ignore(loop.schedule(this::dial, delayNanos(), TimeUnit.NANOSECONDS));
    }
}
