package dev.quorate.simulator.check.local;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Beginning;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Commit;
import dev.quorate.core.message.Committed;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinAccept;
import dev.quorate.core.message.MinBegin;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinNewView;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.message.NewView;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.message.PreparedCertificate;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.ViewChange;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Messages in few words. Where a message has to come from the primary, the view is below the number of replicas. */
final class Messages {
    static final Digest ROOT = Digest.sha256(new byte[] {1});
    static final Digest OTHER_ROOT = Digest.sha256(new byte[] {2});

    private Messages() {}

    static ReplicaId replica(long id) {
        return new ReplicaId((int) id);
    }

    static SequenceNumber at(long position) {
        return new SequenceNumber(position);
    }

    /** The checkers verify no signatures. */
    static <M extends Message> Signed<M> signed(M message) {
        return new Signed<>(message, Bytes.wrap(new byte[] {1}));
    }

    static ReqViewChange wish(int from, long view) {
        return new ReqViewChange(replica(from), new View(view));
    }

    static Checkpoint checkpoint(int from, long at, Digest root) {
        return new Checkpoint(replica(from), at(at), root);
    }

    static StableCertificate certificate(Checkpoint... votes) {
        return new StableCertificate(Arrays.stream(votes).map(Messages::signed).toList());
    }

    /** A certificate of PBFT by replicas 0, 2 and 3. */
    static StableCertificate stable(long at) {
        return certificate(checkpoint(0, at, ROOT), checkpoint(2, at, ROOT), checkpoint(3, at, ROOT));
    }

    static Handover handover(long at, Bytes configuration, int... signers) {
        Checkpoint[] votes = Arrays.stream(signers)
                .mapToObj(id -> checkpoint(id, at, ROOT).endingWith(Digest.sha256(configuration)))
                .toArray(Checkpoint[]::new);
        return new Handover(replica(0), certificate(votes), configuration);
    }

    static Committed committed(int from, long at, Batch batch) {
        return new Committed(replica(from), at(at), List.of(batch.digest()));
    }

    // --- PBFT

    static PrePrepare proposal(long view, long at, Batch batch) {
        return new PrePrepare(replica(view), new View(view), at(at), batch.digest(), Optional.of(batch));
    }

    static Prepare prepare(int from, long view, long at, Batch batch) {
        return new Prepare(replica(from), new View(view), at(at), batch.digest());
    }

    static Commit commit(int from, long view, long at, Batch batch) {
        return new Commit(replica(from), new View(view), at(at), batch.digest());
    }

    static PreparedCertificate prepared(long view, long at, Batch batch, int... backups) {
        return new PreparedCertificate(
                signed(proposal(view, at, batch).header()),
                Arrays.stream(backups)
                        .mapToObj(id -> signed(prepare(id, view, at, batch)))
                        .toList());
    }

    static ViewChange viewChange(int from, long view, PreparedCertificate... prepared) {
        return new ViewChange(replica(from), new View(view), StableCertificate.INITIAL, List.of(prepared));
    }

    /** A NEW-VIEW that proposes these batches from position 1 on. */
    static NewView newView(long view, List<Batch> proposed, ViewChange... viewChanges) {
        return new NewView(
                replica(view),
                new View(view),
                Arrays.stream(viewChanges).map(Messages::signed).toList(),
                IntStream.range(0, proposed.size())
                        .mapToObj(i ->
                                signed(proposal(view, i + 1, proposed.get(i)).header()))
                        .toList());
    }

    // --- MinBFT

    static MinPrepare minPrepare(long view, long at, Batch batch) {
        return new MinPrepare(replica(view), new View(view), at(at), batch.digest(), 0, Optional.of(batch));
    }

    static MinCommit minCommit(int from, Verified<MinPrepare> prepare) {
        return new MinCommit(replica(from), prepare.message().header(), prepare.ui());
    }

    static MinViewChange minViewChange(int from, long view) {
        return new MinViewChange(replica(from), new View(view));
    }

    static MinNewView minNewView(long view, long low, int... left) {
        return new MinNewView(
                replica(view),
                new View(view),
                at(low),
                Arrays.stream(left).mapToObj(Messages::replica).toList());
    }

    static MinAccept accept(int from, Beginning beginning) {
        return new MinAccept(replica(from), beginning.view(), beginning.digest());
    }

    static MinBegin begin(Beginning beginning, int... signers) {
        return new MinBegin(
                replica(0),
                beginning,
                Arrays.stream(signers)
                        .mapToObj(id -> signed(accept(id, beginning)))
                        .toList());
    }
}
