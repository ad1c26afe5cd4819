package dev.quorate.core.smr.execution;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.Versions;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.smr.Window;
import dev.quorate.crypto.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Executes the requests with which clients ask for a checkpoint, to take a backup there. The result is the first checkpoint that
 * covers all earlier operations. It is the same at every replica, so a client gets a position that no Byzantine replica can lower.
 *
 * <p>From level 2 on, a request with an operation is for a backup. The operation is the fingerprint of the client's configuration,
 * which goes into the file. Old logs also hold requests without one. The texts of the refusals are results, so they must not change.
 *
 * <p>None of this is part of a state. It depends only on the batches since the last checkpoint, and every replica that executes
 * a request has executed those.
 */
public final class CheckpointRequests {
    /** A request for a backup, and its result. */
    public record ForBackup(RequestId id, SequenceNumber checkpoint) {}

    private final Window window;
    private final ClusterConfig config;
    private final Set<ClientId> withBackupRight = new TreeSet<>();

    /** Those that were executed during the current event. */
    private final List<ForBackup> backups = new ArrayList<>();

    private final SequenceNumber epochBegin;

    /** The last batch with an operation for the service, since a state was installed. */
    private SequenceNumber lastOperation = SequenceNumber.ZERO;

    private SequenceNumber wanted = SequenceNumber.ZERO;

    /** Empty until it is needed. */
    private Bytes fingerprint = Bytes.EMPTY;

    CheckpointRequests(Window window, ClusterConfig config) {
        this.window = window;
        this.config = config;
        this.epochBegin = config.epoch().begin();
        config.clients().stream()
                .filter(ClusterConfig.ClientInfo::mayBackUp)
                .forEach(client -> withBackupRight.add(client.id()));
    }

    void onOperation(SequenceNumber at) {
        lastOperation = at;
    }

    void onInstalled() {
        lastOperation = SequenceNumber.ZERO;
    }

    /** Executes a request in the batch at {@code at}. The result is a sequence number (8 bytes). */
    Result execute(Request request, SequenceNumber at) {
        boolean isForBackup = config.versions().has(Versions.Feature.BACKUPS)
                && !request.operation().isEmpty();
        if (isForBackup && !mayBackUp(request.client())) {
            return refused("this client does not have the right to take backups");
        } else if (isForBackup && !request.operation().equals(fingerprint())) {
            return refused(
                    "this client's configuration differs from the replicas': use an unaltered copy of their cluster.yaml");
        }
        SequenceNumber before = window.checkpointBelow(at);
        SequenceNumber last = before.isAfter(epochBegin) ? before : epochBegin;
        wanted = lastOperation.isAfter(last) ? window.checkpointAtOrAbove(at) : last;
        if (isForBackup) {
            backups.add(new ForBackup(request.id(), wanted));
        }
        return Result.ok(Bytes.wrap(
                ByteBuffer.allocate(Long.BYTES).putLong(wanted.value()).array()));
    }

    private Bytes fingerprint() {
        if (fingerprint.isEmpty()) {
            fingerprint = config.fingerprint().toBytes();
        }
        return fingerprint;
    }

    private static Result refused(String reason) {
        return Result.refused(Bytes.wrap(reason.getBytes(StandardCharsets.UTF_8)));
    }

    public boolean mayBackUp(ClientId client) {
        return withBackupRight.contains(client);
    }

    /** The requests for backups that were granted since the last call, in their order. */
    public List<ForBackup> takeBackups() {
        List<ForBackup> taken = List.copyOf(backups);
        backups.clear();
        return taken;
    }

    /** The checkpoint that a client was promised last. */
    public SequenceNumber wanted() {
        return wanted;
    }
}
