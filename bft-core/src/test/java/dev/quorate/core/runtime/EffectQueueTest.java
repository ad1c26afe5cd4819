package dev.quorate.core.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.storage.StoreException;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The contract of {@link dev.quorate.core.smr.ReplicaProtocol}: effects in order, and nothing overtakes a record. */
final class EffectQueueTest implements EffectQueue.Store {
    private static final Effect.Discard DISCARD = new Effect.Discard(new SequenceNumber(1));

    private final List<Object> happened = new ArrayList<>();
    private boolean broken;
    private boolean defersSyncs;
    /** What goes on once the store has done its work; null if it is idle. */
    private Runnable afterwards;

    private final EffectQueue queue = new EffectQueue(this, this::await, happened::add);

    private void await(EffectQueue.StoreAction action, Runnable then) {
        assertThat(afterwards).as("one thing at a time").isNull();
        try {
            action.run();
            afterwards = then;
        } catch (IOException e) {
            happened.add("failed");
        }
    }

    private void apply(Effect... effects) {
        queue.add(List.of(effects));
        queue.apply();
    }

    /** The store comes to the end of what it is doing. */
    private void storeIsDone() {
        Runnable then = afterwards;
        afterwards = null;
        then.run();
    }

    private static Effect effect(long ticket) {
        return new Effect.RenewUsig(ticket);
    }

    private static Effect.Persist record(long number) {
        return new Effect.Persist(new SequenceNumber(number), Bytes.EMPTY);
    }

    @Test
    void whatFollowsARecordWaitsUntilThatIsDurable() {
        apply(effect(1), record(2), effect(3));
        assertThat(happened).containsExactly(effect(1), "persist 1");
        storeIsDone();
        assertThat(happened).containsExactly(effect(1), "persist 1", record(2), effect(3));
    }

    @Test
    void oneSyncServesAllRecordsThatWait() {
        apply(record(1), effect(2), record(3), effect(4));
        apply(record(5), effect(6), record(7));
        storeIsDone();
        // The first sync had begun when the others came.
        assertThat(happened).containsExactly("persist 2", record(1), record(3), effect(2), effect(4), "persist 2");
        storeIsDone();
        assertThat(happened).endsWith(record(5), record(7), effect(6));
    }

    private static Effect.Persist unbinding(long number) {
        return new Effect.Persist(new SequenceNumber(number), Bytes.EMPTY, false);
    }

    @Test
    void onlyWhatFollowsARecordThatBindsWaitsForADeferredSync() {
        defersSyncs = true;
        apply(unbinding(1), effect(2), record(3), effect(4), record(5), effect(6));
        assertThat(happened).containsExactly("persist 3");

        storeIsDone();
        assertThat(happened).endsWith(effect(2), "sync");

        storeIsDone();
        assertThat(happened).endsWith(effect(2), "sync", effect(4), effect(6));
        assertThat(queue.hasUnsynced()).isFalse();
    }

    @Test
    void aRequestedSyncComesLastAndOnlyIfSomethingIsUnsynced() {
        defersSyncs = true;
        queue.requestSync();
        apply(unbinding(1));
        storeIsDone();
        assertThat(queue.isIdle()).isTrue();

        queue.requestSync();
        apply(effect(2));
        assertThat(happened).containsExactly("persist 1", unbinding(1), effect(2), "sync");
    }

    @Test
    void laterEffectsDoNotOvertakeEarlierRecords() {
        apply(record(1));
        apply(effect(2));
        assertThat(happened).containsExactly("persist 1");
        storeIsDone();
        assertThat(happened).endsWith(effect(2));
    }

    @Test
    void whateverTheStoreKeepsIsDurableBeforeWhatFollows() {
        apply(DISCARD, record(1), effect(2));
        assertThat(happened).containsExactly("discard");
        storeIsDone();
        assertThat(happened).containsExactly("discard", DISCARD, "persist 1");
        storeIsDone();
        assertThat(happened).endsWith(record(1), effect(2));
    }

    @Test
    void effectsThatAnEffectLeadsToComeAfterThoseThatWait() {
        List<Effect> applied = new ArrayList<>();
        EffectQueue[] nested = new EffectQueue[1];
        nested[0] = new EffectQueue(this, this::await, effect -> {
            if (applied.isEmpty()) {
                nested[0].add(List.of(effect(3)));
                nested[0].apply();
            }
            applied.add(effect);
        });
        nested[0].add(List.of(effect(1), effect(2)));
        nested[0].apply();
        assertThat(applied).containsExactly(effect(1), effect(2), effect(3));
    }

    @Test
    void nothingFollowsTheEndOfTheEpoch() {
        Effect end = new Effect.EndEpoch(
                ConfigAndKeys.pbft(4)
                        .replicaSealer(0)
                        .seal(new Handover(new ReplicaId(0), StableCertificate.INITIAL, Bytes.EMPTY)),
                new Event.Recovered(new TreeMap<>(), List.of(), false, true));
        apply(end, effect(1), end);
        assertThat(happened).containsExactly(end);
    }

    @Test
    void d4IfTheStoreFailsNothingThatWaitsHappens() {
        broken = true;
        apply(record(1), effect(2));
        apply(effect(3), record(4));
        assertThat(happened).containsExactly("failed");
    }

    @Test
    void aHaltHappensAtOnceAndOfWhatWaitsOnlyReportsDo() {
        Effect report = new Effect.Report(new Notice.StateTransferFinished(new SequenceNumber(1)));
        Effect halt = new Effect.Halt("a test says so");
        apply(record(1), effect(2));
        queue.add(List.of(effect(3), report, record(4), halt, effect(5)));
        assertThat(happened).containsExactly("persist 1", report, halt);
    }

    @Override
    public void persist(List<Effect.Persist> records) throws StoreException {
        if (broken) {
            throw new StoreException(StoreException.Reason.FAILED, "a test says so");
        }
        happened.add("persist " + records.size());
    }

    @Override
    public boolean defersSyncs() {
        return defersSyncs;
    }

    @Override
    public void sync() {
        happened.add("sync");
    }

    @Override
    public void discard(Effect.Discard discard) {
        happened.add("discard");
    }
}
