package dev.quorate.transport.client;

import dev.quorate.core.Backup;
import dev.quorate.core.BackupListener;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Epoch;
import dev.quorate.core.InvocationException.Reason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.backup.BackupChannel;
import dev.quorate.core.backup.BackupTarget;
import dev.quorate.core.backup.RunningBackup;
import dev.quorate.core.client.Failures;
import dev.quorate.core.message.BackupPart;
import dev.quorate.core.message.FetchBackup;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.runtime.Blocking;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Takes the backups of one client, one at a time. They run on the caller's thread, so that a slow disk blocks no event loop. */
final class ClientBackups implements BackupChannel {
    private final ClientId client;
    private final long session;
    private final NettySession driver;
    private final OpenCalls calls;

    private final AtomicLong lastNumber = new AtomicLong();

    /** Ends the replicas' holds for the running backup. */
    private volatile Runnable abandon = () -> {};

    ClientBackups(ClientId client, long session, NettySession driver, OpenCalls calls) {
        this.client = client;
        this.session = session;
        this.driver = driver;
        this.calls = calls;
    }

    Backup take(BackupTarget target, Map<String, Bytes> serviceFiles, BackupListener listener)
            throws IOException, InterruptedException {
        driver.backupAnswers().open();
        // The backup's own thread may notice the close only when the channels are gone.
        Runnable unregister = calls.beforeClose(() -> {
            abandon.run();
            driver.backupAnswers().wake();
        });
        try {
            return RunningBackup.take(this, target, serviceFiles, listener);
        } finally {
            unregister.run();
            abandon = () -> {};
            driver.backupAnswers().close();
        }
    }

    @Override
    public ClusterConfig cluster() {
        return driver.cluster();
    }

    @Override
    public SequenceNumber order(ClusterConfig config) throws InterruptedException {
        CompletableFuture<byte[]> result = new CompletableFuture<>();
        Bytes fingerprint = config.fingerprint().toBytes();
        var _ = calls.start(result, () -> driver.orderBackup(fingerprint, result));
        SequenceNumber at =
                new SequenceNumber(ByteBuffer.wrap(Blocking.get(() -> result)).getLong());
        abandon = () -> RunningBackup.abandon(this, config, at);
        return at;
    }

    @Override
    public RequestId nextId() {
        return new RequestId(client, session, lastNumber.incrementAndGet());
    }

    @Override
    public void send(Epoch epoch, ReplicaId to, FetchBackup fetch) {
        calls.execute(() -> driver.fetchBackup(epoch, to, fetch));
    }

    @Override
    public Optional<BackupPart> receive(long timeoutMillis) throws InterruptedException {
        if (calls.hasEnded()) {
            throw Failures.of(Reason.CLOSED);
        }
        return driver.backupAnswers().take(timeoutMillis);
    }

    @Override
    public void onWrongAnswer(ReplicaId replica) {
        calls.execute(() -> driver.onContradicted(replica));
    }

    @Override
    public long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
