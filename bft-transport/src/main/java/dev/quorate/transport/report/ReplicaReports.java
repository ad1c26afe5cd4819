package dev.quorate.transport.report;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaListener;
import dev.quorate.core.runtime.Membership;
import dev.quorate.core.runtime.ReplicaObserver;
import dev.quorate.core.runtime.ReplicaSetup;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.wire.MessageValidator;
import dev.quorate.core.wire.Peer;
import dev.quorate.transport.channel.Rejections;
import dev.quorate.transport.channel.Traffic;
import dev.quorate.transport.metrics.DiskMetrics;
import dev.quorate.transport.metrics.ReplicaMetrics;
import dev.quorate.transport.metrics.UsigMetrics;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a replica tells its operator: counters, the log, the list of Byzantine replicas, and the application's observer and listener. */
public final class ReplicaReports {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaReports.class);

    private final Traffic traffic = new Traffic();
    private final Rejections rejections;
    private final NoticeLog notices;
    private final Optional<ListenerThread> listener;
    private final Optional<ListenerFeed> feed;
    private final ReplicaObserver observer;
    private final boolean isObserved;

    /** Each epoch has a validator of its own. Guarded by this. */
    private LongSupplier signatures = () -> 0;

    /** @param primary the primary of the replica's view; called on the replica thread */
    public ReplicaReports(ReplicaSetup setup, Membership first, Supplier<ReplicaId> primary) {
        rejections = new Rejections(first.self().toString());
        rejections.enter(first.config(), new Peer.OfReplica(first.self()));
        notices = new NoticeLog(first, rejections, new FaultyPeers(System::nanoTime));
        listener =
                setup.listener().map(to -> new ListenerThread("quorate-replica-listener", to, ReplicaListener.QUEUE));
        isObserved = !setup.observer().equals(ReplicaObserver.NONE);
        ReplicaObserver guarded = new GuardedObserver(setup.observer());
        feed = listener.map(to -> new ListenerFeed(to, System::nanoTime, primary));
        observer = feed.<ReplicaObserver>map(to -> new Observers(guarded, to)).orElse(guarded);
    }

    /** Begins to call the listener. */
    public void start() {
        listener.ifPresent(ListenerThread::start);
    }

    /** The replica has entered a later epoch, in which it and its peers may have other ids. */
    public void enter(Membership next) {
        rejections.enter(next.config(), new Peer.OfReplica(next.self()));
        notices.enter(next);
        feed.ifPresent(to -> to.enter(next.config()));
    }

    /** From now on this validator's signatures add to those counted so far. */
    public synchronized void countSignatures(MessageValidator validator) {
        long before = signatures.getAsLong();
        signatures = () -> before + validator.signaturesVerified();
    }

    public Traffic traffic() {
        return traffic;
    }

    public Rejections rejections() {
        return rejections;
    }

    /** For the replica thread. */
    public Consumer<Notice> notices() {
        return notices;
    }

    /** For the replica thread. */
    public ReplicaObserver observer() {
        return observer;
    }

    /** Whether {@link #observer} calls the application's code, which may block, or close the replica. */
    public boolean isObserved() {
        return isObserved;
    }

    /** The current members that have lied lately. */
    public List<ReplicaId> liars() {
        return notices.liars();
    }

    /** Whether a state transfer to this replica is running. */
    public boolean fetchingState() {
        return notices.fetchingState();
    }

    public synchronized ReplicaMetrics metrics(UsigMetrics usig, DiskMetrics disk) {
        return new ReplicaMetrics(
                rejections.counts(),
                traffic.framesReceived(),
                traffic.bytesReceived(),
                traffic.framesSent(),
                traffic.bytesSent(),
                traffic.framesDropped(),
                traffic.framesWithoutChannel(),
                traffic.connections(),
                notices.batchesCommitted(),
                notices.requestsExecuted(),
                notices.equivocations(),
                notices.checkpointStalls(),
                listener.map(ListenerThread::leftOut).orElse(0L),
                signatures.getAsLong(),
                usig,
                disk);
    }

    /** The replica has been closed: waits for the listener's last calls. */
    public void awaitListener(long timeoutMillis) {
        try {
            if (listener.isPresent() && !listener.get().join(timeoutMillis)) {
                LOG.warn(
                        "A replica has been closed, but a method of its listener does not return: take a thread dump to see why");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
