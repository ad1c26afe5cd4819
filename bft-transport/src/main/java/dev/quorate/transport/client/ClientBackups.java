package dev.quorate.transport.client;

import dev.quorate.core.Backup;
import dev.quorate.core.BackupListener;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Epoch;
import dev.quorate.core.InvocationException;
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
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/** Takes the backups of one client, one at a time. They run on the caller's thread, so that a slow disk blocks no event loop. */
final class ClientBackups implements BackupChannel {
    private final ClientId client;
    private final long session;
    private final NettySession driver;
    private final OpenCalls calls;

    /** Guarded by {@link BackupAnswers#open}. */
    private long lastNumber;

    ClientBackups(ClientId client, long session, NettySession driver, OpenCalls calls) {
        this.client = client;
        this.session = session;
        this.driver = driver;
        this.calls = calls;
    }

    Backup take(BackupTarget target, Map<String, Bytes> serviceFiles, BackupListener listener)
            throws IOException, InterruptedException {
        driver.backupAnswers().open();
        try {
            return RunningBackup.take(this, target, serviceFiles, listener);
        } finally {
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
        var unused = calls.start(result, () -> driver.orderBackup(fingerprint, result));
        try {
            return new SequenceNumber(ByteBuffer.wrap(result.get()).getLong());
        } catch (ExecutionException e) {
            throw (InvocationException) e.getCause();
        }
    }

    @Override
    public RequestId nextId() {
        return new RequestId(client, session, ++lastNumber);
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
