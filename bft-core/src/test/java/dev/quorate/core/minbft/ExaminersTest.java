package dev.quorate.core.minbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinAccept;
import dev.quorate.core.message.MinBegin;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinStatus;
import dev.quorate.core.message.StreamPosition;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Digest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/**
 * Two replicas that read the same streams find the same beginnings of views, and the same batches committed: in whatever order
 * they read, and wherever they begin. Replicas 0, 1 and 2 of five say what their USIGs let them; 3 reads that as it is said, and 4
 * shuffled.
 */
final class ExaminersTest extends History {
    private static final int N = 5;
    private static final int VIEWS = 3;
    /** The first state that has starts of its own. They belong to the checkpoint before. */
    private static final int WITH_STARTS = Cluster.WINDOW + Cluster.INTERVAL;

    private final List<Verified<? extends Message>> all = new ArrayList<>();
    private final List<Verified<MinBegin>> begun = new ArrayList<>();
    private final List<Verified<MinPrepare>> prepares = new ArrayList<>();
    private Random random;

    private void draw(long seed) {
        random = new Random(seed);
        all.clear();
        begun.clear();
        prepares.clear();
    }

    private void say(Verified<? extends Message> message) {
        all.add(message);
        tell(message);
    }

    private Verified<MinPrepare> propose(int view, long at, Batch batch) {
        Verified<MinPrepare> prepare = prepare(view, at, batch);
        prepares.add(prepare);
        say(prepare);
        return prepare;
    }

    /** For one of the last proposals, of whatever view, perhaps again. */
    private void voteAnyhow(int voter) {
        Verified<MinPrepare> any = prepares.get(prepares.size() - 1 - random.nextInt(Math.min(4, prepares.size())));
        if (any.message().replica().value() != voter) {
            say(commit(voter, any));
        }
    }

    /** Proposals and votes above a position, of which some do not count. */
    private void speak(int view, long above) {
        for (int i = 0; i < 12; i++) {
            if (i == 0 || random.nextInt(3) == 0) {
                propose(view, above + 1 + random.nextInt(3), batch((int) above + 1 + random.nextInt(2)));
            } else {
                voteAnyhow(random.nextInt(3));
            }
        }
    }

    /** The three leave for a view, and go on voting. Its primary names them, perhaps twice. */
    private void leaveFor(int view, long low) {
        for (int from = 0; from < 3; from++) {
            say(viewChange(from, view));
            voteAnyhow(from);
        }
        for (int times = 1 + random.nextInt(2); times > 0; times--) {
            say(newView(view, low, 0, 1, 2));
        }
    }

    /** They accept what replica 3 has found, and it shows with what the view began. */
    private void enter(int view) {
        said(self(), MinAccept.class).stream()
                .filter(accept -> accept.view().number() == view)
                .findFirst()
                .ifPresent(own -> {
                    for (int from = 0; from < 3; from++) {
                        tell(seal(new MinAccept(new ReplicaId(from), own.view(), own.beginning())));
                    }
                });
        SequenceNumber none = SequenceNumber.ZERO;
        tell(seal(new MinStatus(new ReplicaId(0), new View(view), true, none, none, Collections.nCopies(N, 0L))));
        List<Verified<MinBegin>> shown = sent(self(), MinBegin.class);
        assertThat(shown).hasSize(view);
        begun.add(shown.get(view - 1));
    }

    /** All order a batch at each position up to {@code last}. The three sign the starts that replica 3 names, after {@code lie}. */
    private void order(int view, int last, UnaryOperator<StreamPosition> lie) {
        List<Verified<Checkpoint>> signed = List.of();
        for (int at = 1; at <= last; at++) {
            Batch batch = at == Cluster.WINDOW + 1 ? marks(signed.get(0), signed.get(1), signed.get(2)) : batch(at);
            Verified<MinPrepare> prepare = propose(view, at, batch);
            IntStream.range(0, 3).filter(voter -> voter != view).forEach(voter -> say(commit(voter, prepare)));
            if (at % Cluster.INTERVAL == 0) {
                List<Checkpoint> own = said(self(), Checkpoint.class);
                List<StreamPosition> starts =
                        new ArrayList<>(own.get(own.size() - 1).streams());
                starts.subList(0, 3).replaceAll(lie);
                signed = List.of(checkpoint(0, at, starts), checkpoint(1, at, starts), checkpoint(2, at, starts));
                signed.forEach(this::say);
            }
        }
    }

