package dev.quorate.core.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.message.Read;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.smr.Effect;
import dev.quorate.crypto.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntToLongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReadShareTest {
    private static final long MILLI = 1_000_000;

    private final ReadShare share = new ReadShare(Limits::defaults);
    private long now = -1_000_000 * MILLI;
    private long lastNumber = Read.FIRST_LOCAL;

    private void add(int client, int reads) {
        for (int i = 0; i < reads; i++) {
            share.add(
                    new Effect.Read(new RequestId(new ClientId(client), 1, ++lastNumber), Bytes.EMPTY),
                    done -> {},
                    now);
        }
    }

    /** Gives the reads a turn, if they want one. Returns their clients. */
    private List<Integer> turn(IntToLongFunction millisOfClient) {
        List<Integer> served = new ArrayList<>();
        if (share.claimTurn(() -> now)) {
            for (Optional<WaitingRead> next = share.next(now); next.isPresent(); next = share.next(now)) {
                int client = next.get().read.read().client().value();
                long began = now;
                now += millisOfClient.applyAsLong(client) * MILLI;
                share.onRead(next.get(), began, now);
                served.add(client);
            }
        }
        return served;
    }

    private void run(long task, long millis) {
        share.onTaskBegun(task, now);
        now += millis * MILLI;
        share.onTaskEnded(now);
    }

    @Test
    void aReadWaitsForTheTasksBeforeIt() {
        long batch = share.onTaskQueued();
        add(0, 1);

        assertThat(turn(client -> 1)).isEmpty();
        run(batch, 1);
        assertThat(turn(client -> 1)).containsExactly(0);
    }

    @Test
    void clientsTakeTurnsByTheirTimeAndNoReadIsDropped() {
        add(0, 500);
        add(1, 10);

        List<Integer> served = turn(client -> client == 0 ? 5 : 1);

        assertThat(served).hasSize(510);
        assertThat(served.lastIndexOf(1)).isLessThan(13);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 50})
    void allReadersTogetherGetASixthOfAServiceThatAlwaysHasWork(int readers) {
        for (int client = 0; client < readers; client++) {
            add(client, 1000);
        }
        int served = 0;
        for (int batches = 0; batches < 100; batches++) {
            long batch = share.onTaskQueued();
            served += turn(client -> 20).size();
            run(batch, 100);
        }

        assertThat(served).isBetween(100, 105);
    }

    @Test
    void afterALongReadHasKeptABatchWaitingOnlyItsClientRests() {
        add(0, 2);
        long batch = share.onTaskQueued();
        assertThat(turn(client -> 600)).containsExactly(0);
        run(batch, 0);
        add(1, 1);

        assertThat(turn(client -> 1)).containsExactly(1);
        now += 500 * MILLI;
        assertThat(turn(client -> 1)).isEmpty();
        now += 100 * MILLI;
        assertThat(turn(client -> 1)).containsExactly(0);
    }

    @Test
    void longReadsThatKeepNothingWaitingNeverRest() {
        add(0, 3);

        assertThat(turn(client -> 2_000)).hasSize(3);
    }

    @Test
    void aLocalReadIsGivenUpOnlyWithItsClient() {
        add(0, 1);
        WaitingRead local = share.next(now).orElseThrow();
        lastNumber = 0;
        add(0, 1);
        WaitingRead fast = share.next(now).orElseThrow();

        assertThat(share.isStale(fast, now + 300 * MILLI)).isTrue();
        assertThat(share.isStale(local, now + 9_000 * MILLI)).isFalse();
        assertThat(share.isStale(local, now + 11_000 * MILLI)).isTrue();
    }

    /** Client 0 reads for 70 ms, and three others for 1.1 s each, while batches keep the service busy. */
    @Test
    void aClientRestsForAtMostHalfItsTimeoutWhateverOthersRead() {
        for (int client : new int[] {0, 1, 2, 3, 0}) {
            add(client, 1);
        }
        long firstEnded = 0;
        long rested = -1;
        while (rested < 0) {
            long batch = share.onTaskQueued();
            for (Optional<WaitingRead> next = share.next(now); next.isPresent(); next = share.next(now)) {
                boolean isShort = next.get().read.read().client().value() == 0;
                long began = now;
                now += (isShort ? 70 : 1_100) * MILLI;
                share.onRead(next.get(), began, now);
                if (isShort && firstEnded == 0) {
                    firstEnded = now;
                } else if (isShort) {
                    rested = began - firstEnded;
                }
            }
            share.onTaskBegun(batch, now);
            now += 60 * MILLI;
            share.onTaskEnded(now);
        }

        long timeout = Limits.defaults().period(Limit.CLIENT_TIMEOUT).toMillis();
        assertThat(rested / MILLI).isLessThanOrEqualTo(timeout / 2 + 3 * 1_100);
    }

    /** Client 0 reads for 600 ms once. Client 1 then reads for 50 ms at a time, and a batch of 1 ms arrives during each read. */
    @Test
    void aRestEndsWhileAnotherClientKeepsReading() {
        add(0, 2);
        long batch = share.onTaskQueued();
        assertThat(turn(client -> 600)).containsExactly(0);
        run(batch, 1);
        long since = now;
        add(1, 1);
        WaitingRead read = share.next(now).orElseThrow();
        while (read.read.read().client().value() == 1) {
            add(1, 1);
            long began = now;
            now += 50 * MILLI;
            batch = share.onTaskQueued();
            share.onRead(read, began, now);
            run(batch, 1);
            read = share.next(now).orElseThrow();
        }

        long timeout = Limits.defaults().period(Limit.CLIENT_TIMEOUT).toMillis();
        assertThat((now - since) / MILLI).isLessThanOrEqualTo(timeout / 2);
    }
}
