package dev.quorate.core.minbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limits;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.TestUsigs;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Beginning;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinAccept;
import dev.quorate.core.message.MinBegin;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinNewView;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinStarts;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.StreamPosition;
import dev.quorate.core.smr.KnownClients;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * What tests of histories have in common: a cluster, and the words of those replicas that the test plays. They may be faulty, and
 * say whatever their USIGs let them.
 */
abstract class History {
    /** {@link BrokenRulesTest} puts broken ones in. */
    MinBftParts rules = new KnownClients.MinBft();

    Cluster cluster;

    private final Map<Integer, Sealer> played = new HashMap<>();
    /** Of each view, the counter of the first NEW-VIEW that the test has said. */
    private final Map<Long, Long> newViews = new HashMap<>();

    /** A cluster in which all are correct, or only these; the test plays the others. */
    final void begin(int replicas, Integer... correct) {
        played.clear();
        newViews.clear();
        cluster = new Cluster(
                rules,
                Cluster.keys(Limits.defaults(), replicas),
                correct.length > 0
                        ? List.of(correct)
                        : IntStream.range(0, replicas).boxed().toList());
    }

    /** One correct replica: what others say is the test's business. */
    final void beginAs(int self, int replicas) {
        beginAs(self, replicas, Limits.defaults());
    }

    final void beginAs(int self, int replicas, Limits limits) {
        played.clear();
        newViews.clear();
        cluster = new Cluster(rules, Cluster.keys(limits, replicas), List.of(self));
    }

    final Machine machine(int id) {
        return cluster.machine(id);
    }

    /** The correct one, where there is one. */
    final Machine self() {
        return cluster.machines().iterator().next();
    }

    // --- what is said

    /** One of several batches. */
    final Batch batch(int number) {
        return batch(number, Cluster.START, number % 100);
    }

    final Batch batch(int number, long timeMillis, int bytes) {
        return Batches.of(
                List.of(cluster.keys.request(cluster.first, number, Bytes.wrap(new byte[bytes]))),
                timeMillis,
                Bytes.EMPTY,
                Bytes.EMPTY);
    }

    final <M extends ReplicaMessage> Verified<M> seal(M message) {
        int replica = message.replica().value();
        return played.computeIfAbsent(replica, id -> cluster.keys.sealer(cluster.first, id, TestUsigs.of(id)))
                .seal(message);
    }

    /** PREPARE of the view's primary. */
    final Verified<MinPrepare> prepare(long view, long at, Batch batch) {
        ReplicaId primary = new View(view).primary(cluster.first.n());
        return seal(
                new MinPrepare(primary, new View(view), new SequenceNumber(at), batch.digest(), 0, Optional.of(batch)));
    }

    final Verified<MinCommit> commit(int from, Verified<MinPrepare> prepare) {
        return seal(new MinCommit(new ReplicaId(from), prepare.message().header(), prepare.ui()));
    }

    final Verified<MinViewChange> viewChange(int from, long view) {
        return seal(new MinViewChange(new ReplicaId(from), new View(view)));
    }

    /** What follows from the NEW-VIEW of that view, which has been said. */
    final Beginning beginning(long view, long low, Batch... again) {
        return new Beginning(new View(view), new SequenceNumber(low), digests(again), newViewOf(view));
    }

    private long newViewOf(long view) {
        return cluster.machines().stream()
                .flatMap(machine -> sent(machine, MinNewView.class).stream())
                .filter(sent -> sent.message().view().number() == view)
                .map(sent -> sent.ui().place())
                .findFirst()
                .orElseGet(() -> newViews.getOrDefault(view, 0L));
    }

    /** NEW-VIEW of the view's primary, which names these replicas. */
    final Verified<MinNewView> newView(long view, long low, int... left) {
        Verified<MinNewView> said = seal(new MinNewView(
                new View(view).primary(cluster.first.n()),
                new View(view),
                new SequenceNumber(low),
                Arrays.stream(left).mapToObj(ReplicaId::new).toList()));
        newViews.putIfAbsent(view, said.ui().place());
        return said;
    }

    final Verified<MinAccept> accept(int from, Beginning beginning) {
        return seal(new MinAccept(new ReplicaId(from), beginning.view(), beginning.digest()));
    }

    /** What shows how a view began. */
    final Verified<MinBegin> begun(Beginning beginning, int... accepting) {
        List<Signed<MinAccept>> accepts = Arrays.stream(accepting)
                .mapToObj(id -> accept(id, beginning).signed())
                .toList();
        return seal(new MinBegin(new ReplicaId(accepting[0]), beginning, accepts));
    }

