package dev.quorate.core.pbft;

import static dev.quorate.core.pbft.Steps.checkpoint;
import static dev.quorate.core.pbft.Steps.prePrepare;
import static dev.quorate.core.pbft.Steps.prepare;
import static dev.quorate.core.pbft.Steps.seq;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.BatchBody;
import dev.quorate.core.message.FetchBatch;
import dev.quorate.core.message.NewView;
import dev.quorate.core.message.PreparedCertificate;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.Status;
import dev.quorate.core.message.ViewChange;
import dev.quorate.crypto.Digest;
import java.util.List;
import java.util.stream.IntStream;

/** The messages of view changes among the four replicas of {@link Steps}. */
final class ViewMessages {
    private static final ConfigAndKeys CLUSTER = ConfigAndKeys.pbft(4);

    private ViewMessages() {}

    static <M extends ReplicaMessage> Signed<M> signed(M message) {
        return CLUSTER.replicaSealer(message.replica().value()).seal(message).signed();
    }

    static ReqViewChange wish(int from, long view) {
        return new ReqViewChange(new ReplicaId(from), new View(view));
    }

    static ViewChange viewChange(int from, long view, PreparedCertificate... prepared) {
        return new ViewChange(new ReplicaId(from), new View(view), StableCertificate.INITIAL, List.of(prepared));
    }

    static PreparedCertificate prepared(long view, long at, Batch batch, int one, int other) {
        return new PreparedCertificate(
                signed(prePrepare(view, at, batch)),
                List.of(signed(prepare(one, view, at, batch)), signed(prepare(other, view, at, batch))));
    }

    /** @param again what it proposes, from position 1 on */
    static NewView newView(List<ViewChange> quorum, Batch... again) {
        View view = quorum.get(0).view();
        return new NewView(
                view.primary(4),
                view,
                quorum.stream().map(ViewMessages::signed).toList(),
                IntStream.range(0, again.length)
                        .mapToObj(i -> signed(prePrepare(view.number(), i + 1, again[i])))
                        .toList());
    }

    /** Replicas 0, 1 and 3 have left, and the last of them had prepared these in view 0. */
    static NewView newView(long view, Batch... again) {
        PreparedCertificate[] prepared = IntStream.range(0, again.length)
                .mapToObj(i -> prepared(0, i + 1, again[i], 1, 3))
                .toArray(PreparedCertificate[]::new);
        return newView(List.of(viewChange(0, view), viewChange(1, view), viewChange(3, view, prepared)), again);
    }

    /** Replicas 0, 1 and 3 vouch for a state. */
    static Stable stable(int from, long at, Digest root) {
        return new Stable(
                new ReplicaId(from),
                new StableCertificate(IntStream.of(0, 1, 3)
                        .mapToObj(id -> signed(checkpoint(id, at, root)))
                        .toList()));
    }

    static BatchBody body(int from, long at, Batch batch) {
        return new BatchBody(new ReplicaId(from), seq(at), batch);
    }

    static FetchBatch fetch(int from, long at, Batch batch) {
        return new FetchBatch(new ReplicaId(from), seq(at), batch.digest());
    }

    static Status statusIn(int from, long view, boolean waits) {
        return new Status(new ReplicaId(from), new View(view), waits, SequenceNumber.ZERO, SequenceNumber.ZERO);
    }
}
