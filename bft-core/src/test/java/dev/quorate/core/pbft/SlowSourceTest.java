package dev.quorate.core.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Committed;
import dev.quorate.core.message.FetchCommitted;
import dev.quorate.core.message.FetchState;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.StatePart;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.TimerId;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.smr.state.TestImages;
import dev.quorate.crypto.Bytes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Replica 2 fetches a state of 60 chunks; 0 and 1 answer at once, 3 is faulty and answers one part now and then. */
class SlowSourceTest {
    /** For so many ticks the others keep the state after they were asked for a part of it. */
    private static final int KEPT_TICKS = 20;

    private static final ReplicaId SLOW = new ReplicaId(3);

    private final ConfigAndKeys keys = ConfigAndKeys.of(
            Protocol.PBFT,
            4,
            4,
            Limits.defaults().with(Limit.CHECKPOINT_INTERVAL, 4).with(Limit.WINDOW, 8));
    private final PbftReplica replica =
            new PbftReplica(keys.config(), new ReplicaId(2), keys.replicaSealer(2), false, new PbftParts());
    private final StateImage image = image();
    private final Deque<Integer> heldBack = new ArrayDeque<>();
    /** How often each part was asked for. */
    private final Map<Integer, Integer> asked = new TreeMap<>();

    private int refusals;
    /** The first checkpoint whose state 0 and 1 have. */
    private long othersHaveFrom;
    /** The last state that was asked for. */
    private long target;

    /** Those of 0 and 1 that answer nothing but the question for the manifest. */
    private Set<ReplicaId> cutOff = Set.of();

    private int tick;
    private int lastAskedOfOthers;
    private boolean complete;

    /**
     * The source is never silent, so a timeout for silence alone would let it hold up everything that it was asked for.
     */
    @Test
    @DisplayName(
            "T5 a source that answers one part now and then does not hold up the others until they let go of the state")
    void t5OnePartNowAndThen() {
        begin(9);
        while (!complete && tick < 400) {
            tick();
            if (tick % 4 == 0 && !heldBack.isEmpty()) {
                answer(SLOW, heldBack.removeLast());
            }
        }
        assertThat(complete).isTrue();
        assertThat(tick - lastAskedOfOthers).isLessThan(KEPT_TICKS);
    }

    @Test
    @DisplayName("T5 what one source owes is asked of another one only after some patience, and of one at a time")
    void t5NoPartIsAskedOfEverybodyAtOnce() {
        begin(0);
        while (asked.isEmpty()) {
            tick();
        }
        assertThat(asked.values()).containsOnly(1);
        while (!complete) {
            tick();
        }
        assertThat(asked.values()).contains(2).doesNotContain(3);
    }

    /**
     * The others have newer checkpoints only. The transfer must not wait for ever because a single source still has the
     * old one.
     */
    @Test
    @DisplayName(
            "T5 a source that alone has a state, and gives a part now and then, is left for a state that others have")
    void t5OnlyTheSlowOneHasIt() {
        othersHaveFrom = 88;
        begin(4);
        while (!complete && tick < 1000) {
            tick();
            if (tick == 50) {
                stable(88);
            }
            if (tick % 8 == 0 && !heldBack.isEmpty()) {
                answer(SLOW, heldBack.removeFirst());
            }
        }
        assertThat(complete).isTrue();
        assertThat(target).isEqualTo(88);
    }

    /** Without replica 2, no newer checkpoint may come. At this pace the state would take 480 intervals. */
    @Test
    @DisplayName("T5 sources that were silent once are asked again, although one that is slow goes on")
    void t5TheOthersWereSilentOnce() {
        cutOff = Set.of(new ReplicaId(0), new ReplicaId(1));
        begin(9);
        while (!complete && tick < 400) {
            tick();
            if (tick == 100) {
                cutOff = Set.of();
            }
            if (tick % 8 == 0 && !heldBack.isEmpty()) {
                answer(SLOW, heldBack.removeLast());
            }
        }
        assertThat(complete).isTrue();
    }

    @Test
    @DisplayName("T5 a transfer that has taken long does not go on asking dead sources for its last part")
    void t5OnlyOneSourceComesBackLate() {
        cutOff = Set.of(new ReplicaId(0), new ReplicaId(1));
        begin(0);
        while (!complete && tick < 1000) {
            tick();
            if (tick == 250) {
                cutOff = Set.of(new ReplicaId(0));
            }
        }
        assertThat(complete).isTrue();
    }

    /** A checkpoint becomes stable that replica 2 is far from. The first answers are that nobody has that state. */
    private void begin(int refused) {
        refusals = refused;
        give(new Event.Started(Bytes.EMPTY));
        stable(80);
    }

    private void stable(long at) {
        List<Signed<Checkpoint>> checkpoints = IntStream.of(0, 1, 3)
                .mapToObj(i -> keys.replicaSealer(i)
                        .seal(new Checkpoint(new ReplicaId(i), Steps.seq(at), image.root(Steps.seq(at))))
                        .signed())
                .toList();
        give(new Event.Received(
                keys.replicaSealer(0).seal(new Stable(new ReplicaId(0), new StableCertificate(checkpoints)))));
    }

    private void tick() {
        tick++;
        give(new Event.TimerFired(new TimerId(TimerId.Kind.STATUS, View.ZERO)));
    }

    private void give(Event event) {
        for (Effect effect : replica.handle(event)) {
            if (effect instanceof Effect.Send send && send.message().message() instanceof FetchState fetch) {
                target = fetch.sequenceNumber().value();
                if (fetch.part() != StateImage.NO_PART) {
                    onFetch(send.to(), fetch.part());
                }
            } else if (effect instanceof Effect.Send send
                    && send.message().message() instanceof FetchCommitted probe
                    && probe.isProbe()
                    && !send.to().equals(SLOW)) {
                give(new Event.Received(keys.replicaSealer(send.to().value())
                        .seal(new Committed(send.to(), probe.after().next(), List.of()))));
            } else if (effect instanceof Effect.InstallState) {
                complete = true;
            }
        }
    }

    private void onFetch(ReplicaId source, int part) {
        if (part != 0) {
            asked.merge(part, 1, Integer::sum);
        }
        if (source.equals(SLOW) && part != 0) {
            heldBack.add(part);
        } else if (part == 0 || !cutOff.contains(source)) {
            lastAskedOfOthers = source.equals(SLOW) ? lastAskedOfOthers : tick;
            answer(source, part);
        }
    }

    private void answer(ReplicaId source, int part) {
        give(new Event.Received(keys.replicaSealer(source.value())
                .seal(new StatePart(source, Steps.seq(target), part, content(source, part)))));
    }

    private Bytes content(ReplicaId source, int part) {
        boolean hasIt = source.equals(SLOW) || target >= othersHaveFrom;
        if (!hasIt || (part == 0 && refusals-- > 0)) {
            return Bytes.EMPTY;
        }
        return part > 0 ? image.chunks().get(part - 1) : image.manifest();
    }

    private static StateImage image() {
        byte[] state = new byte[60 * StateImage.CHUNK_BYTES];
        new Random(1).nextBytes(state);
        return TestImages.of(Bytes.wrap(new byte[100]), Bytes.wrap(state));
    }
}
