package dev.quorate.core.pbft;

import static dev.quorate.core.pbft.Steps.TICK;
import static dev.quorate.core.pbft.Steps.seq;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.map.ChangedKeys;
import dev.quorate.core.map.Writes;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.Result;
import dev.quorate.core.smr.Event;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A correct primary beside a backup whose service finishes each batch at once. */
class LaggingPrimaryServiceTest {
    private final Steps primary = Steps.withProbes(0);
    private final Steps backup = Steps.backup(1);
    private final List<Batch> ordered = new ArrayList<>();
    private final int[] sent = new int[4];
    private int executed;

    /** Orders whatever the primary proposes. */
    private void order() {
        Deque<PrePrepare> proposals = new ArrayDeque<>(primary.sent(PrePrepare.class));
        while (!proposals.isEmpty()) {
            PrePrepare proposal = proposals.remove();
            if (proposal.sequenceNumber().value() > ordered.size()) {
                Batch batch = proposal.batch().orElseThrow();
                ordered.add(batch);
                backup.commits(ordered.size(), batch).whatever();
                backup.on(done(ordered.size(), 0)).whatever();
                proposals.addAll(primary.commits(ordered.size(), batch).sent(PrePrepare.class));
            }
        }
    }

    private Event done(int at, long millis) {
        Batch batch = ordered.get(at - 1);
        Map<ClientId, Long> spent = batch.requests().isEmpty()
                ? Map.of()
                : Map.of(batch.requests().get(0).client(), millis * 1_000_000);
        return new Event.Executed(
                seq(at),
                Collections.nCopies(batch.requests().size(), Result.ok(Bytes.EMPTY)),
                ChangedKeys.NONE,
                false,
                List.of(),
                Event.NO_DEADLINE,
                new Event.Spent(spent, spent, 0),
                Writes.NONE,
                Collections.nCopies(batch.requests().size(), Result.NO_WRITES));
    }

    private void call(int client) {
        Verified<Request> request = primary.request(client, ++sent[client], "x");
        backup.on(request).whatever();
        primary.on(request);
        order();
    }

    private void primaryFinishes(long millis) {
        primary.on(done(++executed, millis));
        order();
    }

    private void assertKeepsItsViewWhileItsServiceIsBusy() {
        for (int tick = 1; tick <= 15; tick++) {
            primary.on(TICK);
            order();
            assertThat(backup.on(TICK).sent(ReqViewChange.class))
                    .as("tick %d", tick)
                    .isEmpty();
        }
    }

    /** The primary's service is busy for 1.5 s with something that the backups do not have, such as one fast read. */
    @ParameterizedTest
    @ValueSource(longs = {0, 200})
    void aPrimaryWhoseServiceIsBehindDoesNotSeemSilent(long millisOfFirstCall) {
        call(0);
        primaryFinishes(millisOfFirstCall);
        call(0);
        call(1);

        assertKeepsItsViewWhileItsServiceIsBusy();
    }

    @Test
    void norDoesItDuringASlowStart() {
        call(0);
        call(0);

        assertKeepsItsViewWhileItsServiceIsBusy();
    }
}