    private Machine readShuffled(Cluster other) {
        List<Verified<? extends Message>> arriving = new ArrayList<>(all);
        arriving.addAll(all);
        Collections.shuffle(arriving, random);
        other.tell(4, arriving.subList(0, all.size()));
        // What was lost comes again.
        other.tell(4, all);
        // Each view's votes wait for its beginning, which this replica has found itself by then.
        other.tell(4, begun);
        return other.machine(4);
    }

    private static Map<View, Digest> accepted(Machine machine) {
        Map<View, Digest> all = new TreeMap<>();
        said(machine, MinAccept.class).forEach(accept -> all.put(accept.view(), accept.beginning()));
        return all;
    }

    private static Map<SequenceNumber, Digest> committed(Machine machine) {
        Map<SequenceNumber, Digest> all = new TreeMap<>();
        notices(machine, Notice.Committed.class).forEach(notice -> all.put(notice.sequenceNumber(), notice.digest()));
        return all;
    }

    /** Replica 4 is away until view 1 has a state with starts, and fetches that. Then both are shown a NEW-VIEW for view 2. */
    private Machine joinInTheMiddle(long seed, UnaryOperator<StreamPosition> lie) {
        draw(seed);
        begin(N, 3, 4);
        cluster.cutOff(4);
        order(0, 1 + random.nextInt(3), lie);
        leaveFor(1, 0);
        enter(1);
        order(1, WITH_STARTS, lie);
        cluster.heal(4);
        for (int ticks = 0; machine(4).status().executed().value() < WITH_STARTS; ticks++) {
            assertThat(ticks).isLessThan(200);
            cluster.tick(1);
        }
        assertThat(committed(machine(4))).as("what it has seen committed").doesNotContainKey(new SequenceNumber(1));
        cluster.cutOff(4);
        speak(1, WITH_STARTS);
        leaveFor(2, random.nextBoolean() ? Cluster.WINDOW : WITH_STARTS);
        return readShuffled(cluster);
    }

    @Property(tries = 40, seed = "1")
    void u5AllReplicasComputeTheSameBeginning(@ForAll long seed) {
        draw(seed);
        beginAs(3, N);
        for (int view = 0; view < VIEWS; view++) {
            if (view > 0) {
                leaveFor(view, 0);
                enter(view);
            }
            speak(view, 0);
        }
        Machine other = readShuffled(new Cluster(rules, N, List.of(4)));

        assertThat(accepted(self())).hasSize(VIEWS - 1).isEqualTo(accepted(other));
        // Each counts its own votes, too, so one may know of more.
        Map<SequenceNumber, Digest> both = committed(self());
        both.keySet().retainAll(committed(other).keySet());
        assertThat(committed(other)).containsAllEntriesOf(both);
    }

    @Property(tries = 40, seed = "1")
    void u12TheBeginningDoesNotDependOnWhereAReplicaJoinedAStream(@ForAll long seed) {
        Machine other = joinInTheMiddle(seed, UnaryOperator.identity());

        View last = new View(2);
        assertThat(accepted(other).get(last))
                .isNotNull()
                .isEqualTo(accepted(self()).get(last));
    }

    /** Shows that the comparison can fail. It takes more than f liars. */
    @Example
    void replicasDisagreeOnAViewIfStartsHideEarlierViewChanges() {
        Machine other = joinInTheMiddle(1, start -> new StreamPosition(start.counter(), Optional.empty()));

        View last = new View(2);
        assertThat(accepted(other).get(last))
                .isNotNull()
                .isNotEqualTo(accepted(self()).get(last));
    }
}
