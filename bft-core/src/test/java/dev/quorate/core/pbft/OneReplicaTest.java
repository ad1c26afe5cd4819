package dev.quorate.core.pbft;

import static dev.quorate.core.pbft.LyingPeers.KEYS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Identity;
import dev.quorate.core.RecordingSigner;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.TestUsigs;
import dev.quorate.core.pbft.CrashingStore.Crash;
import dev.quorate.core.pbft.CrashingStore.Defect;
import dev.quorate.core.pbft.ProvenSteps.Occasion;
import dev.quorate.core.runtime.EffectQueue;
import dev.quorate.core.runtime.ReplicaCore;
import dev.quorate.core.runtime.ReplicaLifecycle;
import dev.quorate.core.runtime.ReplicaUsig;
import dev.quorate.core.runtime.TestPlatform;
import dev.quorate.core.service.ServiceRunner;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.wire.Sealer;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the code against the {@link ProvenSteps} that concern one replica. They hold whatever the others do, so here all its
 * peers lie. The replica has its real lifecycle, effect queue and protocol, and a store that loses unsynced records.
 */
final class OneReplicaTest {
    private static final int MANY_HISTORIES = 1000;

    @Test
    @Tag("partly-long")
    void aReplicaKeepsTheStepsWhateverItsPeersSign() throws IOException {
        int histories = Boolean.getBoolean("quorate.test.long") ? MANY_HISTORIES : 10;

        assertThat(play(histories, Defect.NONE)).containsExactlyInAnyOrder(Occasion.values());
    }

    @Test
    void aStoreThatSkipsSyncsIsNoticed() {
        assertThatThrownBy(() -> play(MANY_HISTORIES, Defect.SKIPS_SYNCS)).hasMessageContaining("is broken by");
    }

    /** It takes a lost vote, two restarts and another proposal, so only one history in hundreds shows it. */
    @Test
    @Tag("long")
    void aStoreThatDropsTheAbstentionRangeIsNoticed() {
        assertThatThrownBy(() -> play(5 * MANY_HISTORIES, Defect.DROPS_ABSTENTION_RANGE))
                .hasMessageContaining("\"one-signature\" is broken by");
    }

    private static Set<Occasion> play(int histories, Defect defect) throws IOException {
        Set<Occasion> seen = EnumSet.noneOf(Occasion.class);
        for (int seed = 1; seed <= histories; seed++) {
            try {
                seen.addAll(new History(seed, defect).play());
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("With seed " + seed + ": " + e.getMessage(), e);
            }
        }
        return seen;
    }

    /** Several runs of one replica, each ending in a stop or a crash. */
    private static final class History {
        private static final int RUNS = 8;

        private final Random random;
        private final int self;
        private final boolean sharesSignatures;
        /** The run that finds the log lost, if any. */
        private final int losesStoreAt;

        private final CrashingStore store;
        private final ProvenSteps steps;
        private final LyingPeers peers;
        private final Deque<Effect.ForService> forService = new ArrayDeque<>();
        private ReplicaLifecycle replica;
        private EffectQueue effects;
        private boolean isHalted;

        History(int seed, Defect defect) {
            random = new Random(new SplittableRandom(seed).nextLong());
            self = random.nextInt(3);
            sharesSignatures = random.nextBoolean();
            losesStoreAt = seed % 10 == 0 ? 1 + random.nextInt(RUNS - 1) : RUNS;
            store = new CrashingStore(random, defect);
            steps = new ProvenSteps(new ReplicaId(self));
            peers = new LyingPeers(random, new ReplicaId(self), steps, this::give);
        }

        Set<Occasion> play() throws IOException {
            for (int run = 0; run < RUNS; run++) {
                if (run == losesStoreAt) {
                    store.loseLog();
                    steps.note(Occasion.LOST_STORE);
                }
                try {
                    start(run == 0);
                    for (int rounds = random.nextInt(30); rounds > 0 && !isHalted; rounds--) {
                        playRound();
                    }
                    if (random.nextInt(3) > 0) {
                        throw new Crash();
                    }
                    replica.close();
                } catch (Crash e) {
                    if (store.losePower()) {
                        steps.note(Occasion.LOST_RECORDS);
                    }
                }
            }
            return steps.seen();
        }

        private void start(boolean isFirst) throws IOException {
            isHalted = false;
            forService.clear();
            replica = platform().open(KEYS.config(), KEYS.replica(self), store, isFirst);
            store.beginCrashing();
            effects = new EffectQueue(replica, History::await, this::carryOut);
            give(replica.takeFirstEvent());
            give(new Event.Started(Bytes.wrap(Long.toString(random.nextLong()).getBytes(StandardCharsets.UTF_8))));
            effects.apply();
        }

        private TestPlatform platform() {
            return new TestPlatform(TestUsigs.of(self)) {
                @Override
                public ReplicaCore core(
                        ClusterConfig config, Identity key, ReplicatedService service, Optional<ReplicaUsig> usig) {
                    ReplicaCore usual = super.core(config, key, service, usig);
                    if (!sharesSignatures) {
                        return usual;
                    }
                    Sealer external = new Sealer(config, self, new RecordingSigner(key), Optional.empty());
                    PbftReplica protocol = new PbftReplica(config, usual.id(), external, false, new PbftParts());
                    return new ReplicaCore(usual.id(), usual.validator(), protocol, usual.service(), external);
                }
            };
        }

        private static void await(EffectQueue.StoreAction action, Runnable then) {
            try {
                action.run();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            then.run();
        }

        private void playRound() throws IOException {
            for (int events = 1 + random.nextInt(3); events > 0; events--) {
                if (random.nextInt(8) == 0) {
                    serve();
                } else {
                    peers.act(replica.current().core().protocol().status());
                }
            }
            give(new Event.Drained(0));
            effects.apply();
        }

        private void give(Event event) {
            if (!isHalted) {
                effects.add(replica.current().core().protocol().handle(event));
            }
        }

        private void carryOut(Effect effect) {
            store.maybeCrash(400);
            if (effect instanceof Effect.Send send) {
                peers.hear(send.message());
            } else if (effect instanceof Effect.Broadcast broadcast) {
                peers.hear(broadcast.message());
            } else if (effect instanceof Effect.ForService work && !(work instanceof Effect.ForMap)) {
                forService.add(work);
            } else if (effect instanceof Effect.Halt) {
                isHalted = true;
            }
        }

        /** The service does some of its pending work. */
        private void serve() throws IOException {
            ServiceRunner service = replica.current().core().service();
            while (!forService.isEmpty() && random.nextInt(8) > 0) {
                Effect.ForService work = forService.remove();
                if (work instanceof Effect.TakeSnapshot due) {
                    Event.SnapshotTaken taken = service.takeSnapshot(due).write();
                    replica.keep(taken.sequenceNumber(), taken.image());
                    give(taken);
                } else if (work instanceof Effect.InstallState state) {
                    give(service.install(state));
                } else {
                    give(service.call(work, this::give));
                }
            }
        }
    }
}