    /** What a replica says of the state that the correct one has. */
    final Verified<Checkpoint> checkpoint(int from, long at, List<StreamPosition> streams) {
        Digest root = said(self(), Checkpoint.class).stream()
                .filter(own -> own.sequenceNumber().value() == at)
                .map(Checkpoint::root)
                .findFirst()
                .orElseGet(() -> Digest.sha256(Bytes.EMPTY));
        return seal(new Checkpoint(new ReplicaId(from), new SequenceNumber(at), root, streams));
    }

    @SafeVarargs
    final Verified<Stable> stable(Verified<Checkpoint>... signers) {
        List<Signed<Checkpoint>> signed = new ArrayList<>();
        for (Verified<Checkpoint> signer : signers) {
            signed.add(signer.signed());
        }
        return seal(new Stable(signers[0].message().replica(), new StableCertificate(signed)));
    }

    /** The batch that says from where on the streams matter. */
    @SafeVarargs
    @SuppressWarnings("varargs")
    final Batch marks(Verified<Checkpoint>... signers) {
        Stable stable = stable(signers).message();
        return Batches.of(seal(new MinStarts(stable.replica(), stable.certificate())));
    }

    /** Of all streams, where they begin. */
    static List<StreamPosition> from(long... counters) {
        return Arrays.stream(counters)
                .mapToObj(counter -> new StreamPosition(counter, Optional.empty()))
                .toList();
    }

    static List<StreamPosition> fromTheBeginning(int replicas) {
        return Collections.nCopies(replicas, StreamPosition.FIRST);
    }

    // --- what happens

    /** The correct replica gets these, each from its sender. */
    @SafeVarargs
    @SuppressWarnings("varargs")
    final void tell(Verified<? extends Message>... messages) {
        tell(Arrays.asList(messages));
    }

    final void tell(List<? extends Verified<? extends Message>> messages) {
        cluster.tell(self().id.value(), messages);
    }

    /** So many replicas demand this view that the correct one leaves for it. */
    final void demand(long view, int... from) {
        for (int id : from) {
            tell(seal(new ReqViewChange(new ReplicaId(id), new View(view))));
        }
        assertThat(self().status().view()).isEqualTo(new View(view));
    }

    // --- what a replica did

    /** What it said itself, of one type, in this order; what it repeated counts once. */
    static <M extends ReplicaMessage> List<M> said(Machine machine, Class<M> type) {
        return sent(machine, type).stream()
                .map(Verified::message)
                .filter(message -> message.replica().equals(machine.id))
                .distinct()
                .toList();
    }

    /** What it sent of one type, others' words included. */
    static <M extends Message> List<Verified<M>> sent(Machine machine, Class<M> type) {
        return machine.sent.stream()
                .filter(message -> type.isInstance(message.message()))
                .map(message -> message.as(type))
                .toList();
    }

    /** What the correct replica votes for, as "view:position". */
    final List<String> votes() {
        return said(self(), MinCommit.class).stream()
                .map(MinCommit::prepare)
                .map(prepare ->
                        prepare.view().number() + ":" + prepare.sequenceNumber().value())
                .toList();
    }

    /** The batches that the correct replica has proposed in a view. */
    final List<Digest> proposed(long view) {
        return said(self(), MinPrepare.class).stream()
                .filter(prepare -> prepare.view().number() == view)
                .map(MinPrepare::digest)
                .toList();
    }

    static List<Digest> digests(Batch... batches) {
        return Arrays.stream(batches).map(Batch::digest).toList();
    }

    /** What is committed for the correct replica, by position. */
    final Map<Long, Digest> committed() {
        Map<Long, Digest> all = new HashMap<>();
        notices(self(), Notice.Committed.class)
                .forEach(notice -> all.put(notice.sequenceNumber().value(), notice.digest()));
        return all;
    }

    /** Why the correct replica has suspected the primary of a view. */
    final List<String> suspicions(long view) {
        return notices(self(), Notice.PrimarySuspected.class).stream()
                .filter(notice -> notice.view().number() == view)
                .map(Notice.PrimarySuspected::reason)
                .toList();
    }

    static <N extends Notice> List<N> notices(Machine machine, Class<N> type) {
        List<N> all = new ArrayList<>();
        machine.notices.stream().filter(type::isInstance).map(type::cast).forEach(all::add);
        return all;
    }
}
